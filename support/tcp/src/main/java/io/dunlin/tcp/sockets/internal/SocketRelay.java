package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.KernelSendBuffer;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Relays bytes in both directions between a non-blocking kernel socket and a TCP connection on an overlay network. Each
 * side is read only as fast as the other side accepts data, and a half-close and the overlay peer's keep-alive are propagated. Not thread-safe.
 *
 * <p>Once the connection is established, the relay buffers no data itself. Data that the kernel socket does not accept
 * stays in the connection's receive buffer, where it counts toward the node's memory budget and can be reclaimed.
 *
 * <p>A stream is complete once its FIN has arrived. The relay delivers a complete stream to the kernel socket even if the
 * overlay connection is reset afterwards.
 */
public final class SocketRelay {
    /** The maximum number of buffers that a relay transfers in each direction before yielding to other relays. */
    private static final int MAX_ROUNDS = 8;

    /**
     * The keep-alive idle time for relayed connections. Probes are needed because the peer's RST may have been dropped
     * by a full queue.
     */
    public static final Duration SILENCE = Duration.ofMinutes(1);

    /** The maximum number of bytes read from the kernel socket before the overlay connection is established. */
    private static final int MAX_EARLY_BYTES = 1 << 14;

    /**
     * The estimated heap memory per relayed connection, in bytes. It covers the relay, its owner object, the socket
     * channel and the selection key.
     */
    private static final int OBJECT_OVERHEAD = 1100;

    private static final int MIN_WRITE_LIMIT = 1 << 14;
    private static final int MAX_WRITE_LIMIT = 1 << 20;

    private static final int NOT_PEEKED = -1;

    // The Linux defaults for tcp_keepalive_time and tcp_keepalive_intvl.
    private static final int MAX_IDLE_SECONDS = 7200;
    private static final int MAX_INTERVAL_SECONDS = 75;

    private final SocketStack host;
    private final RelayedSocket socket;
    private final KernelSendBuffer sendBuffer;

    /**
     * The early data, which was written to the overlay connection before its handshake completed. This data is sent
     * with the handshake's final ACK. A copy is kept here so that it can be replayed if the connection attempt is
     * retried. Null once the connection is established.
     */
    private byte @Nullable [] earlyData;

    /** The number of bytes of {@link #earlyData} that the connection has accepted. */
    private int earlyWritten;

    /**
     * Whether the kernel socket reached end of stream before the overlay connection was established. Guarded by the
     * socket stack's lock.
     */
    private boolean isFinPending;

    /**
     * The number of bytes that have been written to the kernel socket but are still in the overlay connection's receive
     * buffer. Their removal is deferred until the socket stack's lock is next held, which saves one lock acquisition.
     */
    private int delivered = NOT_PEEKED;

    /**
     * The maximum number of bytes per write to the kernel socket. The limit adapts to how much the socket accepts, to
     * avoid copying data that cannot be written.
     */
    private int writeLimit = MAX_WRITE_LIMIT;

    /**
     * Whether the last write to the kernel socket was partial, and the selector has not reported the socket as ready
     * since then.
     */
    private boolean isSocketFull;

    /**
     * Whether the last peek drained the overlay connection, so that there is nothing to read until more data arrives.
     */
    private boolean isConnectionDrained;

    /**
     * Whether the last read drained the kernel socket, and the selector has not reported the socket as ready since
     * then.
     */
    private boolean isSocketDrained;

    /** Whether the overlay connection's send buffer is full. Guarded by the socket stack's lock. */
    private boolean isConnectionFull;

    /** The overlay peer's keep-alive time that the kernel socket follows, or 0. Guarded by the socket stack's lock. */
    private int keepAliveSeconds;

    private boolean isSocketEof;
    private boolean isConnectionEof;

    /** Whether the overlay connection has closed after its FIN, so that it accepts no data, but may still have some. */
    private boolean isConnectionGone;

    /** Whether the kernel is known to have the FIN of the socket's peer, which may follow unread data. */
    private boolean hasSocketPeerClosed;

    private boolean hasClosedFirst;
    private int operations;

    /**
     * Creates a relay for a kernel socket.
     *
     * @param host the socket stack that owns the overlay connection
     */
    public SocketRelay(SocketStack host, SocketChannel socket) {
        this(host, socket, new byte[0]);
    }

