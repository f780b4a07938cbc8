package io.dunlin.node.edge.mesh;

import io.dunlin.node.edge.host.ClientSocket;
import io.dunlin.node.edge.host.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection from a trusted load balancer, in the phase where its PROXY protocol header is being read. The connection
 * is reset if the header is malformed or the read times out. Confined to the thread of its {@link EventLoop}.
 */
final class BalancerConnection implements EventLoop.Handler {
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
        void forward(ClientSocket client, ClientAddresses caller, byte[] earlyData);
    }

    private final EventLoop loop;
    private final ClientSocket socket;
    private final ClientAddresses balancer;
    private final Forwarder forwarder;
    private final Consumer<EventLoop.Handler> onDone;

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
            EventLoop loop,
            ClientSocket socket,
            ClientAddresses balancer,
            Forwarder forwarder,
            Consumer<EventLoop.Handler> onDone)
            throws IOException {
        this.loop = loop;
        this.socket = socket;
        this.balancer = balancer;
        this.forwarder = forwarder;
        this.onDone = onDone;
        socket.watch(SelectionKey.OP_READ, this);
        loop.schedule(HEADER_TIMEOUT, this::expire);
    }

    /** Reads once more before it gives up, because the header may have arrived while this process was paused. */
    private void expire() {
        ready();
        end();
    }

    @Override
    public void ready() {
        ProxyHeader decoder = header;
        if (decoder == null) {
            return;
        }
        try {
            ByteBuffer data = loop.buffer().limit(ProxyHeader.MAX_LENGTH);
            if (socket.stream().read(data) < 0) {
                end();
            } else if (decoder.consume(data.flip())) {
                var earlyData = new byte[data.remaining()];
                data.get(earlyData);
                stopWaiting();
                forwarder.forward(socket, decoder.caller().orElse(balancer), earlyData);
            }
        } catch (IOException e) {
            end();
        }
    }

    @Override
    public void end() {
        if (header != null) {
            stopWaiting();
            socket.reset();
        }
    }

    private void stopWaiting() {
        header = null;
        onDone.accept(this);
    }
}
