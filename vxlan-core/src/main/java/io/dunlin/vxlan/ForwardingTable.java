package io.dunlin.vxlan;

import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's forwarding table, which maps (VNI, inner address) to a {@link Route}. The table is an immutable snapshot: an
 * update creates a new one, which the data path picks up with its next batch. Lookups do not allocate, and take about
 * the same time with ten entries as with a million. An update takes tens of microseconds at a million entries (see
 * {@code AddressMap}).
 *
 * <p>The table also tracks the VTEPs of each network: a VTEP is a member if at least one address of the network is
 * routed to it. Packets from other VTEPs are dropped.
 */
public final class ForwardingTable {
    private static final ForwardingTable EMPTY =
            new ForwardingTable(AddressMap.empty(), AddressMap.empty(), AddressMap.empty());

    private final AddressMap<Network> networks;
    private final AddressMap<Route> routes;
    private final AddressMap<Vtep> vteps;

    private ForwardingTable(AddressMap<Network> networks, AddressMap<Route> routes, AddressMap<Vtep> vteps) {
        this.networks = networks;
        this.routes = routes;
        this.vteps = vteps;
    }

    /**
     * The properties of a network that the data path needs.
     *
     * @param vni the VXLAN network identifier
     * @param mtu the maximum size of an inner IP packet, in bytes
     * @param isEncrypted whether all packets sent and accepted must be encrypted
     * @param gatewayIpv4 the IPv4 gateway address, or null if the network has no IPv4 subnet
     * @param gatewayIpv6 the IPv6 gateway address, or null if the network has no IPv6 subnet
     */
    public record Network(
            Vni vni,
            int mtu,
            boolean isEncrypted,
            @Nullable IpAddress gatewayIpv4,
            @Nullable IpAddress gatewayIpv6) {
        public Network {
            Objects.requireNonNull(vni, "vni");
        }
    }

    /**
     * A VTEP that is a member of a network.
     *
     * @param shared the shared route instance, used for every endpoint behind this VTEP that has no explicit MAC
     *     address
     * @param routes the number of routes that point to the VTEP
     */
    private record Vtep(Route.Remote shared, int routes) {}

    public static ForwardingTable empty() {
        return EMPTY;
    }

    /** Returns the network with the given VNI, or null if the network is not configured on this node. */
    public @Nullable Network network(int vni) {
        return networks.get(vni, 0, 0);
    }

    /**
     * Returns the route to an address in a network, or null if there is none. The address is given as
     * {@link IpAddress#high()} and {@link IpAddress#low()}.
     */
    public @Nullable Route route(int vni, long high, long low) {
        return routes.get(vni, high, low);
    }

    /** Returns whether the VTEP with the given underlay address is a member of the network. */
    public boolean isVtep(int vni, long high, long low) {
        return vteps.get(vni, high, low) != null;
    }

    /**
     * Returns the VTEP's shared route, which carries no endpoint-specific MAC address. Returns null if the VTEP is not
     * a member of the network.
     */
    public Route.@Nullable Remote vtep(int vni, long high, long low) {
        Vtep found = vteps.get(vni, high, low);
        return found == null ? null : found.shared();
    }

    /**
     * Passes each route of a network to the action, in no particular order.
     *
     * @since 0.8.0
     */
    public void forEachRoute(Vni vni, BiConsumer<IpAddress, Route> action) {
        routes.forEachIn(vni.value(), action);
    }

    /** Returns the number of routes in all networks. */
    public int size() {
        return routes.size();
    }

    /** Returns a new table with the changes applied atomically. */
    public ForwardingTable with(Consumer<Edit> changes) {
        var edit = new Edit();
        changes.accept(edit);
        return edit.commit();
    }

    /** A set of changes to a table. Not thread-safe, and valid only during the call to {@link #with}. */
    public final class Edit {
        private final AddressMap.Edit<Network> networkEdit = networks.edit();
        private final AddressMap.Edit<Route> routeEdit = routes.edit();
        private final AddressMap.Edit<Vtep> vtepEdit = vteps.edit();

        private Edit() {}

        /** Adds the network, or replaces the one with the same VNI. */
        public void putNetwork(Network network) {
            networkEdit.put(network.vni().value(), 0, 0, network);
        }

        /** Removes the network. The caller is responsible for removing its routes. */
        public void removeNetwork(Vni vni) {
            networkEdit.remove(vni.value(), 0, 0);
        }

        /** Adds or replaces the route to an inner address of a network. */
        public void putRoute(Vni vni, IpAddress address, Route route) {
            Objects.requireNonNull(route, "route");
            releaseVtep(vni, address);
            Route kept = route instanceof Route.Remote remote ? adjustReferenceCount(vni, remote, 1) : route;
            routeEdit.put(vni.value(), address.high(), address.low(), kept);
        }

        /** Removes the route to an inner address, if there is one. */
        public void removeRoute(Vni vni, IpAddress address) {
            releaseVtep(vni, address);
            routeEdit.remove(vni.value(), address.high(), address.low());
        }

        private void releaseVtep(Vni vni, IpAddress address) {
            if (routeEdit.get(vni.value(), address.high(), address.low()) instanceof Route.Remote before) {
                adjustReferenceCount(vni, before, -1);
            }
        }

        /**
         * Adjusts a VTEP's reference count when a route to it is added or removed, and returns the route instance to
         * store. Routes without an explicit MAC address are deduplicated to one shared instance per VTEP.
         */
        private Route.Remote adjustReferenceCount(Vni vni, Route.Remote route, int change) {
            IpAddress to = route.vtep();
            Vtep before = vtepEdit.get(vni.value(), to.high(), to.low());
            Route.Remote shared = before == null ? new Route.Remote(to) : before.shared();
            int after = (before == null ? 0 : before.routes()) + change;
            if (after == 0) {
                vtepEdit.remove(vni.value(), to.high(), to.low());
            } else {
                vtepEdit.put(vni.value(), to.high(), to.low(), new Vtep(shared, after));
            }
            return route.announcedMac() == 0 ? shared : route;
        }

        private ForwardingTable commit() {
            return new ForwardingTable(networkEdit.commit(), routeEdit.commit(), vtepEdit.commit());
        }
    }
}
