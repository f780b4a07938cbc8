package io.dunlin.node;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.assembly.NodeAssembly;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.EndpointRequest;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An overlay network on one node, with its local endpoints and the known endpoints behind other VTEPs. {@link #close}
 * detaches all endpoints.
 *
 * <p>Thread-safe. Methods return quickly, except that {@link #attach} and {@link #service} wait for address allocation,
 * and {@code attach} also waits for the operating system.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class OverlayNetwork implements AutoCloseable {
    private final NodeAssembly node;
    private final AttachedNetwork network;
    private final NetworkState state;
    private final NetworkServices services;
    private final NetworkPolicies policies;
    private final NetworkPorts ports;

    private OverlayNetwork(NodeAssembly node, AttachedNetwork network) {
        this.node = node;
        this.network = network;
        this.state = network.state();
        this.services = new NetworkServices(node, network);
        this.policies = new NetworkPolicies(network.policies());
        this.ports = new NetworkPorts(network.ports());
    }

    static OverlayNetwork of(NodeAssembly node, AttachedNetwork network) {
        return network.facade().get(OverlayNetwork.class, () -> new OverlayNetwork(node, network));
    }

    Supervisor supervisor() {
        return node.env.supervisor();
    }

    private Endpoint facadeOf(Attachment endpoint) {
        return Endpoint.of(node.explainer, network, endpoint);
    }

    /** Returns the specification, including the allocated VNI and subnets. */
    public NetworkSpec spec() {
        return state.spec();
    }

    /** Returns the options, including those inherited from the existing network. */
    public NetworkOptions options() {
        return state.options();
    }

    /** Returns when the network was created, by its owner's clock. The result is empty in a swarm. */
    public Optional<Instant> createdAt() {
        return node.membership.addresses().createdAt(state.name());
    }

    /** Returns the VXLAN network identifier. */
    public Vni vni() {
        return state.vni();
    }

    /** Returns the gateway address of each subnet, at which the node answers DNS queries and pings. */
    public List<IpAddress> gateways() {
        return state.plan().gateways();
    }

    /**
     * Declares whether an endpoint uses external name servers of its own. If it does, the node answers its UDP queries
     * to those servers for overlay names, and lets all other queries pass, unless the {@link GatewayRules} block the server. This overrides {@link
     * EndpointOptions#interceptAllDns}. The endpoint need not be attached, and the setting lasts until it is cleared.
     */
    public void useOwnDnsServers(String endpoint, boolean hasOwnServers) {
        network.endpoints().routing().useOwnDnsServers(endpoint, hasOwnServers);
    }

    /**
     * Declares whether an endpoint is to be {@linkplain EndpointOptions#isolated isolated}, whatever its options. The
     * endpoint need not be attached, and the setting lasts until it is cleared. An attached endpoint is isolated at
     * once, and stays so until it is detached.
     */
    public void isolate(String endpoint, boolean isIsolated) {
        node.isolated.request(state, endpoint, isIsolated);
    }

    /** Returns whether an endpoint is isolated, or will be once it is attached. Does not block. */
    public boolean isIsolated(String endpoint) {
        return node.isolated.contains(state, endpoint);
    }

    /**
     * Replaces the network's {@linkplain NetworkOptions#egress(GatewayRules) egress rules} on this node, or removes them. The
     * flows that the new rules deny end.
     *
     * @hidden
     * @since 0.9.0
     */
    public void setEgress(@Nullable GatewayRules rules) {
        network.endpoints().rules().set(rules);
    }

    /**
     * Returns whether the rules of the node and of the network let the gateway reach any destination. Does not block.
     *
     * @hidden
     * @since 0.9.0
     */
    public boolean allowsEgress() {
        return network.endpoints().routing().allowsEgress();
    }

    /** Returns the overlay MTU, which is the maximum size of an inner IP packet in bytes. */
    public int mtu() {
        return state.mtu();
    }

    /** Returns the endpoints on this node, in the order in which they were attached. */
    public List<Endpoint> endpoints() {
        return state.endpoints().stream().map(this::facadeOf).toList();
    }

    /**
     * Returns the traffic counters for this node's workloads in this network. The totals cover the time since the node
     * joined the network, and include endpoints that have been detached. After {@link #close}, they are final.
     */
    public Traffic traffic() {
        return network.endpoints().traffic();
    }

    /**
     * Starts capturing the packets that this node's endpoints in this network send and receive. The caller must close
     * the capture.
     *
     * @throws IllegalArgumentException if a selected endpoint is not attached on this node
     * @throws IllegalStateException if the node already has four open captures, or the network is closed
     */
    public PacketCapture capture(CaptureOptions options) {
        return new PacketCapture(network.endpoints().capture(options));
    }

    /** Returns the statically configured endpoints behind other VTEPs. */
    public List<RemoteEndpoint> remotes() {
        return network.remotes().all().stream().map(RemoteEndpoint::of).toList();
    }

    /**
     * Attaches an endpoint by creating and configuring its device. Packets are forwarded to it once this method
     * returns. If the specification has no address, one is allocated from each subnet, which may wait for other nodes.
     *
     * @throws IllegalArgumentException if an address is not in this network, or the node cannot create this kind of
     *     device
     * @throws RefusedException if the name or an address is in use, no address is free, the thread is interrupted, or the
     *     network is closed
     * @throws AllocationTimeoutException if the managers, the seeds or the other hosts do not respond
     * @throws IOException if a system call fails; all partial changes are undone
     */
    public Endpoint attach(EndpointSpec endpoint) throws IOException {
        return attach(endpoint, EndpointOptions.DEFAULT);
    }

    /**
     * Attaches an endpoint with additional options.
     *
     * @throws IllegalArgumentException as for {@link #attach(EndpointSpec)}, or if the endpoint cannot have the
     *     requested gateway or cannot be persistent
     */
    public Endpoint attach(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        var request = new EndpointRequest(endpoint, options, endpoint.isForSockets(), options.outlivesNode());
        if (request.isDynamic()) {
            node.networks.requireDistinctSubnets(network, endpoint);
        }
        return facadeOf(network.endpoints().attach(request));
    }

    /**
     * Reserves addresses for an endpoint that will be attached later. These are the addresses in the specification or,
     * in a swarm, the addresses previously allocated to the endpoint. The reservation lasts until the endpoint is
     * attached or {@link #unreserve} is called. Does not block, and does nothing if the endpoint is already attached.
     */
    public void reserve(EndpointSpec endpoint) {
        network.reservations().reserve(endpoint);
    }

    /** Releases the addresses reserved for an endpoint that will not be attached. */
    public void unreserve(String endpoint) {
        network.reservations().unreserve(endpoint);
    }

    /**
     * Reserves addresses for an endpoint whose name is not yet known. Blocks until they are
     * allocated. To use the addresses, attach the endpoint with {@link EndpointOptions#reservation(String)}. The
     * reservation lasts until {@link #releaseAddresses} is called, and repeating the call with the same name returns the
     * same addresses.
     *
     * @param reservation the reservation name, which must be unique among this node's endpoints and reservations
     * @param wanted the addresses to reserve, or an empty list to allocate one from each subnet
     * @throws RefusedException if another endpoint uses an address, no address is free, or the network is closed
     * @throws AllocationTimeoutException if the managers, the seeds or the other hosts do not respond
     */
    public List<IpAddress> reserveAddresses(String reservation, List<IpAddress> wanted) throws IOException {
        return network.reservations().reserveAddresses(reservation, wanted);
    }

    /** Releases the addresses reserved by {@link #reserveAddresses}. Does nothing if there is no such reservation. */
    public void releaseAddresses(String reservation) {
        network.reservations().releaseAddresses(reservation);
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
        return network.remotes().add(specs).stream().map(RemoteEndpoint::of).toList();
    }

    /**
     * Creates a service, or joins the cluster's existing service with the same name. If the specification has no
     * virtual IPs, they are allocated, which may wait for other nodes.
     *
     * @throws IllegalArgumentException if a virtual IP is not valid in this network
     * @throws RefusedException if this node already announces the service, the existing service differs from the
     *     specification, a virtual IP is in use, no address is free, or the network is closed
     * @throws AllocationTimeoutException if the allocation times out; all partial changes are rolled back
     */
    public OverlayService service(ServiceSpec service) throws IOException {
        return OverlayService.of(network.services().add(service));
    }

    /**
     * Sets a service's {@linkplain NetworkPolicies#set policy}, and then creates the service as {@link
     * #service(ServiceSpec)} does. If that fails, the previous policy is restored. Closing the service leaves its policy
     * in force, because its backends remain reachable at their own addresses.
     *
     * @throws IllegalStateException as for {@link #service(ServiceSpec)} and {@link NetworkPolicies#set}
     */
    public OverlayService service(RestrictedServiceSpec service) throws IOException {
        return OverlayService.of(network.services().add(service));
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
        return new NetworkPeers(node.membership, state);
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
     * Like {@link #caller(SocketAddress)}, but also names the backend that has answered a TCP connection to a virtual IP. The
     * client must be an endpoint on this node.
     *
     * @param local the connection's own address and port, such as {@link java.net.Socket#getLocalSocketAddress}
     * @since 0.9.0
     */
    public Optional<Caller> caller(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
        IpAddress backend = local instanceof InetSocketAddress here
                        && remote instanceof InetSocketAddress there
                        && !here.isUnresolved()
                        && !there.isUnresolved()
                ? node.serviceFlows
                        .flows()
                        .backendOf(
                                node.serviceFlows.table().getAcquire(),
                                vni().value(),
                                IpAddress.of(here.getAddress()),
                                here.getPort(),
                                IpAddress.of(there.getAddress()),
                                there.getPort())
                : null;
        return backend == null ? caller(remote) : caller(backend.toInetAddress());
    }

    /**
     * Returns the endpoint that has an address in this network, on any node. Lock-free.
     *
     * @return the endpoint, or empty for a client of a published port, an ingress endpoint, a virtual IP, the gateway
     *     address or an unknown address
     */
    public Optional<Caller> caller(InetAddress address) {
        return state.isClosed() ? Optional.empty() : node.identities.get().caller(vni().value(), address);
    }

    /** Returns the node's internals, for tests. */
    NodeAssembly parts() {
        return node;
    }

    /**
     * Detaches all endpoints in reverse order and removes the network from the node. The endpoints' sockets are drained
     * as in {@link Endpoint#close}, with a single shared timeout. Idempotent.
     */
    @Override
    public void close() throws IOException {
        node.networks.close(network);
    }
}
