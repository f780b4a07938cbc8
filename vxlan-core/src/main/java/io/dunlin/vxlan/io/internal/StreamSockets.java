package io.dunlin.vxlan.io.internal;

import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import org.jspecify.annotations.Nullable;

/**
 * Non-blocking kernel TCP sockets that a data-path worker polls as a single source. All have TCP_NODELAY and SO_KEEPALIVE.
 *
 * <p>A socket is identified by a number, which is reused. The caller owns the socket, and must close it exactly once. No method
 * blocks, and reading, writing and polling do not allocate. Not thread-safe.
 */
public interface StreamSockets extends Pollable, AutoCloseable {
    /**
     * A connection that a listening socket has accepted.
     *
     * @param socket its number
     * @param peer the client's address and port
     */
    record Accepted(int socket, InetSocketAddress peer) {}

    /**
     * Opens a listening socket.
     *
     * @throws BindException if the address cannot be bound
     */
    int listen(InetSocketAddress address, int backlog) throws IOException;

    /** Starts to connect from a local address. The socket becomes writable when the attempt ends, and a write then reports its failure. */
    int connect(IpAddress from, InetSocketAddress to) throws IOException;

    /** Accepts a connection, or returns null if none is waiting. */
    @Nullable
    Accepted accept(int listener) throws IOException;

    /** Returns the address and port to which a socket is bound. */
    InetSocketAddress localAddress(int socket) throws IOException;

    /** Reads at most {@code bytes} bytes into the start of an array. Returns their number, or -1 at the end of the stream. */
    int read(int socket, byte[] into, int bytes) throws IOException;

    /** Reads at most {@code bytes} bytes into off-heap memory. Returns their number, or -1 at the end of the stream. */
    int read(int socket, Memory into, int at, int bytes) throws IOException;

    /** Writes at most {@code bytes} bytes from the start of an array, and returns how many the socket has accepted. */
    int write(int socket, byte[] from, int bytes) throws IOException;

    /** Writes at most {@code bytes} bytes from off-heap memory, and returns how many the socket has accepted. */
    int write(int socket, Memory from, int at, int bytes) throws IOException;

    /** Returns the shortest recent round trip of a connection in microseconds, or a lower bound, which may be 0. */
    int minRoundTripMicros(int socket);

    /** Returns the number of segments that a connection has retransmitted, or 0 if that is unknown. */
    int retransmissions(int socket);

    /**
     * Changes the operations for which {@link #poll} reports a socket. Both sets consist of {@link SelectionKey}
     * constants. A socket with an empty set is not reported, even if it has failed.
     *
     * @param before the previous set, which is empty for a new socket
     */
    void watch(int socket, int before, int after) throws IOException;

    /** Finds the sockets that are ready, without waiting, and returns their number. */
    int poll() throws IOException;

    /** Returns the {@code index}-th socket that the last {@link #poll} found. It may have been closed since then. */
    int ready(int index);

    /** Closes a socket, unless it is {@link #NO_DESCRIPTOR}. The kernel still delivers its buffered data. */
    void close(int socket);

    /** Releases everything but the sockets. Idempotent. */
    @Override
    void close();
}
