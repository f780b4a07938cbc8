package io.dunlin.node.mesh;

import io.dunlin.node.PublishedPort;
import io.dunlin.node.host.HostSockets;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A published TCP port of the ingress routing mesh. A connection travels from a client to a backend as follows:
 * <ol>
 *   <li>{@link io.dunlin.node.NetworkPorts} opens the port and keeps its {@linkplain Target targets} current: the
 *       service's virtual IPs in ingress mode, or the local backends in host mode.
 *   <li>This class accepts the connection on a kernel socket. If it comes from a trusted load balancer, a
 *       {@link BalancerConnection} first reads the client's address from the PROXY protocol header.
 *   <li>{@link IngressEndpoint} opens a second connection to the next target, through the user-space TCP stack of the node's
 *       ingress endpoint. Its source is the client's own address and port, unless the port uses SNAT or that address is
 *       unusable in the overlay; then it is the ingress endpoint's address.
 *   <li>{@link TcpClient} copies bytes between the two connections with a {@link io.dunlin.tcp.sockets.SocketRelay},
 *       after an optional PROXY header for the backend. If the backend does not respond to the client's address within
 *       a second, or refuses the connection, it reconnects from the ingress endpoint's address.
 *   <li>A worker takes the stack's packets through {@link io.dunlin.node.path.OutboundPath}, where only the ingress
 *       endpoint and the egress gateway may use foreign source addresses. For a virtual IP, the
 *       {@link io.dunlin.lb.Balancer} selects a backend and rewrites the destination. The packet goes to a local
 *       device, or over VXLAN to the backend's node.
 *   <li>On that node, {@link io.dunlin.node.path.InboundPath} finds no endpoint for the source address.
 *       {@code ClientStage} accepts the packet if it is addressed to a backend, and records which VTEP the flow came
 *       from.
 *   <li>The backend replies to the client's address. {@code ClientStage} looks up the flow and routes the reply to the
 *       recorded VTEP.
 *   <li>Back on the ingress node, the balancer restores the virtual IP as the source, the packet is delivered to the
 *       ingress endpoint, and the relay writes its payload to the client.
 * </ol>
 *
 * <p>A connection from the ingress endpoint's own address is ordinary overlay traffic, and does not need
 * {@code ClientStage}. This class is confined to the {@link HostSockets} thread.
 */
final class TcpPort extends HostPort implements HostSockets.Handler {
    private static final int BACKLOG = 1024;

    /**
     * The maximum number of concurrent connections per port, each of which uses a file descriptor. Further clients wait
     * in the listen backlog. Clients may be rejected below this limit if the node's memory budget is exhausted.
     */
    private static final int MAX_CONNECTIONS = 50_000;

    /**
     * How long the port stops accepting after it has reached the connection limit, or run out of memory or file
     * descriptors.
     */
    private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

    private final Set<HostSockets.Handler> clients = new HashSet<>();
    private final RelayContext context;
    private @Nullable ServerSocketChannel listener;
    private @Nullable SelectionKey key;

    TcpPort(HostSockets sockets, IngressEndpoint ingress, PublishedPort port) {
        super(sockets, ingress, port);
        this.context = new RelayContext(sockets, ingress.overlay());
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
        var opened = ServerSocketChannel.open();
        try {
            opened.bind(bindAddress, BACKLOG);
            number(((InetSocketAddress) opened.getLocalAddress()).getPort());
            key = sockets.register(opened, SelectionKey.OP_ACCEPT, this);
            listener = opened;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    @Override
    void stopListening() throws IOException {
        ServerSocketChannel open = listener;
        listener = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void ready() {
        ServerSocketChannel open = listener;
        if (open == null) {
            return;
        }
        try {
            while (clients.size() < MAX_CONNECTIONS) {
                SocketChannel client = open.accept();
                if (client == null) {
                    return;
                }
                forward(client);
            }
        } catch (IOException e) {
            // The usual cause is running out of file descriptors.
            sockets.errors().record("cannot accept a connection on published port " + number(), e);
        }
        pauseAccepting();
    }

    private void pauseAccepting() {
        SelectionKey acceptKey = key;
        if (acceptKey != null && acceptKey.isValid()) {
            acceptKey.interestOps(0);
            sockets.schedule(ACCEPT_PAUSE, () -> {
                if (acceptKey.isValid()) {
                    acceptKey.interestOps(SelectionKey.OP_ACCEPT);
                }
            });
        }
    }

    private void forward(SocketChannel client) {
        try {
            var caller = new ClientAddresses(
                    (InetSocketAddress) client.getRemoteAddress(), (InetSocketAddress) client.getLocalAddress());
            if (port.options().trusts(IpAddress.of(caller.client().getAddress()))) {
                awaitHeader(client, caller);
            } else {
                forward(client, caller, new byte[0]);
            }
        } catch (IOException e) {
            TcpClient.reset(client);
        }
    }

    private void awaitHeader(SocketChannel client, ClientAddresses balancer) throws IOException {
        if (!context.budget().tryReserve(BalancerConnection.MEMORY)) {
            TcpClient.reset(client);
            return;
        }
        try {
            clients.add(
                    new BalancerConnection(sockets, client, balancer, this::forwardAfterHeader, this::onHeaderDone));
        } catch (IOException | RuntimeException e) {
            context.budget().release(BalancerConnection.MEMORY);
            throw e;
        }
    }

    private void onHeaderDone(HostSockets.Handler balancer) {
        clients.remove(balancer);
        context.budget().release(BalancerConnection.MEMORY);
    }

    private void forwardAfterHeader(SocketChannel client, ClientAddresses caller, byte[] earlyData) {
        try {
            forward(client, caller, earlyData);
        } catch (IOException e) {
            TcpClient.reset(client);
        }
    }

    /** Forwards a client connection, including any bytes that have already been read from it. */
    private void forward(SocketChannel client, ClientAddresses caller, byte[] earlyData) throws IOException {
        Target target = next(IpAddress.of(caller.client().getAddress()).isIpv4());
        byte[] header = ProxyHeader.of(port.options().proxy(), caller);
        byte[] prefix = Arrays.copyOf(header, header.length + earlyData.length);
        System.arraycopy(earlyData, 0, prefix, header.length, earlyData.length);
        if (target == null
                || !context.budget().admitsConnection()
                || !forward(client, caller.client(), prefix, target)) {
            TcpClient.reset(client);
        }
    }

    /** Connects to the target and starts relaying. Returns false if no local port is free. */
    private boolean forward(SocketChannel client, InetSocketAddress from, byte[] prefix, Target target)
            throws IOException {
        boolean preservesSource = !port.options().snat() && ingress.canPreserveSource(from, target);
        Optional<TcpConnection> asClient = preservesSource ? ingress.connectAs(from, target) : Optional.empty();
        Optional<TcpConnection> backend = asClient.or(() -> ingress.connect(target));
        if (backend.isEmpty()) {
            return false;
        }
        TcpClient proxied;
        try {
            proxied = new TcpClient(context, client, prefix, backend.get(), clients::remove);
        } catch (IOException | RuntimeException e) {
            TcpClient.abort(context, backend.get()); // otherwise the backend connection would leak
            throw e;
        }
        clients.add(proxied);
        if (asClient.isPresent()) {
            proxied.reconnectOnTimeout(ingress, target);
        }
        return true;
    }

    @Override
    void closeClients() {
        Set.copyOf(clients).forEach(HostSockets.Handler::end);
    }
}
