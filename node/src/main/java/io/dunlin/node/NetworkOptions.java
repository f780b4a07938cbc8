package io.dunlin.node;

import org.jspecify.annotations.Nullable;

/**
 * Additional network settings that are not part of {@link NetworkSpec}. They are fixed when the network is created, and
 * a node that joins the network inherits them, except for {@link #existing}, which applies to one call. Immutable;
 * each setter returns a modified copy.
 *
 * <p>This class is not a record, because adding a record component would break programs that use record patterns.
 *
 * @see OverlayNode#network(NetworkSpec, NetworkOptions)
 */
public final class NetworkOptions {
    /** The defaults: the network is created if necessary, and carries only unicast. */
    public static final NetworkOptions DEFAULT = new NetworkOptions(false, false);

    private final boolean hasMulticast;
    private final boolean isExistingOnly;

    private NetworkOptions(boolean hasMulticast, boolean isExistingOnly) {
        this.hasMulticast = hasMulticast;
        this.isExistingOnly = isExistingOnly;
    }

    /** Makes the network carry IPv4 and IPv6 multicast, and IPv4 broadcast. */
    public NetworkOptions multicast() {
        return new NetworkOptions(true, isExistingOnly);
    }

    /**
     * Opens the network only if it exists. Otherwise the call is refused with {@link RefusedException.Reason#NOT_FOUND},
     * as it always is in a swarm. This is a property of the request, so {@link OverlayNetwork#options} never has it.
     *
     * @since 0.8.0
     */
    public NetworkOptions existing() {
        return new NetworkOptions(hasMulticast, true);
    }

    /** Returns whether the network carries multicast and broadcast. */
    public boolean hasMulticast() {
        return hasMulticast;
    }

    /**
     * Returns whether the request must not create the network.
     *
     * @since 0.8.0
     */
    public boolean isExistingOnly() {
        return isExistingOnly;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NetworkOptions that
                && hasMulticast == that.hasMulticast
                && isExistingOnly == that.isExistingOnly;
    }

    @Override
    public int hashCode() {
        return 31 * Boolean.hashCode(hasMulticast) + Boolean.hashCode(isExistingOnly);
    }

    @Override
    public String toString() {
        return (hasMulticast ? "multicast" : "no multicast") + (isExistingOnly ? ", existing only" : "");
    }
}
