package io.dunlin.node;

import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.Refusal;
import io.dunlin.ipam.Result;
import io.dunlin.ipam.UsageListener;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Configures the allocation of subnets and endpoint addresses (IPAM). Immutable.
 *
 * @param ranges the address pools, which should be the same on all nodes. The node's own data-path address is excluded
 *     automatically. The pools may change between restarts without affecting existing allocations
 * @param stateFile the file that stores this node's networks, its shares of their subnets and its endpoints' addresses, with
 *     mode 0600. Its directory must exist. The node locks a file beside it, whose name ends in {@code .lock}. If null, they
 *     are kept only in memory, and a restarted node asks the other hosts
 * @param patience how long a host may ignore a question before the others continue without it. The waits before they take over
 *     its addresses are multiples of this time, so a larger value makes duplicates in a partition rarer. Use the same value on
 *     all hosts
 * @param reclaimAfter how long a failed or stopped host stays listed; choose more than its longest expected downtime.
 *     Regardless of this value, a full subnet takes its used addresses after 720 times {@code patience}, by default an hour
 */
public record PoolsConfig(IpamConfig ranges, @Nullable Path stateFile, Duration patience, Duration reclaimAfter) {
    private static final Duration MAX_REQUEST_TIMEOUT = Duration.ofHours(1);
    private static final Duration MAX_RECLAIM_DELAY = Duration.ofDays(3650);

    /**
     * The defaults: 10.0.0.0/8 divided into /24 subnets, no state file, a patience of 5 seconds, and reclamation
     * after 30 days.
     */
    public static final PoolsConfig DEFAULT =
            new PoolsConfig(IpamConfig.defaults(), null, Duration.ofSeconds(5), Duration.ofDays(30));

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public PoolsConfig {
        if (IpamState.of(ranges, UsageListener.NONE) instanceof Result.Refused<IpamState>(Refusal why)) {
            throw new IllegalArgumentException("address pools: " + why.message());
        }
        for (AddressPool pool : ranges.pools()) {
            int max = pool.range().family().bits() - NetworkSpec.MIN_HOST_BITS;
            if (pool.subnetPrefix() > max) {
                throw new IllegalArgumentException("address pools: mask length " + pool.subnetPrefix() + " of pool "
                        + pool.range() + " yields subnets that are too small for a network: expected at most " + max);
            }
        }
        check("patience", patience, MAX_REQUEST_TIMEOUT);
        check("reclaimAfter", reclaimAfter, MAX_RECLAIM_DELAY);
    }

    private static void check(String what, Duration value, Duration max) {
        if (value.isNegative() || value.isZero() || value.compareTo(max) > 0) {
            throw new IllegalArgumentException("address pools: invalid " + what + " " + value
                    + ": expected a positive duration of at most " + max);
        }
    }

    /** Sets the address pools. */
    public PoolsConfig ranges(IpamConfig pools) {
        return new PoolsConfig(pools, stateFile, patience, reclaimAfter);
    }

    /** Sets the file that stores this node's allocations across restarts. */
    public PoolsConfig stateFile(Path file) {
        return new PoolsConfig(ranges, file, patience, reclaimAfter);
    }

    /** Sets how long a host may ignore a question, at most one hour. */
    public PoolsConfig patience(Duration time) {
        return new PoolsConfig(ranges, stateFile, time, reclaimAfter);
    }

    /** Sets how long the addresses of a failed or stopped node remain allocated, at most 3,650 days. */
    public PoolsConfig reclaimAfter(Duration time) {
        return new PoolsConfig(ranges, stateFile, patience, time);
    }
}
