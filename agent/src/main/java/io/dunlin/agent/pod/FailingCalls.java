package io.dunlin.agent.pod;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The destinations whose latest call a fault has prevented. Thread-safe. */
final class FailingCalls {
    static final int MAX_DESTINATIONS = 64;

    private final LongSupplier nanoClock;

    /** Ordered by age. Guarded by this. */
    private final Map<InetSocketAddress, Failure> failures = new LinkedHashMap<>();

    /** Spares the calls of a healthy pod the lock. */
    private volatile boolean isEmpty = true;

    private record Failure(String cause, long at) {}

    FailingCalls(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    synchronized void onFailure(InetSocketAddress destination, String cause) {
        failures.remove(destination);
        failures.put(destination, new Failure(cause, nanoClock.getAsLong()));
        if (failures.size() > MAX_DESTINATIONS) {
            failures.remove(failures.keySet().iterator().next());
        }
        isEmpty = false;
    }

    void onSuccess(InetSocketAddress destination) {
        if (!isEmpty) {
            synchronized (this) {
                failures.remove(destination);
                isEmpty = failures.isEmpty();
            }
        }
    }

    /** Returns the cause of the latest failure, and forgets the destinations that have not been called for a while. */
    synchronized Optional<String> latestCause(Duration within) {
        long now = nanoClock.getAsLong();
        failures.values().removeIf(failure -> now - failure.at() > within.toNanos());
        isEmpty = failures.isEmpty();
        return failures.values().stream().reduce((_, later) -> later).map(Failure::cause);
    }
}
