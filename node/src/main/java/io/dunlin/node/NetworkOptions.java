package io.dunlin.node;

import org.jspecify.annotations.Nullable;

/**
 * Additional network settings that are not part of {@link NetworkSpec}. They are fixed when the network is created, and
 * a node that joins the network inherits them. Immutable; each setter returns a modified copy.
 *
 * <p>This class is not a record, because adding a record component would break programs that use record patterns.
 *
 * @see OverlayNode#network(NetworkSpec, NetworkOptions)
 */
public final class NetworkOptions {
    /** The defaults: the network carries only unicast. */
    public static final NetworkOptions DEFAULT = new NetworkOptions(false);

    private final boolean hasMulticast;

    private NetworkOptions(boolean hasMulticast) {
        this.hasMulticast = hasMulticast;
    }

    /** Makes the network carry IPv4 and IPv6 multicast, and IPv4 broadcast. */
    public NetworkOptions multicast() {
        return new NetworkOptions(true);
    }

    /** Returns whether the network carries multicast and broadcast. */
    public boolean hasMulticast() {
        return hasMulticast;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NetworkOptions that && hasMulticast == that.hasMulticast;
    }

    @Override
    public int hashCode() {
        return Boolean.hashCode(hasMulticast);
    }

    @Override
    public String toString() {
        return hasMulticast ? "multicast" : "no multicast";
    }
}
