package io.dunlin.node.packet.path;

import io.dunlin.lb.Service;
import io.dunlin.lb.ServiceTable;
import io.dunlin.vxlan.AddressMap;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks external clients, which connect to a published port on one node and may be served by a backend on another. The
 * backend sees the client's own address (docs/adr/0030). Each node has one instance, which is modified under the node's
 * lock and read by all workers.
 */
public final class ExternalClients {
    private final ClientFlows flows;
    private final ClientFragments fragments;

    /** The local ingress endpoint of each network. */
    private volatile AddressMap<Route.Local> ingresses = AddressMap.empty();

    /** The local endpoints that are backends of services. No other endpoint receives packets from external clients. */
    private volatile AddressMap<Backend> backends = AddressMap.empty();

    /**
     * Creates an instance with no flows.
     *
     * @param seed a secret hash seed
     */
    public ExternalClients(long seed) {
        this.flows = new ClientFlows(seed);
        this.fragments = new ClientFragments(seed);
    }

    /** An endpoint that is a backend of one or more services. */
    private static final class Backend {
        private final int vni;
        private final List<String> services;
        private final Cidr[] subnets;

        /**
         * A cache of the backend's services, looked up in the most recently used service table. Any worker may replace
         * it.
         */
        private volatile CachedServices cached = new CachedServices(null, List.of());

        private record CachedServices(@Nullable ServiceTable table, List<Service> services) {}

        Backend(int vni, List<String> services, List<Cidr> subnets) {
            this.vni = vni;
            this.services = List.copyOf(services);
            this.subnets = subnets.toArray(Cidr[]::new);
        }

        /**
         * Returns whether the address is in one of the network's subnets. Such an address cannot belong to an external
         * client.
         */
        boolean isInside(long high, long low) {
            for (Cidr subnet : subnets) {
                if (subnet.contains(high, low)) {
                    return true;
                }
            }
            return false;
        }

        /** Returns whether one of the backend's services has the given UDP target port. */
        // The service table is compared by identity: every change creates a new table, and only then are the service
        // names looked up again.
        @SuppressWarnings("ReferenceEquality")
        boolean offersUdp(int port, ServiceTable table) {
            CachedServices last = cached;
            if (last.table != table) {
                last = new CachedServices(table, servicesIn(table));
                cached = last;
            }
            for (int i = 0; i < last.services.size(); i++) {
                if (last.services.get(i).isTarget(IpProtocol.UDP, port)) {
                    return true;
                }
            }
            return false;
        }

        private List<Service> servicesIn(ServiceTable table) {
            var found = new ArrayList<Service>();
            for (String name : services) {
                Service service = table.service(vni, name);
                if (service != null) {
                    found.add(service);
                }
            }
            return found;
        }
    }

    ClientFlows flows() {
        return flows;
    }

    ClientFragments fragments() {
        return fragments;
    }

    /** Sets the local ingress endpoint of a network. */
    public void setIngress(Vni vni, Route.Local endpoint) {
        AddressMap.Edit<Route.Local> edit = ingresses.edit();
        edit.put(vni.value(), 0, 0, endpoint);
        ingresses = edit.commit();
    }

    /** Unregisters an endpoint that is being detached. */
    public void remove(Vni vni, PacketDevice device, List<IpAddress> addresses) {
        Route.Local ingress = ingress(vni.value());
        if (ingress != null && ingress.device().equals(device)) {
            AddressMap.Edit<Route.Local> edit = ingresses.edit();
            edit.remove(vni.value(), 0, 0);
            ingresses = edit.commit();
        }
        AddressMap.Edit<Backend> edit = backends.edit();
        addresses.forEach(address -> edit.remove(vni.value(), address.high(), address.low()));
        backends = edit.commit();
    }

    /**
     * Allows external clients to reach an endpoint that is a backend of services.
     *
     * @param services the names of the services; if empty, clients cannot reach the endpoint
     * @param subnets the subnets of the endpoint's network
     */
    public void serve(Vni vni, List<String> services, List<IpAddress> addresses, List<Cidr> subnets) {
        var backend = new Backend(vni.value(), services, subnets);
        AddressMap.Edit<Backend> edit = backends.edit();
        for (IpAddress address : addresses) {
            if (services.isEmpty()) {
                edit.remove(vni.value(), address.high(), address.low());
            } else {
                edit.put(vni.value(), address.high(), address.low(), backend);
            }
        }
        backends = edit.commit();
    }

    /** Returns the local ingress endpoint of a network, or null if it has none. */
    Route.@Nullable Local ingress(int vni) {
        return ingresses.get(vni, 0, 0);
    }

    /** Returns whether the flow is between a local backend and an address outside its network. */
    boolean isExternal(ClientKey key, int vni) {
        Backend backend = backends.get(vni, key.backendHigh, key.backendLow);
        return backend != null && !backend.isInside(key.clientHigh, key.clientLow);
    }

    /** Returns whether a local backend may receive packets of the given external flow. */
    boolean mayReach(ClientKey key, ServiceTable services) {
        Backend backend = backends.get(key.vni(), key.backendHigh, key.backendLow);
        return backend != null
                && !backend.isInside(key.clientHigh, key.clientLow)
                && (!ClientKey.isUdp(key.ports) || backend.offersUdp(key.backendPort(), services));
    }
}
