package io.dunlin.node.state.addresses;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.PoolsConfig;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts and delays of address allocation, in nanoseconds. Most are multiples of {@link PoolsConfig#patience}, and the
 * durations in their comments are the defaults.
 *
 * @param responseTimeout how long a host may ignore a question before it is missing. This is the setting {@code patience}
 * @param takeoverUnit the base of the takeover delays, which equals {@code responseTimeout} unless a test sets it
 * @param gossipDelay the time in which a row reaches all members, or 0 without gossip
 */
record AddressTimes(long responseTimeout, long takeoverUnit, long gossipDelay, long quarantine, long reclaimAfter) {
    static final long NEVER = Long.MAX_VALUE;

    /** A round ends after this time, long before the other hosts forget its proposal. */
    static final long ROUND_TIMEOUT = TimeUnit.SECONDS.toNanos(30);

    /** How long a host remembers another host's proposal. */
    static final long PROPOSAL_RETENTION = TimeUnit.MINUTES.toNanos(1);

    /** How long a restarted node keeps the stored networks and addresses that nobody has asked for. */
    static final long LEFTOVER_RETENTION = TimeUnit.HOURS.toNanos(1);

    /** The interval of the housekeeping. */
    static final long TICK = TimeUnit.SECONDS.toNanos(5);

    /** With a fan-out of 3, each round of gossip quadruples the informed members, so five reach a thousand. */
    private static final int GOSSIP_ROUNDS = 5;

    private static final long MIN_ALLOCATION_TIMEOUT = TimeUnit.SECONDS.toNanos(10);

    static AddressTimes of(PoolsConfig pools, @Nullable GossipConfig gossip) {
        return new AddressTimes(
                pools.patience().toNanos(),
                pools.patience().toNanos(),
                gossip == null
                        ? 0
                        : GOSSIP_ROUNDS * gossip.profile().gossipInterval().toNanos(),
                pools.ranges().quarantine().toNanos(),
                pools.reclaimAfter().toNanos());
    }

    /** Returns how long a new host waits before it bootstraps a cluster, so that an existing one can find it: three seconds. */
    long bootstrapDelay() {
        return Math.min(3 * gossipDelay, responseTimeout);
    }

    /** Returns how long a new host waits for the rows of all members before it agrees to bootstrap without them: a minute. */
    long discoveryTimeout() {
        return 12 * responseTimeout;
    }

    /** Returns the age up to which an unknown host counts as new, rather than as one that was forgotten: a minute. */
    long newHostAge() {
        return 12 * responseTimeout;
    }

    /** Returns how long the holders on a host that has restarted or returned have to use their addresses again: a minute. */
    long reattachGrace() {
        return 12 * responseTimeout;
    }

    /** Returns the silence before a takeover in a network in which nobody has allocated: ten seconds. */
    long takeoverDelayIfNew() {
        return 2 * takeoverUnit;
    }

    /** Returns the silence before any other takeover, and before a bootstrap without a listed host: a minute. */
    long takeoverDelay() {
        return 12 * takeoverUnit;
    }

    /** Returns the silence before a takeover while most addresses are in quarantine, which usually ends first: ten minutes. */
    long takeoverDelayIfQuarantined() {
        return 120 * takeoverUnit;
    }

    /**
     * Returns the silence after which a missing host is presumed to be gone rather than partitioned: an hour. The addresses that
     * it was using are then stale, and can be taken over.
     */
    long staleAfter() {
        return 720 * responseTimeout;
    }

    /** Returns how long a call waits for a network or an address: 70 seconds, which covers a takeover after its usual delay. */
    long allocationTimeout() {
        return Math.max(MIN_ALLOCATION_TIMEOUT, 14 * responseTimeout);
    }
}
