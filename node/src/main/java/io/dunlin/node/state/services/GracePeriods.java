package io.dunlin.node.state.services;

import io.dunlin.node.NodeOptions;
import io.dunlin.node.state.peers.Claim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The timers of the {@link SuspectedEndpoints}. Guarded by the node's lock. */
final class GracePeriods {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** A longer time between two checks means that this node was paused, and could have missed any sign of life. */
    private static final Duration MAX_GAP = Duration.ofSeconds(5);

    /** When the grace period of each suspected endpoint last began, by node. */
    private final Map<String, Map<Claim, Long>> suspected = new HashMap<>();

    private Supplier<Duration> length = NodeOptions.DEFAULT::gracePeriod;
    private long checkedAt;

    void setLength(Supplier<Duration> source) {
        length = source;
    }

    void start(Claim retained, long nowNanos) {
        if (suspected.isEmpty()) {
            checkedAt = nowNanos;
        }
        suspected.computeIfAbsent(retained.owner(), _ -> new HashMap<>()).put(retained, nowNanos);
    }

    void end(Claim claim) {
        suspected.computeIfPresent(claim.owner(), (_, claims) -> {
            claims.remove(claim);
            return claims.isEmpty() ? null : claims;
        });
    }

    boolean isEmpty() {
        return suspected.isEmpty();
    }

    boolean isSuspected(Claim claim) {
        return suspected.getOrDefault(claim.owner(), Map.of()).containsKey(claim);
    }

    /** Returns when the grace period of a suspected endpoint last began. */
    long since(Claim claim) {
        return suspected.getOrDefault(claim.owner(), Map.of()).getOrDefault(claim, checkedAt);
    }

    List<Claim> of(String node) {
        return List.copyOf(suspected.getOrDefault(node, Map.of()).keySet());
    }

    long checkedAt() {
        return checkedAt;
    }

    /** Restarts the grace periods of the endpoints that must be kept, and returns those whose period is over. */
    List<Claim> check(long nowNanos, Predicate<Claim> mustKeep) {
        boolean wasPaused = nowNanos - checkedAt > MAX_GAP.toNanos();
        checkedAt = nowNanos;
        // Even the shortest period leaves time to gather evidence.
        long limit = Math.max(length.get().toNanos(), CHECK_INTERVAL.toNanos());
        var expired = new ArrayList<Claim>();
        for (Map<Claim, Long> claims : suspected.values()) {
            claims.replaceAll((claim, since) -> wasPaused || mustKeep.test(claim) ? nowNanos : since);
            claims.forEach((claim, since) -> {
                if (nowNanos - since >= limit) {
                    expired.add(claim);
                }
            });
        }
        return expired;
    }
}
