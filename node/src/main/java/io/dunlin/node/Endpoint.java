package io.dunlin.node;

import io.dunlin.node.records.EndpointRecord;
import io.dunlin.node.services.EndpointHealth;
import io.dunlin.node.upkeep.RouteMonitor;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.wire.MacAddress;
import java.io.IOException;
import java.net.BindException;
import java.util.List;
import java.util.Optional;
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

    /** The endpoint record that this node announces through gossip. Guarded by the node's lock. */
    private EndpointRecord record;

    /**
     * The user-space socket stack, started on first use or, for {@link EndpointSpec#sockets}, immediately. It is closed
     * with the device. Guarded by this.
     */
    private @Nullable SocketHost sockets;

    /** Whether the application has requested the socket stack. Guarded by this. */
    private boolean isSocketStackInUse;

    Endpoint(
            OverlayNetwork network,
            EndpointSpec spec,
            EndpointOptions options,
            PacketDevice device,
            EndpointRecord record) {
        this.options = options;
        this.record = record;
        this.network = network;
        this.spec = spec;
        this.device = device;
        this.health = new EndpointHealth(
                network.node().platform(), spec, () -> network.services().onHealthChanged(this));
        this.routes = spec.routes().isEmpty() || device instanceof MemoryDevice
                ? Optional.empty()
                : Optional.of(RouteMonitor.start(
                        spec.name(), () -> network.node().platform().restoreRoutes(spec)));
        if (spec.isForSockets() && device instanceof MemoryDevice memory) {
            this.sockets = network.sockets().open(network, spec, options, memory);
        }
    }

    /** Returns the specification, including the allocated addresses. */
    public EndpointSpec spec() {
        return spec;
    }

    /**
     * Returns the current name of the interface in the workload's network namespace. If
     * {@linkplain EndpointOptions#looseDevice another program configures the device}, this is the name that program
     * chose.
     *
     * @throws IOException if the interface does not exist
     */
    public String interfaceName() throws IOException {
        return network.node().platform().interfaceName(device);
    }

    EndpointOptions options() {
        return options;
    }

    /**
     * Returns the device through which the application reads and writes the packets of an
     * {@linkplain EndpointSpec#inMemory in-memory} endpoint.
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
        throw new IllegalStateException("endpoint \"" + spec.name() + "\" has the device " + device.name()
                + ": only an inMemory() or sockets() endpoint can be read and written by the program");
    }

    /**
     * Returns a factory for TCP sockets that connect from this endpoint, which must have been attached with
     * {@link EndpointSpec#sockets}. The sockets resolve the network's DNS names. After this call, the socket stack owns
     * the endpoint's {@link #packets}.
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
     * Returns the user-space TCP/UDP stack behind this endpoint's sockets, for adapters to socket APIs other than
     * {@code java.net}.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public synchronized SocketHost socketHost() {
        if (sockets == null) {
            sockets = network.sockets().open(network, spec, options, memoryDevice());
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
                        new Route.Local(
                                device,
                                MacAddress.ofEndpoint(
                                        spec.addresses().getFirst().low()))));
    }

    /**
     * Returns the reason why the network's owner (the node that allocates its addresses) has rejected this endpoint's
     * addresses, or empty if the allocation is valid. A rejection means that both sides of a network partition
     * allocated the same address. Most peers then cannot reach the endpoint, and it must be reattached, which
     * {@link NetworkUpkeep} does automatically.
     */
    public Optional<String> refusal() {
        String holder = options.reservation().orElse(spec.name());
        return network.node().addresses().refusal(network.spec().name(), holder);
    }

    /** Returns the traffic that the endpoint's workload has sent and received. */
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
     * Detaches the endpoint. If it has sockets, this method first waits up to the {@linkplain NodeOptions#drainTimeout
     * drain timeout} for the data of closed connections to be delivered, and then resets the remaining connections.
     * Idempotent.
     */
    @Override
    public void close() throws IOException {
        routes.ifPresent(RouteMonitor::close);
        network.sockets().shutDown(List.of(this));
        network.detach(this);
    }
}
