package io.dunlin.node.mesh;

import io.dunlin.node.host.HostSockets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The connection of a trusted load balancer until its PROXY protocol header has named the client. It is reset over a broken header or a late one. On the thread of {@link HostSockets}. */
final class BalancerConnection implements HostSockets.Owner {
    /** The most heap that one takes with its channel, in bytes. */
    static final int MEMORY = ProxyHeader.MOST + 1024;

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** Takes the connection over when its header is complete. */
    interface Next {
        /**
         * Leads the client on.
         *
         * @param begun what has been read behind the header
         */
        void lead(SocketChannel client, Caller caller, byte[] begun);
    }

    private final HostSockets sockets;
    private final SocketChannel socket;
    private final Caller balancer;
    private final Next next;
    private final Consumer<HostSockets.Owner> ended;

    /** Null when the connection is led on or reset: the timer may keep this object for some seconds more, and is not to keep the decoder. */
    private @Nullable ProxyHeader header = new ProxyHeader();

    /**
     * Begins to wait.
     *
     * @param balancer counts as the client if the header names none
     * @param ended is told when the connection is led on or reset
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