    /**
     * Creates a relay that sends a prefix before the kernel socket's data.
     *
     * @param host the socket stack that owns the overlay connection
     * @param first the bytes to write to the overlay connection first
     */
    public SocketRelay(SocketStack host, SocketChannel socket, byte[] first) {
        this(host, RelayedSocket.of(socket), first);
    }

    /**
     * Creates a relay for a kernel socket that need not be a JDK channel.
     *
     * @param host the socket stack that owns the overlay connection
     * @param first the bytes to write to the overlay connection first
     */
    public SocketRelay(SocketStack host, RelayedSocket socket, byte[] first) {
        this.host = host;
        this.socket = socket;
        this.sendBuffer = new KernelSendBuffer(host.tcp().budget());
        this.earlyData = first;
    }

    /**
     * Resets an overlay connection that {@linkplain TcpConnection#keepCompleteInput keeps complete input}, and returns whether
     * it has such input, which {@link #carry} can still deliver.
     */
    public static boolean abandon(SocketStack host, TcpConnection connection) {
        return host.withTcp(_ -> {
            connection.abort();
            return connection.isEnded();
        });
    }

    /** Prepares the relay for a retry, after the previous attempt to establish the overlay connection has failed. */
    public void begin() {
        earlyWritten = 0;
    }

    /** Notifies the relay that the selector has reported the kernel socket as ready. */
    public void ready() {
        isSocketDrained = false;
        isSocketFull = false;
    }

    /**
     * Returns whether the relay may have work to do after an event on the overlay connection. Most events are pure ACKs
     * that need no action. The caller must hold the socket stack's lock.
     */
    public boolean isConcerned(TcpConnection connection) {
        return connection.available() > 0
                || connection.isEnded()
                || connection.peerKeepAliveSeconds() != keepAliveSeconds
                || connection.state() == TcpState.CLOSED
                || (isConnectionFull || isFinPending) && connection.isConnected() && connection.room() > 0;
    }

    /**
     * Relays a short response from the overlay connection to the kernel socket. This fast path runs on the calling
     * thread, which avoids waking another thread. The caller must hold the socket stack's lock, and {@link #carry} must
     * not be running concurrently.
     *
     * @param buffer a scratch buffer; its capacity is the maximum response size
     * @return true if nothing else remains to be relayed
     */
    public boolean answer(TcpConnection connection, ByteBuffer buffer) {
        int available = connection.available();
        boolean isAnswer = !isSocketFull && available > 0 && available <= buffer.capacity() && !connection.isEnded();
        if (!isAnswer || connection.state() == TcpState.CLOSED || isFinPending) {
            return false;
        }
        int _ = connection.peek(buffer.clear());
        int sent = 0;
        try {
            sent = socket.write(buffer.flip());
            resizeSendBuffer(sent);
        } catch (IOException e) {
            return false; // carry() will hit the same failure and close the relay.
        } finally {
            connection.skip(sent);
        }
        return connection.available() == 0 && !(isConnectionFull && connection.room() > 0);
    }

    /**
     * Relays the available data in both directions.
     *
     * @param buffer a scratch buffer, which saves a copy in each direction if it is direct
     * @return whether more data may be available immediately
     * @throws IOException if either side has failed or was reset
     */
    public boolean carry(TcpConnection connection, ByteBuffer buffer) throws IOException {
        boolean wasConnectionEof = isConnectionEof;
        boolean hasMore = toSocket(connection, buffer);
        operations = toConnection(connection, buffer) | (isSocketFull ? SelectionKey.OP_WRITE : 0);
        if (isConnectionEof && !wasConnectionEof) {
            hasClosedFirst = !isSocketEof;
            socket.shutdownOutput();
        }
        return hasMore;
    }

    /** Returns the {@link SelectionKey} interest set for the socket. */
    public int operations() {
        return operations;
    }

    /** Returns whether both sides have reached end of stream and all data has been relayed. */
    public boolean isOver() {
        return isConnectionEof && (isSocketEof || isConnectionGone);
    }

    /** Returns whether the kernel socket has got all data of the overlay connection, and its FIN. */
    public boolean hasPassedFin() {
        return isConnectionEof;
    }

    /** Returns how many bytes the kernel socket has accepted. */
    public long bytesToSocket() {
        return sendBuffer.written();
    }

