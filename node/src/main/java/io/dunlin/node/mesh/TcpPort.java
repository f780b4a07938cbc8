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

/** Takes clients' connections, and has each led on. */
final class TcpPort extends HostPort implements HostSockets.Owner {
    private static final int BACKLOG = 1024;

    /** One port has no more at a time, as each takes a descriptor. Others wait until one ends. The node's budget may refuse clients earlier. */
    private static final int MOST_CONNECTIONS = 50_000;

    /** The port rests for so long after the system refused a connection for want of memory or descriptors. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Set<HostSockets.Owner> clients = new HashSet<>();
    private final Passage passage;
    private @Nullable ServerSocketChannel listener;
    private @Nullable SelectionKey key;

    TcpPort(HostSockets sockets, Entrance entrance, PublishedPort port) {
        super(sockets, entrance, port);
        this.passage = new Passage(sockets, entrance.overlay());
    }

    @Override
    void listen() throws IOException {
        if (listener != null) {
            return;
        }
        IpAddress address = port.address();
        var at = address == null
                ? new InetSocketAddress(number())
                : new InetSocketAddress(address.toInetAddress(), number());
        var opened = ServerSocketChannel.open();
        try {
            opened.bind(at, BACKLOG);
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
            while (clients.size() < MOST_CONNECTIONS) {
                SocketChannel client = open.accept();
                if (client == null) {
                    return;
                }
                lead(client);
            }
        } catch (IOException e) {
            sockets.errors().record("accepting at published port " + number(), e); // usually out of descriptors
        }
        rest();
    }

    private void rest() {
        SelectionKey resting = key;
        if (resting != null && resting.isValid()) {
            resting.interestOps(0);
            sockets.after(PAUSE, () -> {
                if (resting.isValid()) {
                    resting.interestOps(SelectionKey.OP_ACCEPT);
                }
            });
        }
    }

    private void lead(SocketChannel client) {
        try {
            var caller = new Caller(
                    (InetSocketAddress) client.getRemoteAddress(), (InetSocketAddress) client.getLocalAddress());
            if (port.options().trusts(IpAddress.of(caller.client().getAddress()))) {
                awaitHeader(client, caller);
            } else {
                lead(client, caller, new byte[0]);
            }
        } catch (IOException e) {
            TcpClient.refuse(client);
        }
    }

    private void awaitHeader(SocketChannel client, Caller balancer) throws IOException {
        if (!passage.budget().tryReserve(BalancerConnection.MEMORY)) {
            TcpClient.refuse(client);
            return;
        }
        try {
            clients.add(new BalancerConnection(sockets, client, balancer, this::leadBalanced, this::headerEnded));
        } catch (IOException | RuntimeException e) {
            passage.budget().release(BalancerConnection.MEMORY);
            throw e;
        }
    }

    private void headerEnded(HostSockets.Owner balancer) {
        clients.remove(balancer);
        passage.budget().release(BalancerConnection.MEMORY);
    }

    private void leadBalanced(SocketChannel client, Caller caller, byte[] begun) {
        try {
            lead(client, caller, begun);
        } catch (IOException e) {
            TcpClient.refuse(client);
        }
    }

    /** Leads a client on of whom something may have been read. */
    private void lead(SocketChannel client, Caller caller, byte[] begun) throws IOException {
        Target target = next(IpAddress.of(caller.client().getAddress()).isIpv4());
        byte[] header = ProxyHeader.of(port.options().proxy(), caller);
        byte[] first = Arrays.copyOf(header, header.length + begun.length);
        System.arraycopy(begun, 0, first, header.length, begun.length);
        if (target == null || !passage.budget().admitsConnection() || !lead(client, caller.client(), first, target)) {
            TcpClient.refuse(client);
        }
    }

    /** Returns false if nobody can dial. */
    private boolean lead(SocketChannel client, InetSocketAddress from, byte[] first, Target target) throws IOException {
        boolean isShown = !port.options().snat() && entrance.canShow(from, target);
        Optional<TcpConnection> asClient = isShown ? entrance.dialAs(from, target) : Optional.empty();
        Optional<TcpConnection> backend = asClient.or(() -> entrance.dial(target));
        if (backend.isEmpty()) {
            return false;
        }
        TcpClient led;
        try {
            led = new TcpClient(passage, client, first, backend.get(), clients::remove);
        } catch (IOException | RuntimeException e) {
            TcpClient.abort(passage, backend.get()); // nobody else would ever close it
            throw e;
        }
        clients.add(led);
        if (asClient.isPresent()) {
            led.dialAgainIfSilent(entrance, target);
        }
        return true;
    }

    @Override
    void endClients() {
        Set.copyOf(clients).forEach(HostSockets.Owner::end);
    }
}
