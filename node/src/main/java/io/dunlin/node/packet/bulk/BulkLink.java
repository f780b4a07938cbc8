package io.dunlin.node.packet.bulk;

import io.dunlin.vxlan.io.internal.StreamSockets;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One end of a bulk link, which carries packets in one direction. Everything else on it is a number of 8 bytes:
 * <pre>
 * sender:    hello │ frame │ frame │ …
 * receiver:  welcome │ receipt │ receipt │ …
 * </pre>
 *
 * <p>A receipt is the total length of the frames that have been read. Timeouts count ticks, so that a pause of this JVM
 * does not end a link. Confined to the worker's thread.
 */
abstract sealed class BulkLink permits SendingLink, ReceivingLink {
    static final long TICK_NANOS = 100_000_000;
    static final int HANDSHAKE_TICKS = 20;
    static final int IDLE_TICKS = 300;

    final StreamSockets sockets;

    /** The peer's VTEP. */
    final IpAddress peer;

    private final ByteBuffer received = ByteBuffer.allocate(Long.BYTES);
    private final byte[] scratch = new byte[Long.BYTES];
    private final Memory sent = Memory.of(scratch);
    private int socket = StreamSockets.NO_DESCRIPTOR;
    private int watched;
    private @Nullable String endReason;

    BulkLink(StreamSockets sockets, IpAddress peer) {
        this.sockets = sockets;
        this.peer = peer;
    }

    /** Serves the socket, which may be ready, and appends the packets that have arrived. A failure ends the link. */
    abstract void onReady(PacketBatch batch) throws IOException;

    /** Checks the timeouts. A failure ends the link. */
    abstract void tick() throws IOException;

    final int socket() {
        return socket;
    }

    /** Takes ownership of a socket, and closes the previous one. */
    final void setSocket(int next) {
        sockets.close(socket);
        socket = next;
        watched = 0;
    }

    final void watch(int operations) throws IOException {
        sockets.watch(socket, watched, operations);
        watched = operations;
    }

    /** Reads more of the next {@link #number}, and returns whether it is complete. */
    final boolean readNumber() throws IOException {
        if (!received.hasRemaining()) {
            received.clear();
        }
        received.put(scratch, 0, unlessAtEnd(sockets.read(socket, scratch, received.remaining())));
        return !received.hasRemaining();
    }

    final long number() {
        return received.getLong(0);
    }

    /** Writes a number, or returns false if the socket is not writable. */
    final boolean writeNumber(long number) throws IOException {
        sent.i64(0, number);
        int written = sockets.write(socket, scratch, Long.BYTES);
        if (written % Long.BYTES != 0) {
            throw new IOException("the peer does not read");
        }
        return written > 0;
    }

    static int unlessAtEnd(int bytesRead) throws EOFException {
        if (bytesRead < 0) {
            throw new EOFException("the peer has closed it");
        }
        return bytesRead;
    }

    /** Closes the socket. The connections that used the link retransmit over UDP whatever it has not delivered. */
    final void end(String reason) {
        setSocket(StreamSockets.NO_DESCRIPTOR);
        endReason = reason;
    }

    final void end(Throwable failure) {
        end(failure instanceof IOException ? String.valueOf(failure.getMessage()) : failure.toString());
    }

    /** Returns why the link has ended, or null if it has not. */
    final @Nullable String endReason() {
        return endReason;
    }
}
