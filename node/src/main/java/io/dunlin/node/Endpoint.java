package io.dunlin.node;

import io.dunlin.node.diagnosis.explain.Explainer;
import io.dunlin.node.network.endpoints.RouteMonitor;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.services.EndpointHealth;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Traffic;
import java.io.IOException;
import java.net.BindException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint on this node: the attachment of one workload to a network. {@link #close} detaches it and removes its
 * device and routes. Thread-safe.
 */
public final class Endpoint implements AutoCloseable {
    private final OverlayNetwork network;
    private final EndpointSpec spec;
    private final PacketDevice device;
    private final EndpointOptions options;
    private final EndpointHealth health;
    private final Optional<RouteMonitor> routes;
    private final MulticastGroups groups;

    /** Whether the workload's namespace has policy routing rules for this endpoint's replies. */
    private final AtomicBoolean hasReplyRoutes = new AtomicBoolean();

    /** The endpoint record that this node announces through gossip. Guarded by the node's lock. */
    private EndpointRecord record;

    /**
     * The user-space socket stack. It is started on first use, or immediately if the endpoint was specified with
     * {@link EndpointSpec#sockets}. It is closed together with the device. Guarded by this.
     */
    private @Nullable SocketHost sockets;

    /** Whether the application has requested the socket stack. Guarded by this. */
    private boolean isSocketStackInUse;

    Endpoint(
            OverlayNetwork network,
            EndpointSpec spec,
            EndpointOptions options,
            PacketDevice device,
            EndpointRecord record,
            boolean hasMulticastRoutes) {
        this.options = options;
        this.record = record;
        this.network = network;
        this.spec = spec;
        this.device = device;
        this.health = new EndpointHealth(
                network.node().platform(),
                spec,
                () -> network.services().backends().onHealthChanged(this));
        this.groups = network.node().multicast().groupsOf(network, spec, device);
        boolean isResumed = network.node().platform().isResumed(device);
        this.routes = spec.routes().isEmpty() && !hasMulticastRoutes && !isResumed || device instanceof MemoryDevice
                ? Optional.empty()
                : Optional.of(RouteMonitor.start(spec.name(), () -> restoreRoutes(hasMulticastRoutes)));
        if (spec.isForSockets() && device instanceof MemoryDevice memory) {
            this.sockets = network.sockets().open(network, spec, options, memory, groups);
        }
    }

    private void restoreRoutes(boolean hasMulticastRoutes) throws IOException {
        network.node().platform().deleteIfOrphaned(device);
        if (!spec.routes().isEmpty()) {
            network.node().platform().restoreRoutes(spec);
        }
        if (hasMulticastRoutes) {
            // A container engine may have renamed the device.
            network.node()
                    .platform()
                    .addMulticastRoutes(
                            spec.device(interfaceName()), network.vni().value());
        }
    }

    /** Returns the multicast groups that the endpoint is a member of. */
    public MulticastGroups groups() {
        return groups;
    }

    /** Returns the specification, including the allocated addresses. */
    public EndpointSpec spec() {
        return spec;
    }

    /**
     * Returns the current name of the interface in the workload's network namespace. If the device is
     * {@linkplain EndpointOptions#looseDevice configured by another program}, that program chooses the name.
     *
     * @throws IOException if the interface does not exist
     */
    public String interfaceName() throws IOException {
        return network.node().platform().interfaceName(device);
    }

    /**
     * Makes replies to external clients leave through this endpoint's device, if the workload's default route may lead
     * elsewhere. An endpoint that is attached as a backend has these routes from the start.
     */
    void routeReplies() {
        boolean mayLeaveElsewhere = network.spec().isInternal()
                || network.node()
                        .names()
                        .hasOtherNetworks(network.vni(), spec.addresses().getFirst());
        if (mayLeaveElsewhere
                && spec.service() == null
                && !(device instanceof MemoryDevice)
                && hasReplyRoutes.compareAndSet(false, true)) {
            network.node().platform().addReplyRoutes(spec, device);
        }
    }

    /** Reverts the changes to the workload's namespace that do not disappear with the device. */
    void cleanUp() {
        routes.ifPresent(RouteMonitor::close); // Closing the network or the node does not call close().
        if ((spec.service() != null || hasReplyRoutes.get()) && !(device instanceof MemoryDevice)) {
            network.node().platform().removeReplyRoutes(spec);
        }
    }

    EndpointOptions options() {
        return options;
    }

    /**
     * Returns the packet device of an {@linkplain EndpointSpec#inMemory in-memory} endpoint. The application uses this
     * device to read and write IP packets.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public synchronized MemoryDevice packets() {
        MemoryDevice memory = memoryDevice();
        if (sockets != null && !isSocketStackInUse) {
            memory.takeBack();
            sockets.close();
            sockets = null;
        }
        return memory;
    }

    private MemoryDevice memoryDevice() {
        if (device instanceof MemoryDevice memory) {
            return memory;
        }
        throw new IllegalStateException("endpoint \"" + spec.name() + "\" uses the TUN device " + device.name()
                + ": in-process I/O requires an inMemory() or sockets() endpoint");
    }

    /**
     * Returns a factory for TCP client sockets on this endpoint. The endpoint must have been attached with
     * {@link EndpointSpec#sockets}. The sockets can resolve the network's DNS names. After this call, the socket stack
     * owns the endpoint's {@linkplain #packets packet device}.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public SocketFactory socketFactory() {
        return socketHost().socketFactory();
    }

    /**
     * Returns a factory for TCP server sockets that listen on this endpoint.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public ServerSocketFactory serverSocketFactory() {
        return socketHost().serverSocketFactory();
    }

    /**
     * Opens a UDP socket on this endpoint.
     *
     * @param port the local port, or 0 for an ephemeral port
     * @throws BindException if the port is already bound
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public OverlayDatagramSocket datagramSocket(int port) throws BindException {
        return socketHost().datagramSocket(port);
    }

    /**
     * Returns the user-space TCP/UDP stack that backs this endpoint's sockets. Use it to integrate with socket APIs
     * other than {@code java.net}.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public synchronized SocketHost socketHost() {
        if (sockets == null) {
            sockets = network.sockets().open(network, spec, options, memoryDevice(), groups);
        }
        isSocketStackInUse = true;
        return sockets;
    }

    synchronized Optional<SocketHost> startedSockets() {
        return Optional.ofNullable(sockets);
    }

    /**
     * Makes this endpoint the network's ingress endpoint on this node. An ingress endpoint may send packets with the
     * source addresses of external clients, and receives the replies that are addressed to those clients. Calling this
     * method on another endpoint of the network replaces the ingress endpoint.
     */
    public void speakForClients() {
        NodeContext node = network.node();
        node.change(() -> node.clients()
                .setIngress(
                        network.vni(),
                        new Route.Local(device, record().macOf(spec.addresses().getFirst()))));
    }

    /**
     * Returns the reason why this endpoint's address allocation was rejected, or empty if the allocation is valid. The
     * network's owner (the node that allocates its addresses) rejects an allocation if both sides of a network
     * partition allocated the same address. Most peers then cannot reach the endpoint, so it must be reattached.
     * {@link NetworkUpkeep} does this automatically.
     */
    public Optional<String> refusal() {
        String holder = options.reservation().orElse(spec.name());
        return network.node().addresses().refusal(network.spec().name(), holder);
    }

    /**
     * Finds out whether this endpoint's workload can reach a target, and if not, why. It connects to the target's
     * backends and closes the connections at once, or sends them a one-byte datagram. It also probes the paths, and asks
     * the backends' nodes about their rules and listeners. Blocks for up to five seconds.
     *
     * @param target {@code NAME:PORT[/udp]}, with the name or address of a service or an endpoint. For a published
     *     port, use {@link OverlayNode#explain}
     * @throws IllegalArgumentException if the target has another form
     * @throws IllegalStateException if the endpoint is closed
     */
    public Explanation explain(String target) throws InterruptedException {
        if (!network.endpoints().contains(this)) {
            throw new IllegalStateException("endpoint \"" + spec.name() + "\" is closed");
        }
        return new Explainer(network.node().view()).explain(NodeExplainAdapter.snapshot(network, this), target);
    }

    /** Returns the traffic counters for packets sent and received by the endpoint's workload. */
    public Traffic traffic() {
        Traffic sum = Traffic.NONE;
        for (int i = 0; i < device.queues(); i++) {
            sum = sum.plus(device.queue(i).traffic());
        }
        return sum;
    }

    /** Returns the endpoint record that this node announces through gossip. The caller must hold the node's lock. */
    EndpointRecord record() {
        return record;
    }

    /** Replaces the endpoint record that this node announces through gossip. The caller must hold the node's lock. */
    void setRecord(EndpointRecord changed) {
        record = changed;
    }

    /** Returns the health state. The caller must hold the node's lock. */
    EndpointHealth health() {
        return health;
    }

    PacketDevice device() {
        return device;
    }

    /**
     * Detaches the endpoint but reserves its addresses for the next endpoint with the same name, as
     * {@link OverlayNetwork#reserve} does.
     */
    public void suspend() throws IOException {
        try {
            close();
        } finally {
            network.reserve(spec);
        }
    }

    /**
     * Detaches the endpoint. If it has sockets, they are drained first: this method waits up to the
     * {@linkplain NodeOptions#drainTimeout drain timeout} for closed connections to deliver their pending data, and
     * then resets the remaining connections. Idempotent.
     */
    @Override
    public void close() throws IOException {
        routes.ifPresent(RouteMonitor::close);
        network.sockets().shutDown(List.of(this));
        network.detach(this);
    }
}
