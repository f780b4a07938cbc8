package io.dunlin.node.state.services;

import io.dunlin.node.NodeOptions;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.ServiceRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The timers of the {@link SuspectedEndpoints}. Guarded by the node's lock. */
final class GracePeriods {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** A longer time between two checks means that this node was paused, and could have missed any sign of life. */
    private static final Duration MAX_GAP = Duration.ofSeconds(5);

    /** When the grace period of each suspected endpoint last began, by node. */
    private Map<String, Map<Claim, Long>> suspected = new HashMap<>();

    /** The retained endpoints that are no longer suspected, and that a rebuild must not revive. */
    private Set<Claim> givenUp = new HashSet<>();

    /** The time before which a suspected endpoint is not given up, because its node is restarting. */
    private final Map<Claim, Long> awaitedUntil = new HashMap<>();

    private Supplier<Duration> length = NodeOptions.DEFAULT::gracePeriod;
    private long checkedAt;

    void setLength(Supplier<Duration> source) {
        length = source;
    }

    /** Takes over the endpoints of a copy. Those that were known keep their timers, or stay given up. */
    void adopt(GracePeriods copy) {
        for (Claim claim : givenUp) {
            if (copy.isSuspected(claim)) {
                copy.giveUp(claim);
            }
        }
        for (Map<Claim, Long> claims : copy.suspected.values()) {
            claims.replaceAll((claim, now) -> isSuspected(claim) ? Long.valueOf(since(claim)) : now);
        }
        checkedAt = isEmpty() ? copy.checkedAt : checkedAt;
        suspected = copy.suspected;
        givenUp = copy.givenUp;
        copy.awaitedUntil.forEach(awaitedUntil::putIfAbsent);
        awaitedUntil.keySet().removeIf(claim -> !isSuspected(claim));
    }

    void start(Claim retained, long nowNanos) {
        if (suspected.isEmpty()) {
            checkedAt = nowNanos;
        }
        suspected.computeIfAbsent(retained.owner(), _ -> new HashMap<>()).put(retained, nowNanos);
        if (retained.endpoint().isRestarting()) {
            awaitRestart(retained, nowNanos);
        }
    }

    /** Keeps a suspected endpoint for as long as a restart may take. */
    void awaitRestart(Claim claim, long failedNanos) {
        awaitedUntil.putIfAbsent(claim, failedNanos + ServiceRole.RESTART_TIME.toNanos());
    }

    void giveUp(Claim claim) {
        givenUp.add(claim);
        stopTimer(claim);
    }

    /** Forgets an endpoint that has been withdrawn or replaced. */
    void end(Claim claim) {
        givenUp.remove(claim);
        stopTimer(claim);
    }

    private void stopTimer(Claim claim) {
        awaitedUntil.remove(claim);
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
                if (nowNanos - since >= limit && nowNanos - awaitedUntil.getOrDefault(claim, nowNanos) >= 0) {
                    expired.add(claim);
                }
            });
        }
        return expired;
    }
}
