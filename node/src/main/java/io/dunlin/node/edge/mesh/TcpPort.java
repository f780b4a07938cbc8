package io.dunlin.node.edge.mesh;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.edge.host.ClientSocket;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.ListeningSocket;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.sockets.internal.PendingStreams;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A published TCP port of the ingress routing mesh. A connection travels from a client to a backend as follows:
 * <ol>
 *   <li>{@link io.dunlin.node.NetworkPorts} opens the port and keeps its {@linkplain Target targets} current: the
 *       service's virtual IPs in ingress mode, or the local backends in host mode.
 *   <li>This class accepts the connection on a kernel socket. If it comes from a trusted load balancer, a
 *       {@link BalancerConnection} first reads the client's address from the PROXY protocol header.
 *   <li>{@link IngressEndpoint} opens a second connection to the next target, through the user-space TCP stack of the
 *       node's ingress endpoint. Its source is the client's own address and port, unless the port uses SNAT or that
 *       address is unusable in the overlay; then it is the ingress endpoint's address. If the client's previous
 *       connection from that port is still closing, the new one waits as a {@link WaitingClient}.
 *   <li>{@link TcpClient} copies bytes between the two connections with a {@link io.dunlin.tcp.sockets.internal.SocketRelay},
 *       after an optional PROXY header for the backend. If the backend is silent, and {@code ReplyPaths} finds that
 *       it cannot answer the client's address, it reconnects from the ingress endpoint's address.
 *   <li>A worker takes the stack's packets through {@link io.dunlin.node.packet.path.OutboundPath}, where only the
 *       ingress endpoint and the egress gateway may use foreign source addresses. For a virtual IP, the
 *       {@link io.dunlin.lb.Balancer} selects a backend and rewrites the destination. The packet goes to a local
 *       device, or over VXLAN to the backend's node.
 *   <li>On that node, {@link io.dunlin.node.packet.path.InboundPath} finds no endpoint for the source address. {@code
 *       ClientStage} accepts the packet if it is addressed to a backend, and records which VTEP the flow came from.
 *   <li>The backend replies to the client's address. {@code ClientStage} looks up the flow and routes the reply to the
 *       recorded VTEP.
 *   <li>Back on the ingress node, the balancer restores the virtual IP as the source, the packet is delivered to the
 *       ingress endpoint, and the relay writes its payload to the client.
 * </ol>
 *
 * <p>A connection from the ingress endpoint's own address is ordinary overlay traffic, and does not need {@code
 * ClientStage}. This class is confined to the thread of its {@link EventLoop}, which on Linux is the worker of step 5,
 * so no method may block.
 */
final class TcpPort extends HostPort implements EventLoop.Handler {
    private static final int BACKLOG = 1024;

    /**
     * How long the port stops accepting after it has reached the connection limit, or run out of memory or file
     * descriptors.
     */
    private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

    /** The maximum number of connections to accept or to reset before yielding to the loop's other work. */
    private static final int CONNECTIONS_PER_TURN = 64;

    /**
     * The first and the last pause of a {@link WaitingClient}. The pause doubles, so the client waits half a second in
     * total before it is forwarded from another port of its address.
     */
    private static final Duration FIRST_REUSE_PAUSE = Duration.ofMillis(1);

    private static final Duration LAST_REUSE_PAUSE = Duration.ofMillis(256);

    private final Set<EventLoop.Handler> clients = new LinkedHashSet<>();

    /** The clients that still get the rest of a response after the port has closed. */
    private final Set<EventLoop.Handler> finishing = new HashSet<>();

    private final RelayContext context;
    private @Nullable ListeningSocket listener;

    TcpPort(EventLoop loop, IngressEndpoint ingress, PublishedPort port) {
        super(loop, ingress, port);
        this.context = new RelayContext(loop, lane, ingress.overlay());
    }

    @Override
    void listen() throws IOException {
        if (listener != null) {
            return;
        }
        IpAddress address = port.address();
        var bindAddress = address == null
                ? new InetSocketAddress(number())
                : new InetSocketAddress(address.toInetAddress(), number());
        listener = loop.listen(bindAddress, BACKLOG, lane, this);
        number(listener.port());
    }

