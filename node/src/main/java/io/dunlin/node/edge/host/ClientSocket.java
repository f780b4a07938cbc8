package io.dunlin.node.edge.host;

import io.dunlin.tcp.sockets.internal.RelayedSocket;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * A non-blocking TCP connection that a {@link ListeningSocket} has accepted. It has TCP_NODELAY, because the original
 * sender of relayed data has already decided when to flush, and SO_KEEPALIVE. Confined to the thread of its
 * {@link EventLoop}, except for {@linkplain EventLoop#prefersInlineWrites inline writes}.
 */
public interface ClientSocket {
    InetSocketAddress remoteAddress() throws IOException;

    InetSocketAddress localAddress() throws IOException;

    /** Returns the connection's byte stream. Closing it resets the connection, unless its output is shut down. */
    RelayedSocket stream();

    /**
     * Sets the handler, and the operations for which it is called.
     *
     * @param operations a set of {@link java.nio.channels.SelectionKey} constants
     */
    void watch(int operations, EventLoop.Handler handler) throws IOException;

    /** Closes the connection with a RST. Does nothing if it is already closed. */
    void reset();
}