    /**
     * Returns whether the socket's peer has sent a complete stream, of which the overlay peer has yet to acknowledge a part.
     *
     * @param hasPeerClosed asks the kernel whether it has the FIN of the socket's peer
     */
    public boolean isDeliveringToConnection(TcpConnection connection, BooleanSupplier hasPeerClosed) {
        boolean isBehind;
        host.lock();
        try {
            if (!connection.isConnected()) {
                return false;
            }
            isBehind = connection.unacknowledgedBytes() > 0 || (isConnectionFull && !isSocketEof);
        } finally {
            host.unlock();
        }
        if (isSocketEof) {
            return isBehind;
        }
        hasSocketPeerClosed = hasSocketPeerClosed || (isBehind && hasPeerClosed.getAsBoolean());
        return hasSocketPeerClosed;
    }

    /** Returns how many bytes of a complete stream the kernel socket has yet to accept. The FIN counts as one. */
    public int bytesForSocket(TcpConnection connection) {
        return isConnectionEof ? 0 : host.withTcp(_ -> connection.isEnded() ? connection.available() + 1 : 0);
    }

    /** Returns whether the relay is over, and the kernel keeps its socket's port in TIME-WAIT because it has closed first. */
    public boolean leavesTimeWait() {
        return isOver() && hasClosedFirst;
    }

