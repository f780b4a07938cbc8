package io.dunlin.tcp.sockets;

import io.dunlin.tcp.KernelSendBuffer;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Carries bytes both ways between a socket of the operating system, which does not block, and a connection on an overlay. Each side is read only as far as the other takes it, and the end
 * of one direction is passed on alone. Not thread-safe.
 *
 * <p>The relay keeps no data of an established connection: what the socket does not take stays in the connection's buffer, where the node's budget counts it and can reclaim it.
 */
public final class SocketRelay {
    /** One relay fills the buffer so often each way before others have their turn. */
    private static final int MOST_ROUNDS = 8;

    /** After which the other side of a connection is asked whether it is still there: a queue that was full may have lost its reset. */
    public static final Duration SILENCE = Duration.ofMinutes(1);

    /** More of the socket than that waits until the connection is established. */
    private static final int MOST_EARLY = 1 << 14;

    /** The heap taken by the relay, its owner, the channel and its selection key, in bytes. */
    private static final int OBJECTS = 1100;

    private static final int MIN_OFFER = 1 << 14;
    private static final int MAX_OFFER = 1 << 20;

    private static final int NOT_PEEKED = -1;

    private final SocketHost host;
    private final SocketChannel socket;
    private final KernelSendBuffer sendBuffer;

    /**
     * What goes to the connection before it is established, so that it leaves with the last word of the handshake. It is kept until then, as another connection may have to take this one's
     * place. Null afterwards.
     */
    private byte @Nullable [] early;

    /** How much of that the connection has taken. */
    private int earlyTaken;

    /** Whether the socket ended before the connection was established; under the host's lock. */
    private boolean isEndOwed;

    /** How much of the last peek the socket has taken. It is skipped when the host's lock is next held, which saves taking the lock once more. */
    private int delivered = NOT_PEEKED;

    /** The most to offer the socket at once. It follows what the socket takes, since the rest is copied in vain. */
    private int offer = MAX_OFFER;

    /** Whether the socket took less than it was offered, and has not become ready since. */
    private boolean isSocketFull;

    /** Whether the last read took all that the connection will say until it changes. */
    private boolean isReadOut;

    /** Whether the socket had nothing more to read, and has not become ready since. */
    private boolean isSocketRead;

    /** Whether the connection took no more; under the host's lock. */
    private boolean isWaitingForRoom;

    private boolean isSocketOver;
    private boolean isConnectionOver;
    private int operations;

    /** @param host has the connection */
    public SocketRelay(SocketHost host, SocketChannel socket) {
        this(host, socket, new byte[0]);
    }

    /**
     * Relays with something of its own in front.
     *
     * @param host has the connection
     * @param first goes to the connection before the socket's bytes
     */
    public SocketRelay(SocketHost host, SocketChannel socket, byte[] first) {
        this.host = host;
        this.socket = socket;
        this.sendBuffer = new KernelSendBuffer(host.tcp().budget());
        this.early = first;
    }

    /** Another connection takes the place of one that was never established. */
    public void begin() {
        earlyTaken = 0;
    }

    /** The socket has become ready. */
    public void ready() {
        isSocketRead = false;
        isSocketFull = false;
    }

    /** Whether there may be something to carry that the connection has, after a change of it. For whoever has the lock of its host: most changes are acknowledgments. */
    public boolean isConcerned(TcpConnection connection) {
        return connection.available() > 0
                || connection.isEnded()
                || connection.state() == TcpState.CLOSED
                || (isWaitingForRoom || isEndOwed) && connection.isConnected() && connection.room() > 0;
    }

    /**
     * Carries a short answer at once, which saves waking another thread. For whoever has the lock of the connection's host, while nobody is in {@link #carry}.
     *
     * @param buffer room for the longest
     * @return whether that was all there is to carry
     */
    public boolean answer(TcpConnection connection, byte[] buffer) {
        int available = connection.available();
        boolean isAnswer = !isSocketFull && available > 0 && available <= buffer.length && !connection.isEnded();
        if (!isAnswer || connection.state() == TcpState.CLOSED || isEndOwed) {
            return false;
        }
        int bytes = connection.peek(buffer, 0, buffer.length);
        var data = ByteBuffer.wrap(buffer, 0, bytes);
        try {
            var _ = send(data);
        } catch (IOException e) {
            return false; // carry() meets the same failure, and ends the relay
        } finally {
            connection.skip(data.position());
        }
        return connection.available() == 0 && !(isWaitingForRoom && connection.room() > 0);
    }

    /**
     * Carries what there is.
     *
     * @param buffer room for data on its way
     * @return whether there may be more at once
     * @throws IOException if one side has broken off
     */
    public boolean carry(TcpConnection connection, byte[] buffer) throws IOException {
        boolean hasMore = toSocket(connection, buffer);
        operations = toConnection(connection, buffer) | (isSocketFull ? SelectionKey.OP_WRITE : 0);
        return hasMore;
    }

    /** What to wait for at the socket, as a {@link SelectionKey} has it. */
    public int operations() {
        return operations;
    }

