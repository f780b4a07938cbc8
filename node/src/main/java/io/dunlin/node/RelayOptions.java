package io.dunlin.node;

import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import org.jspecify.annotations.Nullable;

/**
 * Limits the traffic that a node forwards between other members that cannot reach each other. Immutable; each setter
 * returns a modified copy.
 */
public final class RelayOptions {
    /** The defaults: the node relays for up to 1,024 pairs of members, at up to 10 Gbit/s in total. */
    public static final RelayOptions DEFAULT = new RelayOptions(Settings.NONE);

    /** The node relays no workload traffic. It still forwards gossip for the nodes whose home node it is. */
    public static final RelayOptions OFF = DEFAULT.enabled(false);

    final Settings settings;

    RelayOptions(Settings settings) {
        this.settings = settings;
    }

    /** Sets whether the node relays workload traffic. */
    public RelayOptions enabled(boolean enabled) {
        return new RelayOptions(settings.with(NodeSettings.RELAY_ENABLED, enabled));
    }

    /** Returns whether the node relays workload traffic. */
    public boolean isEnabled() {
        return settings.get(NodeSettings.RELAY_ENABLED);
    }

    /**
     * Limits the number of pairs of members for which the node relays at the same time.
     *
     * @throws IllegalArgumentException if the number is not from 1 to 65,536
     */
    public RelayOptions maxPairs(int pairs) {
        return new RelayOptions(settings.with(NodeSettings.RELAY_MAX_PAIRS, pairs));
    }

    /** Returns the maximum number of pairs of members for which the node relays at the same time. */
    public int maxPairs() {
        return settings.get(NodeSettings.RELAY_MAX_PAIRS);
    }

    /**
     * Limits the total rate of relayed traffic. Packets above the limit are dropped.
     *
     * @throws IllegalArgumentException if the rate is not positive
     */
    public RelayOptions bytesPerSecond(long rate) {
        return new RelayOptions(settings.with(NodeSettings.RELAY_MAX_RATE, rate));
    }

    /** Returns the maximum total rate of relayed traffic, in bytes per second. */
    public long bytesPerSecond() {
        return settings.get(NodeSettings.RELAY_MAX_RATE);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RelayOptions that && settings.equals(that.settings);
    }

    @Override
    public int hashCode() {
        return settings.hashCode();
    }

    @Override
    public String toString() {
        return settings.toString();
    }
}
