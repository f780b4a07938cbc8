package io.dunlin.tcp;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A UDP flow to one remote address and port. The source is either a local address or a proxied one, such as an external
 * client's address. {@link SctpRelay} also uses this class, with SCTP packets instead of datagrams. Not thread-safe:
 * confined to the thread that uses its {@link UdpStack}.
 *
 * <p>A flow has no thread and no timer, and exists until it is closed. The caller must limit the number of flows and
 * close idle flows.
 */
public final class UdpFlow {
    /** The maximum number of unread bytes queued, which is enough for a burst that outruns the reader's thread. */
    static final int MAX_QUEUED_BYTES = 1 << 21;

    /** The estimated memory overhead per queued datagram in bytes, which counts toward the queue limit. */
    private static final int DATAGRAM_OVERHEAD = 64;

    private final Flows stack;
    private final FourTuple tuple;
    private final Runnable changed;

    /** The unread datagrams. The queue is allocated when the first one arrives. */
    private @Nullable Queue<byte[]> queue;

    private int bytes;
    private boolean isPortUnreachable;
    private boolean isClosed;

    UdpFlow(Flows stack, FourTuple tuple, Runnable changed) {
        this.stack = stack;
        this.tuple = tuple;
        this.changed = changed;
    }

    FourTuple tuple() {
        return tuple;
    }

    /** Returns the flow's source port. */
    public int port() {
        return tuple.localPort();
    }

    /**
     * Sends the buffer's remaining bytes as a datagram, without changing its position. A datagram longer than
     * {@link UdpStack#longest} is fragmented.
     *
     * @return false if the datagram exceeds the UDP maximum or the flow is closed
     */
    public boolean send(ByteBuffer data) {
        return !isClosed && stack.send(tuple, data);
    }

    /** Returns whether a datagram of the given length fits into the queue. */
    boolean hasCapacity(int length) {
        return bytes + DATAGRAM_OVERHEAD + length <= MAX_QUEUED_BYTES && stack.hasCapacity(DATAGRAM_OVERHEAD + length);
    }

    void enqueue(byte[] data) {
        if (queue == null) {
            queue = new ArrayDeque<>(1);
        }
        queue.add(data);
        count(DATAGRAM_OVERHEAD + data.length);
        changed.run();
    }

    private void count(int more) {
        bytes += more;
        stack.countQueued(more);
    }

    void onPortUnreachable() {
        isPortUnreachable = true;
        changed.run();
    }

    /** Returns the next received datagram, which the caller then owns, or null if there is none. */
    public byte @Nullable [] poll() {
        byte[] next = queue == null ? null : queue.poll();
        if (next != null) {
            count(-DATAGRAM_OVERHEAD - next.length);
        }
        return next;
    }

    /** Returns whether an ICMP port unreachable error has arrived since the last call. */
    public boolean takeRefusal() {
        boolean was = isPortUnreachable;
        isPortUnreachable = false;
        return was;
    }

    /** Closes the flow and discards unread datagrams. */
    public void close() {
        if (!isClosed) {
            isClosed = true;
            queue = null;
            count(-bytes);
            stack.remove(this);
            changed.run();
        }
    }
}
