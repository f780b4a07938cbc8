package io.dunlin.node;

import org.jspecify.annotations.Nullable;

/**
 * Limits the traffic that a node forwards between other members that cannot reach each other. Immutable; each setter
 * returns a modified copy.
 */
public final class RelayOptions {
    /** The defaults: the node relays for up to 1,024 pairs of members, at up to 10 Gbit/s in total. */
    public static final RelayOptions DEFAULT = new RelayOptions(true, 1024, 1_250_000_000L);

    /** The node relays no workload traffic. It still forwards gossip for the nodes whose home node it is. */
    public static final RelayOptions OFF = DEFAULT.enabled(false);

    private final boolean isEnabled;
    private final int maxPairs;
    private final long bytesPerSecond;

    private RelayOptions(boolean isEnabled, int maxPairs, long bytesPerSecond) {
        this.isEnabled = isEnabled;
        this.maxPairs = maxPairs;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Sets whether the node relays workload traffic. */
    public RelayOptions enabled(boolean enabled) {
        return new RelayOptions(enabled, maxPairs, bytesPerSecond);
    }

    /** Returns whether the node relays workload traffic. */
    public boolean isEnabled() {
        return isEnabled;
    }

    /**
     * Limits the number of pairs of members for which the node relays at the same time.
     *
     * @throws IllegalArgumentException if the number is not from 1 to 65,536
     */
    public RelayOptions maxPairs(int pairs) {
        if (pairs < 1 || pairs > 65_536) {
            throw new IllegalArgumentException("invalid number of relayed pairs " + pairs + ": expected 1 to 65536");
        }
        return new RelayOptions(isEnabled, pairs, bytesPerSecond);
    }

    /** Returns the maximum number of pairs of members for which the node relays at the same time. */
    public int maxPairs() {
        return maxPairs;
    }

    /**
     * Limits the total rate of relayed traffic. Packets above the limit are dropped.
     *
     * @throws IllegalArgumentException if the rate is not positive
     */
    public RelayOptions bytesPerSecond(long rate) {
        if (rate < 1) {
            throw new IllegalArgumentException("invalid relay rate " + rate + ": expected at least 1 byte per second");
        }
        return new RelayOptions(isEnabled, maxPairs, rate);
    }

    /** Returns the maximum total rate of relayed traffic, in bytes per second. */
    public long bytesPerSecond() {
        return bytesPerSecond;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RelayOptions that
                && isEnabled == that.isEnabled
                && maxPairs == that.maxPairs
                && bytesPerSecond == that.bytesPerSecond;
    }

    @Override
    public int hashCode() {
        return (Boolean.hashCode(isEnabled) * 31 + maxPairs) * 31 + Long.hashCode(bytesPerSecond);
    }

    @Override
    public String toString() {
        return isEnabled ? "up to " + maxPairs + " pairs and " + bytesPerSecond + " bytes per second" : "off";
    }
}