    @Override
    void stopListening() throws IOException {
        ListeningSocket open = listener;
        listener = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void ready() {
        ListeningSocket open = listener;
        if (open == null) {
            return;
        }
        try {
            for (int accepted = 0; admitsClient(); accepted++) {
                ClientSocket client = accepted < CONNECTIONS_PER_TURN ? open.accept() : null;
                if (client == null) {
                    return;
                }
                forward(client);
            }
        } catch (IOException e) {
            // The usual cause is running out of file descriptors.
            loop.errors().record("cannot accept a connection on published port " + number(), e);
        }
        // The timer comes first, because the pause would never end if there were no memory for it.
        loop.schedule(ACCEPT_PAUSE, () -> setAccepting(open, true));
        setAccepting(open, false);
    }

    /** Returns whether another client may be accepted, and otherwise records the refusal. */
    private boolean admitsClient() {
        if (clients.size() >= ingress.limits().maxConnections) {
            ingress.limits().connections.refusedAt(place());
            return false;
        }
        return ingress.limits().shares.admitsSocket();
    }

    private void add(EventLoop.Handler client) {
        clients.add(client);
        ingress.limits().shares.descriptors().take(1);
    }

    private boolean remove(EventLoop.Handler client) {
        boolean wasKnown = clients.remove(client) || finishing.remove(client);
        if (wasKnown) {
            ingress.limits().shares.descriptors().release(1);
        }
        return wasKnown;
    }

    private void setAccepting(ListeningSocket socket, boolean isAccepting) {
        try {
            if (socket.equals(listener)) {
                socket.setAccepting(isAccepting);
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    private void forward(ClientSocket client) {
        try {
            var caller = new ClientAddresses(client.remoteAddress(), client.localAddress());
            if (port.options().trusts(IpAddress.of(caller.client().getAddress()))) {
                awaitHeader(client, caller);
            } else {
                forward(client, caller, new byte[0]);
            }
        } catch (IOException e) {
            client.reset();
        }
    }

    private void awaitHeader(ClientSocket client, ClientAddresses balancer) throws IOException {
        if (!context.budget().tryReserve(BalancerConnection.MEMORY)) {
            client.reset();
            return;
        }
        try {
            add(new BalancerConnection(loop, client, balancer, this::forwardAfterHeader, this::onHeaderDone));
        } catch (IOException | RuntimeException e) {
            context.budget().release(BalancerConnection.MEMORY);
            throw e;
        }
    }

    private void onHeaderDone(EventLoop.Handler balancer) {
        remove(balancer);
        context.budget().release(BalancerConnection.MEMORY);
    }

    private void forwardAfterHeader(ClientSocket client, ClientAddresses caller, byte[] earlyData) {
        try {
            forward(client, caller, earlyData);
        } catch (IOException e) {
            client.reset();
        }
    }

    /** Forwards a client connection, including any bytes that have already been read from it. */
    private void forward(ClientSocket client, ClientAddresses caller, byte[] earlyData) throws IOException {
        Target target = next(IpAddress.of(caller.client().getAddress()).isIpv4());
        byte[] header = ProxyHeader.of(port.options().proxy(), caller);
        byte[] prefix = Arrays.copyOf(header, header.length + earlyData.length);
        System.arraycopy(earlyData, 0, prefix, header.length, earlyData.length);
        if (target == null) {
            client.reset();
        } else {
            connect(new Request(client, caller.client(), prefix, target), FIRST_REUSE_PAUSE);
        }
    }

    /** A client, and the bytes that the target gets before the client's further data. */
    @SuppressWarnings("ArrayRecordComponent") // Requests are never compared.
    private record Request(ClientSocket client, InetSocketAddress from, byte[] prefix, Target target) {}

    /**
     * Connects to the target and starts relaying, or resets the client if there is no memory or no local port is free.
     *
     * @param pause how long to wait if the client's address and port are still in use
     */
    private void connect(Request request, Duration pause) throws IOException {
        if (!context.budget().admitsConnection()) {
            request.client().reset();
            return;
        }
        if (!port.options().snat() && ingress.canPreserveSource(request.from(), request.target())) {
            Optional<TcpConnection> asClient = ingress.connectAs(request.from(), request.target());
            if (asClient.isEmpty() && pause.compareTo(LAST_REUSE_PAUSE) <= 0) {
                connectLater(request, pause);
                return;
            }
            IpAddress source = IpAddress.of(request.from().getAddress());
            asClient = asClient.or(() -> ingress.connectFromFreePort(source, request.target()));
            if (asClient.isPresent()) {
                relay(request, asClient.get()).followHandshake(ingress, source, request.target());
            } else {
                resetForLackOfPorts(request);
            }
            return;
        }
        Optional<TcpConnection> backend = ingress.connect(request.target());
        if (backend.isPresent()) {
            relay(request, backend.get());
        } else {
            resetForLackOfPorts(request);
        }
    }

    private void resetForLackOfPorts(Request request) {
        ingress.limits().sourcePorts.refusedAt(place());
        request.client().reset();
    }

    private void connectLater(Request request, Duration pause) throws IOException {
        int memory = WaitingClient.MEMORY + request.prefix().length;
        var waiting = new WaitingClient(request.client(), this::remove);
        request.client().watch(0, waiting);
        if (!context.budget().tryReserve(memory)) {
            request.client().reset();
            return;
        }
        add(waiting);
        loop.schedule(pause, () -> {
            context.budget().release(memory); // This timer holds the request even if the client has been closed.
            try {
                if (remove(waiting)) {
                    connect(request, pause.multipliedBy(2));
                }
            } catch (IOException e) {
                request.client().reset();
            }
        });
    }

    private TcpClient relay(Request request, TcpConnection backend) throws IOException {
        TcpClient proxied;
        try {
            proxied = new TcpClient(context, request.client(), request.prefix(), backend, this::remove);
        } catch (IOException | RuntimeException e) {
            TcpClient.abort(context, backend); // otherwise the backend connection would leak
            throw e;
        }
        add(proxied);
        return proxied;
    }

    @Override
    boolean hasConnections() {
        return !clients.isEmpty();
    }

    List<EventLoop.Handler> clients() {
        return List.copyOf(clients);
    }

    /** Returns the responses that their backends have closed, but whose end has yet to arrive. Call this outside the event loop. */
    PendingStreams queuedResponses() throws IOException {
        SocketStack overlay = context.overlay();
        List<TcpConnection> closed = overlay.closedByPeers(loop.call(() -> clients.stream()
                .flatMap(each -> each instanceof TcpClient client ? Stream.of(client.backend()) : Stream.empty())
                .toList()));
        return () -> overlay.withTcp(_ -> (int) closed.stream()
                .filter(each -> each.isConnected() && !each.isEnded())
                .count());
    }

    @Override
    void closeClients() {
        for (EventLoop.Handler client :
                clients.stream().limit(CONNECTIONS_PER_TURN).toList()) {
            finishing.add(client);
            clients.remove(client);
            client.finish();
        }
        if (!clients.isEmpty()) {
            loop.execute(this::closeClients);
        }
    }
}
