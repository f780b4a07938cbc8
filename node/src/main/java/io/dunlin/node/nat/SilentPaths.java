package io.dunlin.node.nat;

import io.dunlin.node.nat.traversal.PathFinder.Report;
import io.dunlin.node.packet.routes.PeerRoute;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Detects the paths that carry traffic but get no answer. The path finder keeps such a path while it has no other, so
 * the route alone would make the peer look reachable. Not thread-safe.
 */
final class SilentPaths {
    /** The time without an answer after which a path in use is tested. */
    static final Duration QUIET = Duration.ofSeconds(2);

    /** The time for which a failed test counts. Without it, a pair that falls idle would stay silent forever. */
    static final Duration MEMORY = Duration.ofSeconds(15);

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** Pings a peer on its current path, and reports whether it answered in time. */
    interface Pinger {
        void ping(String peer, Duration timeout, Consumer<Boolean> hasAnswered);
    }

    private final Pinger pinger;
    private final LongSupplier nanoClock;
    private final Set<String> testing = new HashSet<>();

    /** The time of the last failed test, by peer. */
    private final Map<String, Long> failures = new HashMap<>();

    SilentPaths(Pinger pinger, LongSupplier nanoClock) {
        this.pinger = pinger;
        this.nanoClock = nanoClock;
    }

    /** Records that a path has carried traffic. */
    void onActive(Report path) {
        boolean isIndirect = path.kind() != PeerRoute.Kind.DIRECT && path.kind() != PeerRoute.Kind.NONE;
        if (isIndirect && hasPassed(QUIET, path.answeredNanos()) && testing.add(path.peer())) {
            pinger.ping(path.peer(), TIMEOUT, hasAnswered -> onResult(path.peer(), hasAnswered));
        }
    }

    private void onResult(String peer, boolean hasAnswered) {
        testing.remove(peer);
        failures.values().removeIf(time -> hasPassed(MEMORY, time));
        if (!hasAnswered) {
            failures.put(peer, nanoClock.getAsLong());
        }
    }

    /** Returns whether a path has recently failed a test, and has neither answered nor been replaced since. */
    boolean isSilent(Report path) {
        Long failed = failures.get(path.peer());
        return failed != null && !hasPassed(MEMORY, failed) && path.answeredNanos() - failed < 0;
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return nanoClock.getAsLong() - sinceNanos >= time.toNanos();
    }
}
