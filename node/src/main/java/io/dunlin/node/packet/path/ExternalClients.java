package io.dunlin.node.packet.path;

import io.dunlin.lb.Service;
import io.dunlin.lb.ServiceTable;
import io.dunlin.node.edge.dns.WorkloadNetworks;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.internal.AddressMap;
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
    private final WorkloadNetworks workloads;

    /** The subnets of each network. Their addresses are never external, even if they are unassigned. */
    private volatile AddressMap<List<Cidr>> subnets = AddressMap.empty();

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
        this(seed, new WorkloadNetworks());
    }

    /** Creates an instance whose backends may be in several networks. */
    public ExternalClients(long seed, WorkloadNetworks workloads) {
        this.workloads = workloads;
        this.flows = new ClientFlows(seed);
        this.fragments = new ClientFragments(seed);
    }

    /** An endpoint that is a backend of one or more services. */
    private static final class Backend {
        private final int vni;
        private final List<String> services;

        /**
         * A cache of the backend's services, looked up in the most recently used service table. Any worker may replace
         * it.
         */
        private volatile CachedServices cached = new CachedServices(null, List.of());

        private record CachedServices(@Nullable ServiceTable table, List<Service> services) {}

        Backend(int vni, List<String> services) {
            this.vni = vni;
            this.services = List.copyOf(services);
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

    WorkloadNetworks workloads() {
        return workloads;
    }

    public void opened(Vni vni, List<Cidr> ofNetwork) {
        AddressMap.Edit<List<Cidr>> edit = subnets.edit();
        edit.put(vni.value(), 0, 0, List.copyOf(ofNetwork));
        subnets = edit.commit();
    }

    public void closed(Vni vni) {
        AddressMap.Edit<List<Cidr>> edit = subnets.edit();
        edit.remove(vni.value(), 0, 0);
        subnets = edit.commit();
    }

    /** Returns whether an address is in one of a network's subnets. */
    boolean isInside(int vni, long high, long low) {
        List<Cidr> ofNetwork = subnets.get(vni, 0, 0);
        for (int i = 0; ofNetwork != null && i < ofNetwork.size(); i++) {
            if (ofNetwork.get(i).contains(high, low)) {
                return true;
            }
        }
        return false;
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
     */
    public void serve(Vni vni, List<String> services, List<IpAddress> addresses) {
        var backend = new Backend(vni.value(), services);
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
        return backend != null && !isInside(vni, key.clientHigh, key.clientLow);
    }

    /** Returns whether a local backend may receive packets of the given external flow. */
    boolean mayReach(ClientKey key, ServiceTable services) {
        Backend backend = backends.get(key.vni(), key.backendHigh, key.backendLow);
        return backend != null
                && !isInside(key.vni(), key.clientHigh, key.clientLow)
                && (!ClientKey.isUdp(key.ports) || backend.offersUdp(key.backendPort(), services));
    }
}
