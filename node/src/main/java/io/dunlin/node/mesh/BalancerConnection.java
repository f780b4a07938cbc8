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
 * A connection from a trusted load balancer whose PROXY protocol header has not been read completely. The connection is
 * reset if the header is malformed or late. Confined to the {@link HostSockets} thread.
 */
final class BalancerConnection implements HostSockets.Owner {
    /** The maximum heap usage of one instance including its channel, in bytes. */
    static final int MEMORY = ProxyHeader.MOST + 1024;

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** Takes the connection over when its header is complete. */
    interface Next {
        /**
         * Forwards the client's connection to a backend.
         *
         * @param begun the bytes that were read after the header
         */
        void lead(SocketChannel client, Caller caller, byte[] begun);
    }

    private final HostSockets sockets;
    private final SocketChannel socket;
    private final Caller balancer;
    private final Next next;
    private final Consumer<HostSockets.Owner> ended;

    /**
     * The header decoder. It is cleared once the connection is forwarded or reset, because the timer may keep this
     * object reachable for a few more seconds.
     */
    private @Nullable ProxyHeader header = new ProxyHeader();

    /**
     * Starts waiting for the header.
     *
     * @param balancer the load balancer's addresses, which are used if the header identifies no client
     * @param ended called when the connection is forwarded or reset
     */
    BalancerConnection(
            HostSockets sockets, SocketChannel socket, Caller balancer, Next next, Consumer<HostSockets.Owner> ended)
            throws IOException {
        this.sockets = sockets;
        this.socket = socket;
        this.balancer = balancer;
        this.next = next;
        this.ended = ended;
        var _ = sockets.register(socket, SelectionKey.OP_READ, this);
        sockets.after(PATIENCE, this::end);
    }

    @Override
    public void ready() {
        ProxyHeader reading = header;
        if (reading == null) {
            return;
        }
        try {
            var data = ByteBuffer.wrap(sockets.buffer(), 0, ProxyHeader.MOST);
            if (socket.read(data) < 0) {
                end();
            } else if (reading.take(data.flip())) {
                var begun = new byte[data.remaining()];
                data.get(begun);
                forget();
                next.lead(socket, reading.caller().orElse(balancer), begun);
            }
        } catch (IOException e) {
            end();
        }
    }

    @Override
    public void end() {
        if (header != null) {
            forget();
            TcpClient.refuse(socket);
        }
    }

    private void forget() {
        header = null;
        ended.accept(this);
    }
}
