package io.dunlin.node;

import io.dunlin.node.records.EndpointRecord;
import io.dunlin.node.services.EndpointHealth;
import io.dunlin.node.upkeep.KeptRoutes;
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

/** An endpoint on this node. {@link #close} detaches it: its device and its routes vanish. Any thread. */
public final class Endpoint implements AutoCloseable {
    private final OverlayNetwork network;
    private final EndpointSpec spec;
    private final PacketDevice device;
    private final EndpointOptions options;
    private final EndpointHealth health;
    private final Optional<KeptRoutes> routes;

    /** What is told of it. Under the node's lock. */
    private EndpointRecord record;

    /** Started on first use, or at once for {@link EndpointSpec#sockets}. It is closed with the device. Guarded by this. */
    private @Nullable SocketHost sockets;

    /** Whether the program has asked for the sockets. Guarded by this. */
    private boolean areSocketsInUse;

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
                network.node().platform(), spec, () -> network.services().found(this));
        this.routes = spec.routes().isEmpty() || device instanceof MemoryDevice
                ? Optional.empty()
                : Optional.of(KeptRoutes.start(
                        spec.name(), () -> network.node().platform().restoreRoutes(spec)));
        if (spec.isForSockets() && device instanceof MemoryDevice memory) {
            this.sockets = network.sockets().open(network, spec, options, memory);
        }
    }

    public EndpointSpec spec() {
        return spec;
    }

    /**
     * The name that its interface has in the workload's namespace now. Who moved a {@linkplain EndpointOptions#looseDevice loose device} chose it.
     *
     * @throws IOException if the interface is gone
     */
    public String interfaceName() throws IOException {
        return network.node().platform().interfaceName(device);
    }

    EndpointOptions options() {
        return options;
    }

    /**
     * The packets of an endpoint that was attached {@link EndpointSpec#inMemory in memory}.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public synchronized MemoryDevice packets() {
        MemoryDevice memory = memoryDevice();
        if (sockets != null && !areSocketsInUse) {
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
                + ": only an endpoint that is inMemory() is read and written by the program");
    }

    /**
     * Makes sockets that dial from this endpoint, which was attached with {@link EndpointSpec#sockets}. They know the names of its network. From here on the sockets have the
     * endpoint's {@link #packets}.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public SocketFactory socketFactory() {
        return socketHost().socketFactory();
    }

    /**
     * Makes sockets that listen at this endpoint.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public ServerSocketFactory serverSocketFactory() {
        return socketHost().serverSocketFactory();
    }

    /**
     * Opens a UDP port at this endpoint.
     *
     * @param port 0: any that is free
     * @throws BindException it is open already
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public OverlayDatagramSocket datagramSocket(int port) throws BindException {
        return socketHost().datagramSocket(port);
    }

    /**
     * What its sockets stand on: for other faces than Java's.
     *
     * @throws IllegalStateException if the endpoint has a TUN device
     */
    public synchronized SocketHost socketHost() {
        if (sockets == null) {
            sockets = network.sockets().open(network, spec, options, memoryDevice());
        }
        areSocketsInUse = true;
        return sockets;
    }

    synchronized Optional<SocketHost> startedSockets() {
        return Optional.ofNullable(sockets);
    }

    /**
     * Has this endpoint speak for clients from outside the overlay: it may send from their addresses, and what this node gets for them in the network comes to it. A later endpoint of the
     * network takes its place.
     */
    public void speakForClients() {
        NodeContext node = network.node();
        node.change(() -> node.clients()
                .enterBy(
                        network.vni(),
                        new Route.Local(
                                device,
                                MacAddress.ofEndpoint(
                                        spec.addresses().getFirst().low()))));
    }

    /**
     * Why the network's owner does not grant it the addresses that it got from the pools: another part of the cluster granted them too, before the two met. It is
     * reached by few, and has to be attached anew, as {@link NetworkUpkeep} does by itself. Empty: they are its own.
     */
    public Optional<String> refusal() {
        String holder = options.reservation().orElse(spec.name());
        return network.node().addresses().refusal(network.spec().name(), holder);
    }

    /** What its workload has sent and received. */
    public Traffic traffic() {
        Traffic sum = Traffic.NONE;
        for (int i = 0; i < device.queues(); i++) {
            sum = sum.plus(device.queue(i).traffic());
        }
        return sum;
    }

    /** What is told of it. Under the node's lock. */
    EndpointRecord record() {
        return record;
    }

    /** Something else is told of it. Under the node's lock. */
    void become(EndpointRecord changed) {
        record = changed;
    }

    /** Under the node's lock. */
    EndpointHealth health() {
        return health;
    }

    PacketDevice device() {
        return device;
    }

    /** Detaches it, and keeps its addresses for the next of its name: {@link OverlayNetwork#reserve}. */
    public void suspend() throws IOException {
        try {
            close();
        } finally {
            network.reserve(spec);
        }
    }

    /**
     * Detaches it. Idempotent. If it has sockets, this first waits up to the {@linkplain NodeOptions#drainTimeout drain timeout} until the data of closed connections has arrived,
     * and then resets the remaining connections.
     */
    @Override
    public void close() throws IOException {
        routes.ifPresent(KeptRoutes::close);
        network.sockets().shutDown(List.of(this));
        network.detach(this);
    }
}
