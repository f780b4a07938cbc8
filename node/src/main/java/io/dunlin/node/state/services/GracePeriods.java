package io.dunlin.node.state.services;

import io.dunlin.lb.Backend;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.state.peers.Claim;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tracks how long the backends of failed nodes keep their flows. Gossip cannot tell a dead node from a short outage, so
 * the load balancer drains such a backend before it resets anything (docs/adr/0074). Guarded by the node's lock.
 */
final class GracePeriods {
    /** The end of each running grace period, in nanoseconds. */
    private final Map<Claim, Long> deadlines = new HashMap<>();

    private Supplier<Duration> length = NodeOptions.DEFAULT::gracePeriod;

    void setLength(Supplier<Duration> source) {
        length = source;
    }

    void start(Claim retained, long nowNanos) {
        deadlines.put(retained, nowNanos + length.get().toNanos());
    }

    void end(Claim claim) {
        deadlines.remove(claim);
    }

    List<Claim> of(String node) {
        return deadlines.keySet().stream()
                .filter(claim -> claim.owner().equals(node))
                .toList();
    }

    List<Claim> expired(long nowNanos) {
        return deadlines.entrySet().stream()
                .filter(each -> nowNanos - each.getValue() >= 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    Optional<Duration> untilNextExpiry(long nowNanos) {
        return deadlines.values().stream()
                .map(deadline -> Duration.ofNanos(deadline - nowNanos))
                .min(Duration::compareTo);
    }

    /** Returns what becomes of an announced backend whose node has failed. A failure never prolongs its flows. */
    Backend apply(Claim retained, Backend announced) {
        Long deadline = deadlines.get(retained);
        if (deadline == null || announced.state() == Backend.State.UNHEALTHY) {
            return announced.unhealthy();
        }
        boolean drainsSooner =
                announced.state() == Backend.State.DRAINING && announced.drainUntilNanos() - deadline < 0;
        return drainsSooner ? announced : announced.draining(deadline);
    }
}
