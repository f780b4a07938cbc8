package io.dunlin.node.state.addresses;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.PoolsConfig;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The waits of address allocation, in nanoseconds. Most are multiples of {@link PoolsConfig#patience}, and their names or
 * comments give the default.
 *
 * @param patience how long a host may ignore a question before it is missing
 * @param takeoverUnit the base of the takeover timeouts, which equals {@code patience} unless a test sets it
 * @param settle the time in which a row reaches all members, or 0 without gossip
 */
record AddressTimes(long patience, long takeoverUnit, long settle, long quarantine, long reclaimAfter) {
    static final long NEVER = Long.MAX_VALUE;

    /** A round ends after this time, long before the other hosts forget its proposal. */
    static final long ROUND_LIMIT = TimeUnit.SECONDS.toNanos(30);

    /** How long a host remembers another's proposal. */
    static final long MEMORY = TimeUnit.MINUTES.toNanos(1);

    /** How long a restarted node keeps the stored networks and addresses that nobody has asked for. */
    static final long KEEP_STORED = TimeUnit.HOURS.toNanos(1);

    /** The interval of the housekeeping. */
    static final long TICK = TimeUnit.SECONDS.toNanos(5);

    /** With a fan-out of 3, each round of gossip quadruples the informed members, so five reach a thousand. */
    private static final int GOSSIP_ROUNDS = 5;

    private static final long MIN_TIMEOUT = TimeUnit.SECONDS.toNanos(10);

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

    /** Returns how long a new host listens before it founds a cluster, so that an existing one can find it: three seconds. */
    long listen() {
        return Math.min(3 * settle, patience);
    }

    /** Returns the silence before a takeover in a network in which nobody has allocated: ten seconds. */
    long takeoverIfNew() {
        return 2 * takeoverUnit;
    }

    /** Returns the silence before any other takeover, and before a founding without a listed host: a minute. */
    long takeover() {
        return 12 * takeoverUnit;
    }

    /** Returns the silence before a takeover while most addresses are in quarantine, which usually ends first: ten minutes. */
    long takeoverIfCooling() {
        return 120 * takeoverUnit;
    }

    long minute() {
        return 12 * patience;
    }

    long hour() {
        return 720 * patience;
    }

    /** Returns how long a call waits at most. It covers a takeover after a minute's silence. */
    long timeout() {
        return Math.max(MIN_TIMEOUT, minute() + 2 * patience);
    }
}