    private boolean toSocket(TcpConnection connection, ByteBuffer buffer) throws IOException {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            int bytes = isConnectionEof ? 0 : peek(connection, buffer);
            if (bytes == 0) {
                return false;
            }
            if (bytes < 0) {
                isConnectionEof = true;
                isSocketDrained = false; // The next read shows whether the socket's peer has closed first.
                return false;
            }
            try {
                delivered = socket.write(buffer.flip());
            } catch (IOException e) {
                relayLastMessage(connection, buffer);
                throw e;
            }
            resizeSendBuffer(delivered);
            isSocketFull = delivered < bytes;
            writeLimit = isSocketFull
                    ? Math.max(MIN_WRITE_LIMIT, delivered)
                    : Math.min(MAX_WRITE_LIMIT, writeLimit + delivered / 2);
            if (isSocketFull || isConnectionDrained) {
                return false;
            }
        }
        return true;
    }

    /** Relays what the socket's peer has sent before its RST, such as a server's reason for rejecting an upload. */
    private void relayLastMessage(TcpConnection connection, ByteBuffer buffer) throws IOException {
        int bytes = isSocketEof ? 0 : socket.read(buffer.clear().limit(Math.min(space(connection), buffer.capacity())));
        if (bytes > 0) {
            var _ = write(connection, buffer, bytes);
        }
    }

    private void resizeSendBuffer(int sent) throws IOException {
        int size = sendBuffer.wrote(sent);
        if (size > 0) {
            socket.setSendBufferSize(size);
        }
    }

    /**
     * Copies data from the overlay connection without consuming it. Returns the number of bytes copied, or -1 at the
     * end of the stream.
     */
    private int peek(TcpConnection connection, ByteBuffer buffer) throws IOException {
        host.lock();
        try {
            skipDelivered(connection);
            followKeepAlive(connection);
            int desired = isSocketFull ? 0 : Math.min(writeLimit, buffer.capacity());
            int bytes = connection.peek(buffer.clear().limit(desired));
            boolean isClosed = connection.state() == TcpState.CLOSED;
            // Check for data and for closure under a single lock acquisition; otherwise a FIN that arrives between the
            // checks would be mistaken for an abort.
            if (bytes == 0 && isClosed && connection.available() == 0) {
                throw abortedException();
            }
            isConnectionDrained = bytes < desired && !connection.isEnded() && !isClosed;
            return bytes;
        } finally {
            host.unlock();
        }
    }

    /**
     * Consumes bytes from the overlay connection's receive buffer after they have been written to the kernel socket.
     * The caller must hold the socket stack's lock.
     */
    private void skipDelivered(TcpConnection connection) {
        if (delivered != NOT_PEEKED) {
            connection.skip(delivered);
            delivered = NOT_PEEKED;
        }
    }

    /**
     * Makes the kernel socket send keep-alive probes as often as the overlay peer, whose own probes end here. Each
     * direction calls this, because the other may be closed. The caller must hold the socket stack's lock.
     */
    private void followKeepAlive(TcpConnection connection) throws IOException {
        if (connection.peerKeepAliveSeconds() != keepAliveSeconds) {
            keepAliveSeconds = connection.peerKeepAliveSeconds();
            int idle = keepAliveSeconds == 0 ? MAX_IDLE_SECONDS : Math.min(keepAliveSeconds, MAX_IDLE_SECONDS);
            socket.keepAlive(idle, Math.min(idle, MAX_INTERVAL_SECONDS));
        }
    }

    private static IOException abortedException() {
        return new IOException("the connection was aborted");
    }

    /**
     * Relays data from the kernel socket to the overlay connection. Returns {@code OP_READ} if the selector should wait
     * for more data, or 0 otherwise.
     */
    private int toConnection(TcpConnection connection, ByteBuffer buffer) throws IOException {
        int space = isSocketEof && earlyData == null && delivered == NOT_PEEKED ? 0 : space(connection);
        if (isConnectionGone) {
            return discardInput(buffer);
        }
        for (int round = 0; round < MAX_ROUNDS && !isSocketEof && !isSocketDrained; round++) {
            if (space == 0) {
                return 0; // Stop reading until the peer acknowledges some data.
            }
            int desired = Math.min(space, buffer.capacity());
            int bytes = socket.read(buffer.clear().limit(desired));
            isSocketDrained =
                    bytes < desired; // After a short read, wait for readiness instead of paying for another read.
            if (bytes != 0) {
                isSocketEof = bytes < 0;
                space = write(connection, buffer, bytes);
            }
        }
        return isSocketEof ? 0 : SelectionKey.OP_READ;
    }

    /**
     * Discards input that has no reader anymore. Closing the socket with unread input would discard its buffered output, and
     * its peer might not read while it cannot write. Input that arrives after the close is answered with a RST.
     */
    private int discardInput(ByteBuffer buffer) throws IOException {
        int bytes = isSocketEof ? -1 : 1;
        for (int round = 0; round < MAX_ROUNDS && bytes > 0; round++) {
            bytes = socket.read(buffer.clear());
        }
        isSocketEof = bytes < 0;
        return isSocketEof ? 0 : SelectionKey.OP_READ;
    }

    private int space(TcpConnection connection) throws IOException {
        host.lock();
        try {
            skipDelivered(connection);
            isConnectionGone = connection.isEnded() && connection.state() == TcpState.CLOSED;
            followKeepAlive(connection);
            if (earlyData != null) {
                begin(connection, earlyData);
            }
            return isSocketEof && earlyData == null ? 0 : writableBytes(connection);
        } finally {
            host.unlock();
        }
    }

    private void begin(TcpConnection connection, byte[] bytes) {
        if (earlyWritten < bytes.length) {
            earlyWritten += connection.write(bytes, earlyWritten, bytes.length - earlyWritten);
        }
        if (connection.isConnected() && earlyWritten == bytes.length) {
            earlyData = null;
            if (isFinPending) {
                isFinPending = false;
                connection.end();
            }
        }
        connection.chargeOverhead(OBJECT_OVERHEAD + (earlyData == null ? 0 : bytes.length));
    }

    /**
     * Returns the number of bytes that can be written to the overlay connection. The caller must hold the socket
     * stack's lock.
     */
    private int writableBytes(TcpConnection connection) {
        int space = connection.room();
        if (earlyData != null) {
            space = earlyWritten < earlyData.length
                    ? 0
                    : Math.min(space, Math.max(0, MAX_EARLY_BYTES - earlyData.length));
        }
        isConnectionFull = space == 0;
        return space;
    }

    /**
     * Writes data that was read from the kernel socket to the overlay connection.
     *
     * @param bytes the number of bytes, or a negative value at the end of the stream
     * @return the number of additional bytes that the connection can accept
     */
    private int write(TcpConnection connection, ByteBuffer buffer, int bytes) {
        host.lock();
        try {
            if (bytes < 0) {
                if (earlyData == null) {
                    connection.end();
                } else {
                    isFinPending = true;
                    begin(
                            connection,
                            // Check now whether the handshake has completed since room() was called, because no later
                            // event would signal the completion.
                            earlyData);
                }
                return 0;
            }
            int written = connection.addGranted(buffer.flip());
            connection.transmit();
            if (earlyData != null) {
                int before = earlyData.length;
                earlyData = Arrays.copyOf(earlyData, before + bytes);
                buffer.get(0, earlyData, before, bytes);
                earlyWritten = before + written;
                connection.chargeOverhead(OBJECT_OVERHEAD + earlyData.length);
            }
            return writableBytes(connection);
        } finally {
            host.unlock();
        }
    }
}
