package io.dunlin.node.addresses;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.PoolsConfig;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The timing parameters of address allocation, in nanoseconds.
 *
 * @param startedAt when the node started
 * @param isStandalone whether the node runs without gossip
 * @param hasSeeds whether members to join are configured
 * @param settleNanos the time for an announcement to reach all members. If no conflict is reported by then, there is
 *     assumed to be none
 * @param timeoutNanos the timeout of a request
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
     * The number of gossip rounds to wait. With a fan-out of 3, each round quadruples the reach, so five rounds reach a
     * thousand members.
     */
    private static final int ROUNDS = 5;

    private static final Duration SLOW_DISK = Duration.ofSeconds(10);

    /**
     * Returns an upper bound for any operation. It allows for discovering the cluster, two network conflicts and a
     * request that times out.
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
