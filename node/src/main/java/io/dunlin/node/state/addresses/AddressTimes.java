package io.dunlin.node.state.addresses;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.PoolsConfig;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The timing parameters of address allocation, in nanoseconds.
 *
 * @param startedAt the time at which the node started
 * @param isStandalone whether the node runs without gossip
 * @param hasSeeds whether gossip seed members are configured
 * @param settleNanos the gossip convergence time, in which an announcement reaches all members. If no conflict is
 *     reported within this time, none is assumed to exist
 * @param timeoutNanos the timeout of an allocation request
 * @param reclaimNanos the time after which the allocations of a failed node are released
 */
record AddressTimes(
        long startedAt,
        boolean isStandalone,
        boolean hasSeeds,
        long settleNanos,
        long timeoutNanos,
        long reclaimNanos) {
    static final long NEVER = Long.MIN_VALUE;

    /**
     * The number of gossip rounds to allow for convergence. With a fan-out of 3, each round quadruples the number of
     * informed members, so five rounds reach a thousand members.
     */
    private static final int ROUNDS = 5;

    private static final Duration SLOW_DISK = Duration.ofSeconds(10);

    /** How long the failure detector may need to declare a suspected owner dead, and gossip to spread the votes. */
    private static final Duration DETECTION = Duration.ofMinutes(1);

    /** Returns how long a failed owner may take to return before an attach makes another node take over. */
    long graceNanos() {
        return 2 * timeoutNanos;
    }

    /** Returns the longest time for which a change of owner extends the timeout of a request. */
    long successionNanos() {
        return DETECTION.toNanos() + 2 * graceNanos();
    }

    /**
     * Returns an upper bound on the duration of any operation but a change of owner. The bound includes the time to discover the
     * cluster and to resolve two network conflicts, plus one request timeout.
     */
    Duration maxOperationTime() {
        return Duration.ofNanos(2 * timeoutNanos + 10 * settleNanos).plus(SLOW_DISK);
    }

    static AddressTimes of(PoolsConfig pools, @Nullable GossipConfig gossip, long startedAt) {
        Duration settle = gossip == null
                ? Duration.ZERO
                : gossip.profile().gossipInterval().multipliedBy(ROUNDS);
        return new AddressTimes(
                startedAt,
                gossip == null,
                gossip != null && !gossip.seeds().isEmpty(),
                settle.toNanos(),
                pools.patience().toNanos(),
                pools.reclaimAfter().toNanos());
    }
}
