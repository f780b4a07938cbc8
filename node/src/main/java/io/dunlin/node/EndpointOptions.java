package io.dunlin.node;

import io.dunlin.lb.LegalName;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Settings of an endpoint in addition to its {@link EndpointSpec}. Immutable; each setter returns a modified copy. This
 * class is not a record, so that options can be added compatibly.
 */
public final class EndpointOptions {
    /**
     * The default options: no egress gateway, no address reservation, no DNS interception, and a device that the node
     * configures itself.
     */
    public static final EndpointOptions DEFAULT = new EndpointOptions(Gateway.NONE, null, null, false);

    private final Gateway gateway;
    private final @Nullable String looseDevice;
    private final @Nullable String reservation;
    private final boolean isAnsweredAnywhere;

    private enum Gateway {
        NONE,
        UNLESS_ROUTED,
        ALWAYS
    }

    private EndpointOptions(
            Gateway gateway, @Nullable String looseDevice, @Nullable String reservation, boolean isAnsweredAnywhere) {
        this.gateway = gateway;
        this.looseDevice = looseDevice;
        this.reservation = reservation;
        this.isAnsweredAnywhere = isAnsweredAnywhere;
    }

    /**
     * Gives the workload egress through the node. The node proxies TCP, UDP and ping to addresses outside the
     * workload's networks through the host's sockets. The workload's namespace gets default routes that take precedence
     * over existing ones. {@link NodeOptions#gateway} restricts the reachable addresses.
     */
    public EndpointOptions gateway() {
        return new EndpointOptions(Gateway.ALWAYS, looseDevice, reservation, isAnsweredAnywhere);
    }

    /** Like {@link #gateway}, but a workload that already has a default route keeps using that route. */
    public EndpointOptions gatewayUnlessRouted() {
        return new EndpointOptions(Gateway.UNLESS_ROUTED, looseDevice, reservation, isAnsweredAnywhere);
    }

    /**
     * Leaves the endpoint's device unconfigured in the node's own namespace: down, and without addresses or routes. A
     * container engine then moves the device to the namespace named in the endpoint's specification, renames it and
     * configures it.
     *
     * @param name the initial name of the device, 1 to 15 characters
     */
    public EndpointOptions looseDevice(String name) {
        return new EndpointOptions(gateway, Objects.requireNonNull(name), reservation, isAnsweredAnywhere);
    }

    /**
     * Attaches the endpoint with the addresses that {@link OverlayNetwork#reserveAddresses} reserved under the given
     * name. They remain reserved after the endpoint is closed.
     */
    public EndpointOptions reservation(String name) {
        LegalName.check("reservation", name);
        return new EndpointOptions(gateway, looseDevice, name, isAnsweredAnywhere);
    }

    /**
     * Intercepts the workload's DNS queries, whichever server they are addressed to, and answers them as if they had
     * been sent to the gateway address. This is intended for workloads that use a container engine's embedded resolver,
     * which forwards queries to the host's DNS servers. The queries must leave through the endpoint's interface, so a
     * default route is added if the workload has none.
     */
    public EndpointOptions answeredAnywhere() {
        return new EndpointOptions(gateway, looseDevice, reservation, true);
    }

    /** Returns whether the workload may use the node's egress gateway. */
    public boolean hasGateway() {
        return gateway != Gateway.NONE;
    }

    /** Returns whether an existing default route of the workload takes precedence over the gateway. */
    public boolean yieldsToRoutes() {
        return gateway == Gateway.UNLESS_ROUTED;
    }

    /**
     * Returns the name of the device that another program moves and configures, or empty if the node configures the
     * device.
     */
    public Optional<String> looseDevice() {
        return Optional.ofNullable(looseDevice);
    }

    /**
     * Returns the name under which the endpoint's addresses are reserved, or empty if that is the endpoint's own name.
     */
    public Optional<String> reservation() {
        return Optional.ofNullable(reservation);
    }

    /** Returns whether the workload's DNS queries are intercepted, whichever server they are addressed to. */
    public boolean isAnsweredAnywhere() {
        return isAnsweredAnywhere;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EndpointOptions that
                && gateway == that.gateway
                && Objects.equals(looseDevice, that.looseDevice)
                && Objects.equals(reservation, that.reservation)
                && isAnsweredAnywhere == that.isAnsweredAnywhere;
    }

    @Override
    public int hashCode() {
        return Objects.hash(gateway, looseDevice, reservation, isAnsweredAnywhere);
    }

    @Override
    public String toString() {
        String text = switch (gateway) {
            case NONE -> "no gateway";
            case UNLESS_ROUTED -> "gateway unless routed";
            case ALWAYS -> "gateway";
        };
        return text
                + (looseDevice == null ? "" : ", loose device " + looseDevice)
                + (reservation == null ? "" : ", reservation " + reservation)
                + (isAnsweredAnywhere ? ", answered anywhere" : "");
    }
}
