package io.dunlin.node.mesh;

import io.dunlin.node.host.HostSockets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection from a trusted load balancer, in the phase where its PROXY protocol header is being read. The connection
 * is reset if the header is malformed or the read times out. Confined to the {@link HostSockets} thread.
 */
final class BalancerConnection implements HostSockets.Handler {
    /** The maximum heap usage of one instance including its channel, in bytes. */
    static final int MEMORY = ProxyHeader.MAX_LENGTH + 1024;

    private static final Duration HEADER_TIMEOUT = Duration.ofSeconds(5);

    /** Takes over a connection once its PROXY protocol header has been read. */
    interface Forwarder {
        /**
         * Forwards the client's connection to a backend.
         *
         * @param earlyData the bytes that were read after the header
         */
        void forward(SocketChannel client, ClientAddresses caller, byte[] earlyData);
    }

    private final HostSockets sockets;
    private final SocketChannel socket;
    private final ClientAddresses balancer;
    private final Forwarder forwarder;
    private final Consumer<HostSockets.Handler> onDone;

    /**
     * The header decoder. It is cleared once the connection is forwarded or reset, because the timer may keep this
     * object reachable for a few more seconds.
     */
    private @Nullable ProxyHeader header = new ProxyHeader();

    /**
     * Starts waiting for the PROXY protocol header.
     *
     * @param balancer the addresses of the load balancer's own connection, which are used if the header identifies no
     *     client
     * @param onDone called when the connection is forwarded or reset
     */
    BalancerConnection(
            HostSockets sockets,
            SocketChannel socket,
            ClientAddresses balancer,
            Forwarder forwarder,
            Consumer<HostSockets.Handler> onDone)
            throws IOException {
        this.sockets = sockets;
        this.socket = socket;
        this.balancer = balancer;
        this.forwarder = forwarder;
        this.onDone = onDone;
        var _ = sockets.register(socket, SelectionKey.OP_READ, this);
        sockets.schedule(HEADER_TIMEOUT, this::end);
    }

    @Override
    public void ready() {
        ProxyHeader decoder = header;
        if (decoder == null) {
            return;
        }
        try {
            var data = ByteBuffer.wrap(sockets.buffer(), 0, ProxyHeader.MAX_LENGTH);
            if (socket.read(data) < 0) {
                end();
            } else if (decoder.consume(data.flip())) {
                var earlyData = new byte[data.remaining()];
                data.get(earlyData);
                finish();
                forwarder.forward(socket, decoder.caller().orElse(balancer), earlyData);
            }
        } catch (IOException e) {
            end();
        }
    }

    @Override
    public void end() {
        if (header != null) {
            finish();
            TcpClient.reset(socket);
        }
    }

    private void finish() {
        header = null;
        onDone.accept(this);
    }
}
