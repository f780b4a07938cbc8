package io.dunlin.node;

import static java.util.stream.Collectors.toMap;

import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.node.addresses.AddressAuthority;
import io.dunlin.node.background.RareEvents;
import io.dunlin.node.peers.ClusterMember;
import io.dunlin.node.peers.GossipedPeers;
import io.dunlin.node.records.EndpointRecord;
import io.dunlin.node.records.ServiceRole;
import io.dunlin.node.services.NameInNetwork;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An overlay network on one node: its endpoints here, and those it knows behind other VTEPs. All methods may be called from any thread;
 * they are short but for {@link #attach} and {@link #service}, which wait for addresses, and the former for the operating system. {@link #close} detaches all endpoints.
 */
public final class OverlayNetwork implements AutoCloseable {
    private final NodeContext node;
    private final NodeNetworks siblings;
    private final NetworkSpec spec;
    private final Vni vni;
    private final int mtu;
    private final SubnetPlan plan;
    private final ZoneSpec zone;
    private final NetworkServices services;
    private final NetworkOutside outside;
    private final NetworkPorts ports;

    // all under the node's lock
    private final Map<String, Endpoint> endpoints = new LinkedHashMap<>();
    private final Map<String, RemoteEndpoint> remotes = new LinkedHashMap<>();
    private final Map<IpAddress, String> owners = new HashMap<>();
    private final Set<String> attaching = new HashSet<>();

    /** Of endpoints that are detached. */
    private Traffic formerTraffic = Traffic.NONE;

    private boolean closed;

    /**
     * @param siblings all networks of the node, which this one leaves when it is closed
     * @param spec that lacks nothing
     */
    OverlayNetwork(NodeContext node, NodeNetworks siblings, NetworkSpec spec, int mtu) {
        this.node = node;
        this.siblings = siblings;
        this.spec = spec;
        this.vni = Objects.requireNonNull(spec.vni());
        this.mtu = mtu;
        this.plan = new SubnetPlan(spec, mtu);
        this.zone = node.config().names().zone(spec);
        this.services = new NetworkServices(node, this);
        this.outside = new NetworkOutside(node, this);
        this.ports = new NetworkPorts(node, this);
    }

    /** With the VNI and subnets that it has. */
    public NetworkSpec spec() {
        return spec;
    }

    public Vni vni() {
        return vni;
    }

    /** The largest inner IP packet, in bytes. */
    public int mtu() {
        return mtu;
    }

    /** Endpoints on this node, in the order they were attached. */
    public List<Endpoint> endpoints() {
        synchronized (node.lock()) {
            return List.copyOf(endpoints.values());
        }
    }

    /** What the workloads of this node have sent and received in this network since the node joined it, those that are gone included. */
    public Traffic traffic() {
        synchronized (node.lock()) {
            return endpoints.values().stream().map(Endpoint::traffic).reduce(formerTraffic, Traffic::plus);
        }
    }

    /** Endpoints known behind other VTEPs. */
    public List<RemoteEndpoint> remotes() {
        synchronized (node.lock()) {
            return List.copyOf(remotes.values());
        }
    }

    /**
     * Attaches an endpoint: creates its device, configures it, and forwards to it from the moment this returns. Where it has no address, waits for
     * the network's owner to grant it one of each subnet.
     *
     * @throws IllegalArgumentException if an address is not of this network, or the node cannot make such a device
     * @throws IllegalStateException if the name or an address is taken, no address is free, or the network is closed
     * @throws IOException if the operating system refuses, or the network's owner does not answer; nothing is left behind then
     */
    public Endpoint attach(EndpointSpec endpoint) throws IOException {
        return attach(endpoint, EndpointOptions.DEFAULT);
    }

    /**
     * The same with what an endpoint can have beside its specification.
     *
     * @throws IllegalArgumentException as {@link #attach(EndpointSpec)}, and if the endpoint cannot have a gateway that it asks for
     */
    public Endpoint attach(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        synchronized (node.lock()) {
            requireFree(endpoint.name(), endpoint.addresses());
            if (!attaching.add(endpoint.name())) {
                throw new IllegalStateException("network \"" + spec.name() + "\": endpoint \"" + endpoint.name()
                        + "\" is being attached already");
            }
        }
        try {
            if (options.reservation().isPresent()) {
                String reservation = options.reservation().get();
                return attachWith(endpoint.addresses(reserveAddresses(reservation, endpoint.addresses())), options);
            }
            AddressAuthority addresses = node.addresses();
            List<IpAddress> granted = addresses.attach(spec.name(), endpoint.name(), endpoint.addresses());
            try {
                return attachWith(endpoint.addresses(granted), options);
            } catch (IOException | RuntimeException e) {
                addresses.detach(spec.name(), endpoint.name());
                throw e;
            }
        } finally {
            synchronized (node.lock()) {
                attaching.remove(endpoint.name());
            }
        }
    }

    /**
     * Keeps the addresses of an endpoint that is to be attached later from others, until it is, or until {@link #unreserve}: those that it asks for, or
     * in a swarm those that it had. Does not wait. Does nothing if the endpoint is attached.
     */
    public void reserve(EndpointSpec endpoint) {
        synchronized (node.lock()) {
            if (closed || endpoints.containsKey(endpoint.name())) {
                return;
            }
            if (endpoint.addresses().isEmpty()) {
                node.addresses().expect(spec.name(), endpoint.name());
            } else {
                node.addresses().know(spec.name(), Map.of(endpoint.name(), endpoint.addresses()));
            }
        }
    }

    /** Frees the addresses of an endpoint that is not to come after all. */
    public void unreserve(String endpoint) {
        synchronized (node.lock()) {
            if (!endpoints.containsKey(endpoint)) {
                node.addresses().detach(spec.name(), endpoint);
            }
        }
    }

    /**
     * Reserves addresses for an endpoint whose name is not known yet, until {@link #returnAddresses}. It is attached with {@link EndpointOptions#reservation}. Who asks again under the
     * same name gets the same. Waits for the network's owner to grant them.
     *
     * @param reservation a name that no endpoint and no other reservation of this node has
     * @param wanted empty: one of each subnet
     * @throws IllegalStateException if an address is another endpoint's, none is free, or the network is closed
     * @throws IOException if the network's owner does not answer
     */
    public List<IpAddress> reserveAddresses(String reservation, List<IpAddress> wanted) throws IOException {
        synchronized (node.lock()) {
            requireFree(reservation, wanted);
            for (IpAddress address : wanted) {
                if (isTaken(address)) {
                    throw new IllegalStateException("network \"" + spec.name() + "\": address " + address
                            + " is taken by an endpoint of another node");
                }
            }
        }
        return node.addresses().attach(spec.name(), reservation, wanted);
    }

    /** Frees what {@link #reserveAddresses} reserved. Does nothing if there is no such reservation. */
    public void returnAddresses(String reservation) {
        synchronized (node.lock()) {
            if (!closed) {
                node.addresses().detach(spec.name(), reservation);
            }
        }
    }

    private Endpoint attachWith(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        EndpointSpec routed = outside.admit(endpoint, options);
        try {
            return attachRouted(routed, options);
        } catch (IOException | RuntimeException e) {
            outside.dismiss(routed);
            throw e;
        }
    }

    private Endpoint attachRouted(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        // Not under the lock: the system takes its time, and endpoints need not wait for each other.
        PacketDevice device = node.devices().open(spec, endpoint, options, mtu);
        try {
            return attachWith(endpoint, options, device);
        } catch (RuntimeException e) {
            node.devices().release(device);
            throw e;
        }
    }

    private Endpoint attachWith(EndpointSpec endpoint, EndpointOptions options, PacketDevice device) {
        return node.change(() -> {
            requireFree(endpoint.name(), endpoint.addresses());
            var told = new EndpointRecord(
                    vni,
                    0,
                    endpoint.addresses(),
                    ServiceRole.of(endpoint),
                    List.of(),
                    options.reservation().orElse(""));
            var attached = new Endpoint(this, endpoint, options, device, told);
            endpoints.put(endpoint.name(), attached);
            take(
                    endpoint.name(),
                    endpoint.addresses(),
                    address -> new Route.Local(device, MacAddress.ofEndpoint(address.low())));
            String service = endpoint.service();
            if (service != null) {
                node.clients().serve(vni, List.of(service), endpoint.addresses(), spec.subnets());
            }
            node.names().attached(vni, spec, endpoint, options.isAnsweredAnywhere(), plan.gatewaysOf(endpoint));
            ClusterMember member = node.member();
            if (member != null) {
                member.announce(endpoint.name(), told);
            }
            node.services().attached(node.name(), endpoint.name(), told);
            RareEvents.endpoint(node.name(), spec.name(), endpoint.name(), "attached");
            return attached;
        });
    }

    /** These addresses are an endpoint's from now on, before whatever gossip says of them. */
    private void take(String owner, List<IpAddress> addresses, Function<IpAddress, Route> route) {
        for (IpAddress address : addresses) {
            owners.put(address, owner);
            node.route(table -> table.putRoute(vni, address, route.apply(address)));
        }
        node.peers().taken(vni, addresses);
    }

    /**
     * Makes an endpoint behind another VTEP known.
     *
     * @throws IllegalArgumentException if an address is not of this network, or the VTEP is missing or of another IP version than ours
     * @throws IllegalStateException if the name or an address is taken, or the network is closed
     */
    public RemoteEndpoint remote(RemoteSpec remote) {
        return remotes(List.of(remote)).getFirst();
    }

    /**
     * Makes endpoints behind other VTEPs known, as one change of the data path. If one is refused, none is known.
     *
     * @throws IllegalArgumentException as {@link #remote}
     * @throws IllegalStateException as {@link #remote}
     */
    public List<RemoteEndpoint> remotes(List<RemoteSpec> specs) {
        var known = new ArrayList<RemoteEndpoint>(specs.size());
        return node.change(() -> {
            try {
                specs.forEach(each -> known.add(learn(each)));
                node.addresses()
                        .know(spec.name(), specs.stream().collect(toMap(RemoteSpec::name, RemoteSpec::addresses)));
                return List.copyOf(known);
            } catch (RuntimeException e) {
                known.forEach(this::forget);
                throw e;
            }
        });
    }

    /** Inside a {@linkplain NodeContext#change change}. */
    private RemoteEndpoint learn(RemoteSpec remote) {
        IpAddress vtep = requireVtep(remote);
        if (remote.addresses().isEmpty()) {
            throw new IllegalArgumentException(
                    "endpoint \"" + remote.name() + "\" has no address: give one out of " + spec.subnets());
        }
        requireFree(remote.name(), remote.addresses());
        var known = new RemoteEndpoint(this, remote);
        remotes.put(remote.name(), known);
        MacAddress mac = remote.mac();
        var route = mac == null ? new Route.Remote(vtep) : new Route.Remote(vtep, mac.bits());
        take(remote.name(), remote.addresses(), _ -> route);
        node.services().attached("", remote.name(), recordOf(remote));
        return known;
    }

    /** For names alone. */
    private EndpointRecord recordOf(RemoteSpec remote) {
        List<IpAddress> some =
                remote.addresses().stream().limit(EndpointRecord.MAX_ADDRESSES).toList();
        return new EndpointRecord(vni, 0, some);
    }

    /**
     * Offers a service: of the cluster, if it has one of that name; else a new one, whose virtual IPs come from the network's owner unless they are given.
     * Waits for that up to some seconds.
     *
     * @throws IllegalArgumentException if a virtual IP cannot be one of this network's
     * @throws IllegalStateException if this node offers it already, the cluster's service of that name is not what is asked for, a virtual IP is
     *     taken or none is free, or the network is closed
     * @throws IOException if the network's owner does not answer; nothing is left behind then
     */
    public OverlayService service(ServiceSpec service) throws IOException {
        return services.add(service);
    }

    /** What there is of services: those that are known, and who stands behind them. */
    public NetworkServices services() {
        return services;
    }

    /** This host's ports that lead to services from outside the overlay. */
    public NetworkPorts ports() {
        return ports;
    }

    /** Endpoints of other nodes in this network, and waiting for them. */
    public NetworkPeers peers() {
        return new NetworkPeers(node, this);
    }

    /** Null if there is none here. Under the node's lock. */
    @Nullable
    Endpoint endpoint(String name) {
        return endpoints.get(name);
    }

    void detach(Endpoint endpoint) throws IOException {
        node.change(() -> {
            String name = endpoint.spec().name();
            if (!endpoints.remove(name, endpoint)) {
                return;
            }
            RareEvents.endpoint(node.name(), spec.name(), name, "detached");
            ClusterMember member = node.member();
            if (member != null) {
                member.withdraw(vni, name);
            }
            node.names().detached(vni, endpoint.spec());
            node.services().detached(node.name(), name, endpoint.record());
            node.services().renew(); // before its routes go: no new flow is to go where there is none
            release(endpoint.spec().addresses());
            node.clients().left(vni, endpoint.device(), endpoint.spec().addresses());
            node.publishRoutes(); // before the device goes, which workers reach by them
            try {
                outside.dismiss(endpoint.spec());
            } finally {
                release(endpoint);
            }
        });
    }

    private void release(Endpoint endpoint) throws IOException {
        try {
            node.devices().release(endpoint.device());
        } finally {
            formerTraffic = formerTraffic.plus(endpoint.traffic());
            if (!(endpoint.spec().place() instanceof EndpointSpec.Place.InMemory)) {
                node.platform().cleanUp(endpoint.spec());
            }
            if (endpoint.options().reservation().isEmpty()) {
                node.addresses().detach(spec.name(), endpoint.spec().name());
            }
        }
    }

    void forget(RemoteEndpoint remote) {
        node.change(() -> {
            if (remotes.remove(remote.spec().name(), remote)) {
                node.services().detached("", remote.spec().name(), recordOf(remote.spec()));
                release(remote.spec().addresses());
                node.addresses().detach(spec.name(), remote.spec().name());
            }
        });
    }

    /** If another node's endpoint claims one of these addresses, that gets it. */
    private void release(List<IpAddress> addresses) {
        for (IpAddress address : addresses) {
            owners.remove(address);
            node.route(table -> table.removeRoute(vni, address));
        }
        node.peers().released(vni, addresses);
    }

    private IpAddress requireVtep(RemoteSpec remote) {
        IpAddress vtep = remote.vtep();
        if (vtep == null) {
            throw new IllegalArgumentException(
                    "endpoint \"" + remote.name() + "\" has no VTEP: give the underlay address it lives behind");
        }
        if (vtep.toInetAddress().isMulticastAddress() || vtep.toInetAddress().isAnyLocalAddress()) {
            throw new IllegalArgumentException(
                    "endpoint \"" + remote.name() + "\": VTEP " + vtep + " is not the address of one host");
        }
        IpAddress own = node.dataPath();
        if (vtep.equals(own)) {
            throw new IllegalArgumentException("endpoint \"" + remote.name() + "\": VTEP " + vtep
                    + " is this node's own: attach the endpoint instead");
        }
        if (vtep.isIpv4() != own.isIpv4()) {
            throw new IllegalArgumentException("endpoint \"" + remote.name() + "\": VTEP " + vtep
                    + " and the node's data-path address " + own + " are of different IP versions");
        }
        return vtep;
    }

    void requireOpen() {
        if (closed) {
            throw new IllegalStateException("network \"" + spec.name() + "\" is closed");
        }
    }

    private void requireFree(String name, List<IpAddress> addresses) {
        requireOpen();
        if (endpoints.containsKey(name) || remotes.containsKey(name)) {
            throw new IllegalStateException("network \"" + spec.name() + "\" has an endpoint \"" + name + "\" already");
        }
        for (IpAddress address : addresses) {
            String whose = "endpoint \"" + name + "\"";
            plan.require(whose, address);
            String owner = owners.get(address);
            if (owner != null) {
                throw new IllegalStateException(
                        whose + ": address " + address + " is taken by endpoint \"" + owner + "\"");
            }
            NameInNetwork service = node.services().definitions().ownerOf(vni, address);
            if (service != null) {
                throw new IllegalStateException(
                        whose + ": address " + address + " is the VIP of service \"" + service.folded() + "\"");
            }
        }
    }

    /** Whether an endpoint has the address, here or behind another VTEP. Under the node's lock. */
    boolean isTaken(IpAddress address) {
        return owners.containsKey(address) || node.peers().isClaimed(vni, address);
    }

    NodeContext node() {
        return node;
    }

    NodeSockets sockets() {
        return siblings.sockets();
    }

    /** What its addresses are for. */
    SubnetPlan plan() {
        return plan;
    }

    /** What its names are answered like. */
    ZoneSpec zone() {
        return zone;
    }

    /** For gossip: which addresses are an endpoint's to have, and which one here has, or one made known by hand. Under the node's lock. */
    GossipedPeers.Addresses addresses() {
        return new GossipedPeers.Addresses() {
            @Override
            public boolean admits(IpAddress address) {
                return plan.admits(address);
            }

            @Override
            public boolean isTaken(IpAddress address) {
                return owners.containsKey(address);
            }
        };
    }

    /** Closes a network that has no endpoint yet. */
    void abandon() {
        try {
            closeWithoutDraining();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // only devices fail so
        }
    }

    /** Detaches all endpoints, the last one first, and forgets the network. Their sockets are drained as by {@link Endpoint#close}, with one timeout for all. Idempotent. */
    @Override
    public void close() throws IOException {
        sockets().shutDown(endpoints());
        closeWithoutDraining();
    }

    void closeWithoutDraining() throws IOException {
        node.change(() -> {
            if (closed) {
                return;
            }
            closed = true;
            services.close();
            List.copyOf(remotes.values()).forEach(this::forget);
            IOException failure = null;
            for (Endpoint endpoint : new ArrayList<>(endpoints.values()).reversed()) {
                try {
                    detach(endpoint);
                } catch (IOException e) {
                    failure = e;
                }
            }
            node.names().closed(vni);
            node.gateway().closed(vni);
            node.services().closed(vni);
            node.publishRoutes(); // what has changed so far, while the network is known
            node.route(node.peers().closed(vni));
            node.route(plan::removeRoutes);
            siblings.forget(this);
            node.addresses().close(spec.name());
            if (failure != null) {
                throw failure;
            }
        });
    }
}
