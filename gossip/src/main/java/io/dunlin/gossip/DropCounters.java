package io.dunlin.gossip;

import io.dunlin.gossip.hooks.RoutingDrop;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Refused;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts rejected and dropped messages, and notifies the observer at most once a minute per reason. Written by one
 * thread; readable from any thread.
 */
final class DropCounters {
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How long after a restart the other members may still send with a rotating key of the previous process. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Limits how often a flood of undecryptable packets causes a search of the members. */
    private static final long SEARCH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Clock clock;
    private final Predicate<InetAddress> isPeerHost;
    private final Observer observer;
    /**
     * The counter for each reason. The map is filled in the constructor and never modified, so any thread may read it.
     */
    private final Map<Enum<?>, Counter> counters = new HashMap<>();

    /** @param isPeerHost tests whether another member, including one that has just departed, has an IP address */
    DropCounters(Clock clock, Observer observer, Predicate<InetAddress> isPeerHost) {
        this.isPeerHost = isPeerHost;
        this.clock = clock;
        this.observer = observer;
        for (DropReason reason : DropReason.values()) {
            counters.put(reason, new Counter(clock.nanoTime()));
        }
        for (RoutingDrop reason : RoutingDrop.values()) {
            counters.put(reason, new Counter(clock.nanoTime()));
        }
        for (Refused reason : Refused.values()) {
            long delay = reason == Refused.NO_KEY_FITS ? START_NANOS : 0;
            counters.put(reason, new Counter(clock.nanoTime() + delay));
        }
    }

    private static final class Counter {
        final AtomicLong count = new AtomicLong();
        /** The earliest time at which the observer may be notified again, in nanoseconds. */
        long nextReportNanos;

        Counter(long nextReportNanos) {
            this.nextReportNanos = nextReportNanos;
        }
    }

    void count(DropReason reason, String what, @Nullable InetSocketAddress from) {
        countKind(reason, what, from);
    }

    void countFailure(Throwable failure) {
        observer.failed(failure);
        countKind(DropReason.FAILED, failure.toString(), null);
    }

    void count(RoutingDrop reason) {
        countKind(reason, "", null);
    }

    void count(Refused reason, @Nullable InetSocketAddress from) {
        countKind(reason, "", from);
    }

    private void countKind(Enum<?> kind, String what, @Nullable InetSocketAddress from) {
        Counter counter = counters.get(kind);
        if (counter == null) {
            throw new IllegalArgumentException("no counter for " + kind);
        }
        counter.count.lazySet(counter.count.getPlain() + 1);
        long now = clock.nanoTime();
        if (now - counter.nextReportNanos < 0) {
            return;
        }
        if (kind == Refused.NO_KEY_FITS && from != null && isPeerHost.test(from.getAddress())) {
            // Members get a new key at slightly different times. One whose key stays wrong is reported as failed, and
            // is reported here once it has been forgotten.
            counter.nextReportNanos = now + SEARCH_INTERVAL_NANOS;
        } else {
            counter.nextReportNanos = now + REPORT_INTERVAL_NANOS;
            observer.dropped(kind, what, from);
        }
    }

    /** Returns the nonzero counters, keyed by the name of the reason. */
    Map<String, Long> snapshot() {
        var snapshot = new TreeMap<String, Long>();
        counters.forEach((kind, counter) -> {
            long count = counter.count.get();
            if (count > 0) {
                snapshot.put(kind.name(), count);
            }
        });
        return snapshot;
    }
}
