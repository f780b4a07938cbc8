package io.dunlin.netty;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * A non-blocking view of a TCP connection for an event loop. Each call holds the socket stack's lock only while copying
 * data, and never waits for the peer. The state cached by {@link #refresh} can be read without the lock.
 */
final class LockedConnection implements WritableByteChannel {
    private final SocketStack host;
    private final TcpConnection tcp;
    private final InetSocketAddress remote;

    // Cached connection state. The event loop writes these fields while holding the socket stack's lock, and may read
    // them without it. Other threads must hold the lock.

    private boolean isConnected;
    private boolean hasInput;
    private boolean isWritable;
    private @Nullable TcpFailure failure;

    private LockedConnection(SocketStack host, TcpConnection tcp, InetSocketAddress remote) {
        this.host = host;
        this.tcp = tcp;
        this.remote = remote;
    }

    /** Wraps an accepted connection. */
    static LockedConnection of(SocketStack host, TcpConnection accepted) {
        var remote = new InetSocketAddress(accepted.remoteAddress().toInetAddress(), accepted.remotePort());
        return new LockedConnection(host, accepted, remote);
    }

    /**
     * Initiates a TCP connection without waiting for the handshake.
     *
     * @param local the local address to bind, or null for any address and port
     * @param listener the state change callback; see {@link #setChangeListener}
     */
    static LockedConnection connect(
            SocketStack host, InetSocketAddress remote, @Nullable InetSocketAddress local, Runnable listener)
            throws IOException {
        TcpConnection begun = host.tcpSockets().connect(remote, local, listener);
        var connection = new LockedConnection(host, begun, remote);
        connection.setChangeListener(listener);
        return connection;
    }

    InetSocketAddress local() {
        return new InetSocketAddress(tcp.localAddress().toInetAddress(), tcp.localPort());
    }

    /** Returns the remote address, including the host name used to connect. */
    InetSocketAddress remote() {
        return remote;
    }

    /**
     * Sets the state change callback, which signals that the event loop should call {@link #refresh}. The callback is
     * invoked with the socket stack's lock held.
     */
    void setChangeListener(Runnable listener) {
        runLocked(() -> tcp.onChange(() -> {
            if (hasStateChanged()) {
                listener.run();
            }
        }));
    }

    /**
     * Returns whether the connection's state differs from the cached state. This check prevents pure ACKs from waking
     * the event loop.
     */
    private boolean hasStateChanged() {
        return !isConnected || !hasInput && isTcpReadable() || !isWritable && isTcpWritable() || host.isClosed();
    }

    private boolean isTcpReadable() {
        return tcp.available() > 0 || tcp.isEnded() || tcp.failure() != null;
    }

    private boolean isTcpWritable() {
        return tcp.isWritable() || tcp.failure() != null;
    }

    void setOptions(boolean noDelay, boolean keepAlive) {
        runLocked(() -> {
            tcp.immediate(noDelay);
            tcp.keepAlive(keepAlive);
        });
    }

    private void runLocked(Runnable action) {
        var _ = host.withTcp(_ -> {
            action.run();
            return true;
        });
    }

    // ------------------------------------------------------------------ state

    /**
     * Refreshes the cached connection state. Notifications are edge-triggered, so the caller must handle all pending
     * conditions after each refresh.
     */
    void refresh() {
        runLocked(() -> {
            isConnected = tcp.isConnected();
            hasInput = isTcpReadable();
            isWritable = isTcpWritable();
            failure = tcp.failure();
        });
    }

    boolean isConnected() {
        return isConnected;
    }

    /**
     * Returns whether the connection is readable, meaning that {@link #read} would return data, signal end of stream or
     * throw.
     */
    boolean hasInput() {
        return hasInput;
    }

    /**
     * Returns whether the connection is writable. This is true if the send buffer has enough free space to resume
     * writing, or if {@link #write} would throw because the connection has failed.
     */
    boolean isWritable() {
        return isWritable;
    }

    /** Throws if the connection attempt has failed. */
    void requireNoConnectFailure() throws IOException {
        if (failure != null) {
            throw host.tcpSockets().exceptionFor(failure, tcp);
        }
    }

    private void requireNoFailure() throws IOException {
        if (failure != null) {
            throw failure.toException();
        }
    }

    // ------------------------------------------------------------------ data

    /**
     * Reads received data into a heap buffer, up to the buffer's writable capacity.
     *
     * @return the number of bytes read, 0 if none are available, or -1 at end of stream
     */
    int read(ByteBuf into) throws IOException {
        int transferred = host.withTcp(_ -> {
            int bytes = tcp.read(into.array(), into.arrayOffset() + into.writerIndex(), into.writableBytes());
            hasInput = isTcpReadable();
            failure = tcp.failure();
            return bytes;
        });
        if (transferred == 0) {
            requireNoFailure();
        }
        into.writerIndex(into.writerIndex() + Math.max(0, transferred));
        return transferred;
    }

    /** Writes as many bytes as fit in the send buffer. */
    @Override
    public int write(ByteBuffer from) throws IOException {
        return (int) write(new ByteBuffer[] {from}, 1);
    }

    /**
     * Performs a gathering write. Copies as many bytes as fit into the send buffer, and then transmits them together.
     */
    long write(ByteBuffer[] from, int count) throws IOException {
        long transferred = host.withTcp(_ -> {
            long bytes = 0;
            for (int i = 0; i < count && (i == 0 || !from[i - 1].hasRemaining()); i++) {
                bytes += tcp.add(from[i]);
            }
            tcp.transmit();
            isWritable = isTcpWritable();
            failure = tcp.failure();
            return bytes;
        });
        requireNoFailure();
        return transferred;
    }

    // ------------------------------------------------------------------ shutdown

    /** Shuts down the output side of the connection. */
    void shutdownOutput() {
        runLocked(tcp::end);
    }

    @Override
    public boolean isOpen() {
        return !host.isClosed();
    }

    @Override
    public void close() {
        close(-1);
    }

    /** Closes the connection with the given SO_LINGER value. Blocks if the value is positive. */
    void close(int lingerSeconds) {
        host.tcpSockets().close(tcp, lingerSeconds);
    }
}
