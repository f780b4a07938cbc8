package io.dunlin.node;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Additional network settings that are not part of {@link NetworkSpec}. They are fixed when the network is created, and
 * a node that joins the network inherits them, except for {@link #existing}, which applies to one call, and
 * {@link #egress(GatewayRules)}, which applies to one node. Immutable; each setter returns a modified copy.
 *
 * <p>This class is not a record, because adding a record component would break programs that use record patterns.
 *
 * @see OverlayNode#network(NetworkSpec, NetworkOptions)
 */
public final class NetworkOptions {
    /** The defaults: the network is created if necessary, and carries only unicast. */
    public static final NetworkOptions DEFAULT = new NetworkOptions(false, false, null);

    private final boolean hasMulticast;
    private final boolean isExistingOnly;
    private final @Nullable GatewayRules egress;

    private NetworkOptions(boolean hasMulticast, boolean isExistingOnly, @Nullable GatewayRules egress) {
        this.hasMulticast = hasMulticast;
        this.isExistingOnly = isExistingOnly;
        this.egress = egress;
    }

    /** Makes the network carry IPv4 and IPv6 multicast, and IPv4 broadcast. */
    public NetworkOptions multicast() {
        return new NetworkOptions(true, isExistingOnly, egress);
    }

    /**
     * Opens the network only if it exists. Otherwise the call is refused with {@link RefusedException.Reason#NOT_FOUND},
     * as it always is in a swarm. This is a property of the request, so {@link OverlayNetwork#options} never has it.
     *
     * @since 0.8.0
     */
    public NetworkOptions existing() {
        return new NetworkOptions(hasMulticast, true, egress);
    }

    /**
     * Narrows what the network's workloads on this node reach through their {@linkplain EndpointOptions#gateway() gateway}. A
     * destination, or a port of the host, must be allowed both by these rules and by the node's. Other nodes do not inherit
     * the rules, and give the network no gateway unless they have their own, so pass rules on every node that opens it. A network of
     * a swarm cannot have any.
     *
     * @since 0.8.0
     */
    public NetworkOptions egress(GatewayRules rules) {
        return new NetworkOptions(hasMulticast, isExistingOnly, Objects.requireNonNull(rules, "rules"));
    }

    /**
     * Returns the network's egress rules on this node, if it has any.
     *
     * @since 0.8.0
     */
    public Optional<GatewayRules> egress() {
        return Optional.ofNullable(egress);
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
                && isExistingOnly == that.isExistingOnly
                && Objects.equals(egress, that.egress);
    }

    @Override
    public int hashCode() {
        return Objects.hash(hasMulticast, isExistingOnly, egress);
    }

    @Override
    public String toString() {
        return (hasMulticast ? "multicast" : "no multicast")
                + (isExistingOnly ? ", existing only" : "")
                + (egress == null ? "" : ", egress " + egress);
    }
}
