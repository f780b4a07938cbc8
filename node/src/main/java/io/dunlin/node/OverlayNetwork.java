package io.dunlin.node;

import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.node.background.RareEvents;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An overlay network on one node, with its local endpoints and the known endpoints behind other VTEPs. {@link #close}
 * detaches all endpoints.
 *
 * <p>Thread-safe. Methods return quickly, except that {@link #attach} and {@link #service} wait for address allocation,
 * and {@code attach} also waits for the operating system.
 */
public final class OverlayNetwork implements AutoCloseable {
    private final NodeContext node;
    private final NodeNetworks siblings;
    private final NetworkSpec spec;
    private final NetworkOptions options;
    private final Vni vni;
    private final int mtu;
    private final SubnetPlan plan;
    private final ZoneSpec zone;
    private final NetworkServices services;
    private final NetworkPolicies policies;
    private final NetworkEgress egress;
    private final NetworkPorts ports;
    private final NetworkRemotes remotes;

    // Guarded by the node's lock.
    private final Map<String, Endpoint> endpoints = new LinkedHashMap<>();
    private final Map<IpAddress, String> owners = new HashMap<>();
    private final Set<String> attaching = new HashSet<>();

    /** The accumulated traffic counters of endpoints that have been detached. */
    private Traffic detachedTraffic = Traffic.NONE;

    /** Volatile for {@link #caller}, which must not answer for a later network with the same VNI. */
    private volatile boolean closed;

    /**
     * Creates the network.
     *
     * @param siblings all networks of the node; this network removes itself from them when it is closed
     * @param spec the complete specification, with VNI and subnets
     */
    OverlayNetwork(NodeContext node, NodeNetworks siblings, NetworkSpec spec, int mtu) {
        this.node = node;
        this.siblings = siblings;
        this.spec = spec;
        this.options = node.addresses().options(spec.name());
        this.vni = Objects.requireNonNull(spec.vni());
        this.mtu = mtu;
        this.plan = new SubnetPlan(spec, node.addresses().gateways(spec.name()), mtu);
        this.zone = node.config().names().zone(spec);
        this.services = new NetworkServices(node, this);
        this.policies = new NetworkPolicies(node, this);
        this.egress = new NetworkEgress(node, this);
        this.ports = new NetworkPorts(node, this);
        this.remotes = new NetworkRemotes(node, this);
    }

    /** Returns the specification, including the allocated VNI and subnets. */
    public NetworkSpec spec() {
        return spec;
    }

    /** Returns the options, including those inherited from the existing network. */
    public NetworkOptions options() {
        return options;
    }

    /** Returns when the network was created, by its owner's clock. The result is empty in a swarm. */
    public Optional<Instant> createdAt() {
        return node.addresses().createdAt(spec.name());
    }

    /** Returns the VXLAN network identifier. */
    public Vni vni() {
        return vni;
    }

    /** Returns the gateway address of each subnet, at which the node answers DNS queries and pings. */
    public List<IpAddress> gateways() {
        return plan.gateways();
    }

    /**
     * Declares whether an endpoint uses external name servers of its own. If it does, the node answers its UDP queries
     * to those servers for overlay names, and lets all other queries pass. This overrides {@link
     * EndpointOptions#answeredAnywhere}. The endpoint need not be attached, and the setting lasts until it is cleared.
     */
    public void useOwnDnsServers(String endpoint, boolean hasOwnServers) {
        synchronized (node.lock()) {
            node.names().setOwnServers(spec, endpoint, hasOwnServers);
        }
    }

    /**
     * Declares whether an endpoint is to be {@linkplain EndpointOptions#isolated isolated}, whatever its options. The
     * endpoint need not be attached, and the setting lasts until it is cleared. An attached endpoint is isolated at
     * once, and stays so until it is detached.
     */
    public void isolate(String endpoint, boolean isIsolated) {
        synchronized (node.lock()) {
            node.isolated().request(this, endpoint, isIsolated);
        }
    }

    /** Returns whether an endpoint is isolated, or will be once it is attached. Does not block. */
    public boolean isIsolated(String endpoint) {
        return node.isolated().contains(this, endpoint);
    }

    /** Returns the overlay MTU, which is the maximum size of an inner IP packet in bytes. */
    public int mtu() {
        return mtu;
    }

    /** Returns the endpoints on this node, in the order in which they were attached. */
    public List<Endpoint> endpoints() {
        synchronized (node.lock()) {
            return List.copyOf(endpoints.values());
        }
    }

    /**
     * Returns the traffic counters for this node's workloads in this network. The totals cover the time since the node
     * joined the network, and include endpoints that have been detached.
     */
    public Traffic traffic() {
        synchronized (node.lock()) {
            return endpoints.values().stream().map(Endpoint::traffic).reduce(detachedTraffic, Traffic::plus);
        }
    }

    /**
     * Starts capturing the packets that this node's endpoints in this network send and receive. The caller must close
     * the capture.
     *
     * @throws IllegalArgumentException if a selected endpoint is not attached on this node
     * @throws IllegalStateException if the node already has four open captures, or the network is closed
     */
    public PacketCapture capture(CaptureOptions options) {
        synchronized (node.lock()) {
            requireOpen();
            String origin = "network \"" + spec.name() + "\" on node \"" + node.name() + "\"";
            return new PacketCapture(node.devices().captures().start(vni.value(), origin, options));
        }
    }

    /** Returns the statically configured endpoints behind other VTEPs. */
    public List<RemoteEndpoint> remotes() {
        synchronized (node.lock()) {
            return remotes.all();
        }
    }

    /**
     * Attaches an endpoint by creating and configuring its device. Packets are forwarded to it once this method
     * returns. If the specification has no address, waits for the network's owner to allocate one from each subnet.
     *
     * @throws IllegalArgumentException if an address is not in this network, or the node cannot create this kind of
     *     device
     * @throws IllegalStateException if the name or an address is in use, no address is free, or the network is closed
     * @throws IOException if a system call fails or the network's owner does not respond; all partial changes are
     *     undone
     */
    public Endpoint attach(EndpointSpec endpoint) throws IOException {
        return attach(endpoint, EndpointOptions.DEFAULT);
    }

    /**
     * Attaches an endpoint with additional options.
     *
     * @throws IllegalArgumentException as for {@link #attach(EndpointSpec)}, or if the endpoint cannot have the
     *     requested gateway
     */
    public Endpoint attach(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        String service = endpoint.service();
        node.addresses().checkScope(service == null ? List.of() : List.of(service), options.labels());
        synchronized (node.lock()) {
            requireFree(endpoint.name(), endpoint.addresses());
            if (!attaching.add(endpoint.name())) {
                throw new IllegalStateException("network \"" + spec.name() + "\": endpoint \"" + endpoint.name()
                        + "\" is already being attached");
            }
        }
        try {
            if (options.reservation().isPresent()) {
                String reservation = options.reservation().get();
                return attachWith(endpoint.addresses(reserveAddresses(reservation, endpoint.addresses())), options);
            }
            AddressAuthority addresses = node.addresses();
            List<IpAddress> allocated = addresses.attach(spec.name(), endpoint.name(), endpoint.addresses());
            try {
                return attachWith(endpoint.addresses(allocated), options);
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
     * Reserves addresses for an endpoint that will be attached later. These are the addresses in the specification or,
     * in a swarm, the addresses previously allocated to the endpoint. The reservation lasts until the endpoint is
     * attached or {@link #unreserve} is called. Does not block, and does nothing if the endpoint is already attached.
     */
    public void reserve(EndpointSpec endpoint) {
        synchronized (node.lock()) {
            if (closed || endpoints.containsKey(endpoint.name())) {
                return;
            }
            if (endpoint.addresses().isEmpty()) {
                node.addresses().expect(spec.name(), endpoint.name());
            } else {
                node.addresses().claimStatic(spec.name(), Map.of(endpoint.name(), endpoint.addresses()));
            }
        }
    }

    /** Releases the addresses reserved for an endpoint that will not be attached. */
    public void unreserve(String endpoint) {
        synchronized (node.lock()) {
            if (!endpoints.containsKey(endpoint)) {
                node.addresses().detach(spec.name(), endpoint);
            }
        }
    }

    /**
     * Reserves addresses for an endpoint whose name is not yet known. Blocks until the network's owner node has
     * allocated them. To use the addresses, attach the endpoint with {@link EndpointOptions#reservation}. The
     * reservation lasts until {@link #returnAddresses} is called, and repeating the call with the same name returns the
     * same addresses.
     *
     * @param reservation the reservation name, which must be unique among this node's endpoints and reservations
     * @param wanted the addresses to reserve, or an empty list to allocate one from each subnet
     * @throws IllegalStateException if another endpoint uses an address, no address is free, or the network is closed
     * @throws IOException if the network's owner does not respond
     */
    public List<IpAddress> reserveAddresses(String reservation, List<IpAddress> wanted) throws IOException {
        synchronized (node.lock()) {
            requireFree(reservation, wanted);
            for (IpAddress address : wanted) {
                if (isTaken(address)) {
                    throw new IllegalStateException("network \"" + spec.name() + "\": address " + address
                            + " is already used by an endpoint on another node");
                }
            }
        }
        return node.addresses().attach(spec.name(), reservation, wanted);
    }

    /** Releases the addresses reserved by {@link #reserveAddresses}. Does nothing if there is no such reservation. */
    public void returnAddresses(String reservation) {
        synchronized (node.lock()) {
            if (!closed) {
                node.addresses().detach(spec.name(), reservation);
            }
        }
    }

    private Endpoint attachWith(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        EndpointSpec routed = egress.setUp(endpoint, options);
        try {
            return attachRouted(routed, options);
        } catch (IOException | RuntimeException e) {
            egress.remove(routed);
            throw e;
        }
    }

    private Endpoint attachRouted(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        // Create the device outside the lock: system calls are slow, and endpoints need not wait for each other.
        PacketDevice device = node.devices().open(spec, endpoint, options, mtu);
        try {
            node.multicast().persist(this, endpoint, options, device);
            return attachWith(endpoint, options, device, node.multicast().addRoutes(this, endpoint, options));
        } catch (IOException | RuntimeException e) {
            node.devices().release(device);
            throw e;
        }
    }

    private Endpoint attachWith(
            EndpointSpec endpoint, EndpointOptions options, PacketDevice device, boolean hasMulticastRoutes) {
        return node.change(() -> {
            requireFree(endpoint.name(), endpoint.addresses());
            var record = new EndpointRecord(
                    vni,
                    node.member() == null ? 0 : IdentityHash.macOf(endpoint, options),
                    endpoint.addresses(),
                    ServiceRole.of(endpoint),
                    List.of(),
                    options.reservation().orElse(""),
                    options.labels(),
                    endpoint.isForSockets() && device instanceof MemoryDevice);
            var attached = new Endpoint(this, endpoint, options, device, record, hasMulticastRoutes);
            endpoints.put(endpoint.name(), attached);
            assign(endpoint.name(), endpoint.addresses(), address -> new Route.Local(device, record.macOf(address)));
            String service = endpoint.service();
            if (service != null) {
                node.clients().serve(vni, List.of(service), endpoint.addresses(), spec.subnets());
            }
            node.names().attached(vni, spec, endpoint, options.isAnsweredAnywhere(), plan.gatewaysOf(endpoint));
            node.isolated().attached(this, attached);
            services.backends().attached(attached); // adds the expected services to the record, and guards the endpoint
            node.multicast().attached(attached);
            ClusterMember member = node.member();
            if (member != null) {
                member.announce(endpoint.name(), attached.record());
            }
            node.services().attached(node.name(), endpoint.name(), attached.record());
            RareEvents.endpoint(node.name(), spec.name(), endpoint.name(), "attached");
            return attached;
        });
    }

    /**
     * Assigns addresses to a local or statically configured endpoint. If another node announces an endpoint with the
     * same address, the assignment made here takes precedence.
     */
    void assign(String owner, List<IpAddress> addresses, Function<IpAddress, Route> route) {
        for (IpAddress address : addresses) {
            owners.put(address, owner);
            node.route(table -> table.putRoute(vni, address, route.apply(address)));
        }
        node.peers().taken(vni, addresses);
    }

    /**
     * Adds a static entry for an endpoint behind another VTEP.
     *
     * @throws IllegalArgumentException if an address is not in this network, or the VTEP is missing or has a different
     *     IP version than this node's data path
     * @throws IllegalStateException if the name or an address is in use, or the network is closed
     */
    public RemoteEndpoint remote(RemoteSpec remote) {
        return remotes(List.of(remote)).getFirst();
    }

    /**
     * Adds static entries for endpoints behind other VTEPs in one atomic update of the data path. If one is rejected,
     * none is added.
     *
     * @throws IllegalArgumentException as for {@link #remote}
     * @throws IllegalStateException as for {@link #remote}
     */
    public List<RemoteEndpoint> remotes(List<RemoteSpec> specs) {
        return remotes.add(specs);
    }

    /**
     * Creates a service, or joins the cluster's existing service with the same name. If the specification has no
     * virtual IPs, the network's owner node allocates them, which may block for a few seconds.
     *
     * @throws IllegalArgumentException if a virtual IP is not valid in this network
     * @throws IllegalStateException if this node already announces the service, the existing service differs from the
     *     specification, a virtual IP is in use, no address is free, or the network is closed
     * @throws IOException if the network's owner does not respond; all partial changes are rolled back
     */
    public OverlayService service(ServiceSpec service) throws IOException {
        return services.add(service);
    }

    /**
     * Sets a service's {@linkplain NetworkPolicies#set policy}, and then creates the service as {@link
     * #service(ServiceSpec)} does. If that fails, the previous policy is restored. Closing the service leaves its policy
     * in force, because its backends remain reachable at their own addresses.
     *
     * @throws IllegalStateException as for {@link #service(ServiceSpec)} and {@link NetworkPolicies#set}
     */
    public OverlayService service(RestrictedServiceSpec service) throws IOException {
        return services.add(service);
    }

    /** Returns the policies that say who may call the network's services. */
    public NetworkPolicies policies() {
        return policies;
    }

    /** Returns the network's known services and their backends. */
    public NetworkServices services() {
        return services;
    }

    /** Returns this host's published ports, which forward external traffic to services of this network. */
    public NetworkPorts ports() {
        return ports;
    }

    /** Returns a view of this network's endpoints on other nodes. Use it to list them or to wait for one to appear. */
    public NetworkPeers peers() {
        return new NetworkPeers(node, this);
    }

    /**
     * Returns the endpoint at the other end of a connection or datagram that arrived through this network. Ask when the
     * connection is accepted, because an address can later be allocated to another endpoint. Lock-free.
     *
     * @param remote the peer's address, such as {@link java.net.Socket#getRemoteSocketAddress}
     * @return as for {@link #caller(InetAddress)}; also empty if the address is null, unresolved or not an IP address
     */
    public Optional<Caller> caller(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress inet && !inet.isUnresolved()
                ? caller(inet.getAddress())
                : Optional.empty();
    }

    /**
     * Returns the endpoint that has an address in this network, on any node. Lock-free.
     *
     * @return the endpoint, or empty for a client of a published port, an ingress endpoint, a virtual IP, the gateway
     *     address or an unknown address
     */
    public Optional<Caller> caller(InetAddress address) {
        return closed ? Optional.empty() : node.identities().snapshot().caller(vni.value(), address);
    }

    /** Returns the local endpoint with the given name, or null. The caller must hold the node's lock. */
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
            node.multicast().detached(endpoint);
            node.names().detached(vni, spec, endpoint.spec());
            node.services().detached(node.name(), name, endpoint.record());
            node.services()
                    // publish the backend's removal before removing its routes, so that no new flow is sent to an
                    // unreachable backend
                    .publishPending();
            release(endpoint.spec().addresses());
            node.clients().remove(vni, endpoint.device(), endpoint.spec().addresses());
            // publish before releasing the device, because workers use the device until its routes are removed
            node.publishRoutes();
            try {
                egress.remove(endpoint.spec());
            } finally {
                release(endpoint);
            }
        });
    }

    private void release(Endpoint endpoint) throws IOException {
        try {
            node.devices().release(endpoint.device());
        } finally {
            node.isolated().detached(this, endpoint);
            services.backends().detached(endpoint);
            detachedTraffic = detachedTraffic.plus(endpoint.traffic());
            endpoint.cleanUp();
            if (endpoint.options().reservation().isEmpty()) {
                node.addresses().detach(spec.name(), endpoint.spec().name());
            }
        }
    }

    /**
     * Releases addresses. If another node announces an endpoint with one of these addresses, traffic is then routed to
     * that endpoint.
     */
    void release(List<IpAddress> addresses) {
        for (IpAddress address : addresses) {
            owners.remove(address);
            node.route(table -> table.removeRoute(vni, address));
        }
        node.peers().released(vni, addresses);
    }

    void requireOpen() {
        if (closed) {
            throw new IllegalStateException("network \"" + spec.name() + "\" is closed");
        }
    }

    void requireFree(String name, List<IpAddress> addresses) {
        requireOpen();
        if (endpoints.containsKey(name) || remotes.contains(name)) {
            throw new IllegalStateException("network \"" + spec.name() + "\" already has an endpoint \"" + name + "\"");
        }
        for (IpAddress address : addresses) {
            String subject = "endpoint \"" + name + "\"";
            plan.require(subject, address);
            String owner = owners.get(address);
            if (owner != null) {
                throw new IllegalStateException(
                        subject + ": address " + address + " is already used by endpoint \"" + owner + "\"");
            }
            NameInNetwork service = node.services().definitions().ownerOf(vni, address);
            if (service != null) {
                throw new IllegalStateException(
                        subject + ": address " + address + " is the VIP of service \"" + service.lowerCase() + "\"");
            }
        }
    }

    /** Returns whether a local or remote endpoint uses the address. The caller must hold the node's lock. */
    boolean isTaken(IpAddress address) {
        return owners.containsKey(address) || node.peers().isClaimed(vni, address);
    }

    NodeContext node() {
        return node;
    }

    NodeSockets sockets() {
        return siblings.sockets();
    }

    /** Returns the layout of the network's subnets. */
    SubnetPlan plan() {
        return plan;
    }

    /** Returns the network's DNS zone settings. */
    ZoneSpec zone() {
        return zone;
    }

    /**
     * Returns a view of the network's addresses for validating gossiped endpoints. It reports which addresses are
     * assignable, and which are in use by a local or static endpoint. The caller must hold the node's lock.
     */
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

    /** Closes a network that has no endpoints yet. */
    void abandon() {
        try {
            closeWithoutDraining();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // only closing a device can throw this
        }
    }

    /**
     * Detaches all endpoints in reverse order and removes the network from the node. The endpoints' sockets are drained
     * as in {@link Endpoint#close}, with a single shared timeout. Idempotent.
     */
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
            policies.close();
            remotes.all().forEach(remotes::remove);
            IOException failure = null;
            for (Endpoint endpoint : new ArrayList<>(endpoints.values()).reversed()) {
                try {
                    detach(endpoint);
                } catch (IOException e) {
                    failure = e;
                }
            }
            node.devices().captures().closed(vni.value());
            node.names().closed(vni);
            node.gateway().closed(vni);
            node.multicast().directory().close(vni);
            node.services().closed(vni);
            node.identities().closed(vni);
            node.publishRoutes(); // publish pending route changes before the network is removed
            node.route(node.peers().closed(vni));
            node.route(plan::removeRoutes);
            siblings.remove(this);
            node.addresses().close(spec.name());
            if (failure != null) {
                throw failure;
            }
        });
    }
}