    /** Whether both sides have ended, and all was carried. */
    public boolean isOver() {
        return isSocketOver && isConnectionOver;
    }

    private boolean toSocket(TcpConnection connection, byte[] buffer) throws IOException {
        for (int round = 0; round < MOST_ROUNDS; round++) {
            int bytes = isConnectionOver ? 0 : peek(connection, buffer);
            if (bytes == 0) {
                return false;
            }
            if (bytes < 0) {
                isConnectionOver = true;
                var _ = socket.shutdownOutput();
                return false;
            }
            delivered = send(ByteBuffer.wrap(buffer, 0, bytes));
            isSocketFull = delivered < bytes;
            offer = isSocketFull ? Math.max(MIN_OFFER, delivered) : Math.min(MAX_OFFER, offer + delivered / 2);
            if (isSocketFull || isReadOut) {
                return false;
            }
        }
        return true;
    }

    private int send(ByteBuffer data) throws IOException {
        int sent = socket.write(data);
        int size = sendBuffer.wrote(sent);
        if (size > 0) {
            socket.setOption(StandardSocketOptions.SO_SNDBUF, size);
        }
        return sent;
    }

    /** Returns how many bytes there are for the socket now; -1 at the end of the stream. */
    private int peek(TcpConnection connection, byte[] buffer) throws IOException {
        host.lock();
        try {
            skipDelivered(connection);
            int wanted = isSocketFull ? 0 : Math.min(offer, buffer.length);
            int bytes = connection.peek(buffer, 0, wanted);
            boolean isClosed = connection.state() == TcpState.CLOSED;
            // In one look: an end that comes between two would pass for a break
            if (bytes == 0 && isClosed && connection.available() == 0) {
                throw broken();
            }
            isReadOut = bytes < wanted && !connection.isEnded() && !isClosed;
            return bytes;
        } finally {
            host.unlock();
        }
    }

    /** With the host's lock. */
    private void skipDelivered(TcpConnection connection) {
        if (delivered != NOT_PEEKED) {
            connection.skip(delivered);
            delivered = NOT_PEEKED;
        }
    }

    private static IOException broken() {
        return new IOException("the connection has broken off");
    }

    /** Returns whether to wait for more of the socket. */
    private int toConnection(TcpConnection connection, byte[] buffer) throws IOException {
        int room = isSocketOver && early == null && delivered == NOT_PEEKED ? 0 : room(connection);
        for (int round = 0; round < MOST_ROUNDS && !isSocketOver && !isSocketRead; round++) {
            if (room == 0) {
                return 0; // until the other side has taken some
            }
            int wanted = Math.min(room, buffer.length);
            int bytes = socket.read(ByteBuffer.wrap(buffer, 0, wanted));
            isSocketRead = bytes < wanted; // it gets ready when there is more: another read would cost as much
            if (bytes != 0) {
                isSocketOver = bytes < 0;
                room = write(connection, buffer, bytes);
            }
        }
        return isSocketOver ? 0 : SelectionKey.OP_READ;
    }

    private int room(TcpConnection connection) throws IOException {
        host.lock();
        try {
            skipDelivered(connection);
            if (isConnectionOver && connection.state() == TcpState.CLOSED) {
                socket.close(); // the stream was complete before the reset, so the kernel is to deliver what it has
                throw broken();
            }
            if (early != null) {
                begin(connection, early);
            }
            return isSocketOver && early == null ? 0 : look(connection);
        } finally {
            host.unlock();
        }
    }

    private void begin(TcpConnection connection, byte[] bytes) {
        if (earlyTaken < bytes.length) {
            earlyTaken += connection.write(bytes, earlyTaken, bytes.length - earlyTaken);
        }
        if (connection.isConnected() && earlyTaken == bytes.length) {
            early = null;
            if (isEndOwed) {
                isEndOwed = false;
                connection.end();
            }
        }
        connection.chargeOverhead(OBJECTS + (early == null ? 0 : bytes.length));
    }

    /** Returns how much the connection takes. With the host's lock. */
    private int look(TcpConnection connection) {
        int room = connection.room();
        if (early != null) {
            room = earlyTaken < early.length ? 0 : Math.min(room, Math.max(0, MOST_EARLY - early.length));
        }
        isWaitingForRoom = room == 0;
        return room;
    }

    /**
     * Passes on what the socket has said.
     *
     * @param bytes below 0: its end
     * @return how much more the connection takes
     */
    private int write(TcpConnection connection, byte[] buffer, int bytes) {
        host.lock();
        try {
            if (bytes < 0) {
                if (early == null) {
                    connection.end();
                } else {
                    isEndOwed = true;
                    begin(
                            connection,
                            early); // The handshake may have completed since room(), and then no change follows.
                }
                return 0;
            }
            int taken = connection.addGranted(buffer, 0, bytes);
            connection.transmit();
            if (early != null) {
                int before = early.length;
                early = Arrays.copyOf(early, before + bytes);
                System.arraycopy(buffer, 0, early, before, bytes);
                earlyTaken = before + taken;
                connection.chargeOverhead(OBJECTS + early.length);
            }
            return look(connection);
        } finally {
            host.unlock();
        }
    }
}
