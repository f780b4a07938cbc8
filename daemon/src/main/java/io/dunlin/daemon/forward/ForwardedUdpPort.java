package io.dunlin.daemon.forward;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.Endpoint;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** Forwards datagrams from a host UDP port to a workload, and relays the replies back to each client. */
public final class ForwardedUdpPort implements Forwarding {
    private static final int MAX_CLIENTS = 1000;
    private static final int MAX_DATAGRAM_BYTES = 65_535;

    /** The heap usage of one client, in bytes: its overlay socket, plus the objects of its thread. */
    private static final int CLIENT_MEMORY = 4096;

    /**
     * The idle timeout: a client's mapping expires after this long without a reply. The value matches Linux NAT
     * (nf_conntrack_udp_timeout_stream).
     */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    private final Supervisor supervisor;
    private final DatagramChannel channel;
    private final InetSocketAddress target;
    private final Endpoint endpoint;
    private final BufferBudget budget;
    private final Consumer<String> errors;
    private final Map<SocketAddress, OverlayDatagramSocket> clients = new ConcurrentHashMap<>();

    /** Confined to the thread that relays the requests. */
    private final ByteBuffer buffer = ByteBuffer.allocate(MAX_DATAGRAM_BYTES);

    /**
     * Starts receiving datagrams.
     *
     * @param address the host address to bind; port 0 selects a free port
     * @param endpoint the overlay endpoint that sends the datagrams to the target
     * @param errors receives a message for each datagram that cannot be forwarded; may be called from any thread
     */
    public ForwardedUdpPort(
            Supervisor supervisor, HostPort address, HostPort target, Endpoint endpoint, Consumer<String> errors)
            throws IOException {
        this.target = InetSocketAddress.createUnresolved(target.host(), target.port());
        this.supervisor = supervisor;
        this.endpoint = endpoint;
        this.budget = SocketStack.of(endpoint.socketHost()).budget();
        this.errors = errors;
        this.channel = DatagramChannel.open();
        try {
            var _ = channel.bind(ForwardListener.resolve(address));
            supervisor
                    .loop("forward-udp-requests", Loop.OnFailure.RESTART, this::relayRequest)
                    .start();
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public String listenAddress() throws IOException {
        return HostPort.text((InetSocketAddress) channel.getLocalAddress());
    }

    private boolean relayRequest() {
        try {
            SocketAddress client = channel.receive(buffer.clear());
            OverlayDatagramSocket socket = clients.get(client);
            if (socket == null) {
                socket = addClient(client);
            }
            socket.send(Arrays.copyOf(buffer.array(), buffer.position()));
        } catch (IOException e) {
            if (channel.isOpen()) {
                errors.accept(target.getHostString() + ":" + target.getPort() + ": " + OneLine.of(e));
            }
        }
        return channel.isOpen();
    }

    /** Opens an overlay socket for a new client, so that replies can be mapped back to it. */
    private OverlayDatagramSocket addClient(SocketAddress client) throws IOException {
        if (clients.size() >= MAX_CLIENTS) {
            throw new IOException("more than " + MAX_CLIENTS + " concurrent clients: rejected a new client");
        }
        OverlayDatagramSocket socket = endpoint.datagramSocket(0);
        try {
            socket.connect(target);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        if (!budget.tryReserveFlow(CLIENT_MEMORY)) {
            socket.close();
            throw new IOException("the node's connection memory is exhausted: rejected a new client");
        }
        boolean isServed = false;
        try {
            clients.put(client, socket);
            supervisor.spawn("forward-udp-responses", () -> relayReplies(client, socket));
            isServed = true;
        } catch (RejectedExecutionException e) {
            throw new IOException("cannot start a thread: rejected a new client", e);
        } finally {
            if (!isServed) {
                clients.remove(client);
                budget.release(CLIENT_MEMORY);
                socket.close();
            }
        }
        return socket;
    }

    private void relayReplies(SocketAddress client, OverlayDatagramSocket socket) {
        try (socket) {
            while (true) {
                var _ = channel.send(socket.receive(IDLE_TIMEOUT).data(), client);
            }
        } catch (SocketTimeoutException e) {
            // the client is idle, so its mapping expires
        } catch (IOException e) {
            if (channel.isOpen()) {
                errors.accept(target.getHostString() + ":" + target.getPort() + ": " + OneLine.of(e));
            }
        } finally {
            clients.remove(client, socket);
            budget.release(CLIENT_MEMORY);
        }
    }

    /** Stops receiving datagrams and closes the sockets of all clients. */
    @Override
    public void close() throws IOException {
        channel.close();
        clients.values().forEach(OverlayDatagramSocket::close);
    }
}
