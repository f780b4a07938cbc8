package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import java.nio.ByteBuffer;

/**
 * The receive queue of a UDP port. Datagrams are stored back to back in one array, which is allocated when the first
 * datagram arrives and grows to at most twice the queue's limit. Not thread-safe.
 */
final class DatagramQueue {
    /** The default limit in bytes, equal to the default receive buffer size on Linux. */
    private static final int DEFAULT_LIMIT = 212_992;

    /** The bytes per datagram that count toward the limit in addition to its payload. */
    private static final int OVERHEAD = 64;

    private static final int MIN_CAPACITY = 2048;

    // The offsets of the fields that precede each payload.
    private static final int SENDER_HIGH = 0;
    private static final int SENDER_LOW = 8;
    private static final int SENDER_PORT = 16;
    private static final int LENGTH = 18;
    private static final int PAYLOAD = 20;

    private ByteBuffer records = ByteBuffer.allocate(0);
    private int head;
    private int tail;
    private int charged;
    private int limit = DEFAULT_LIMIT;

    void setLimit(int bytes) {
        limit = bytes;
    }

    boolean isEmpty() {
        return head == tail;
    }

    /**
     * Appends the payload of the IP packet that starts at offset 0. Returns false if the queue is full. An empty queue
     * accepts a datagram of any size.
     */
    boolean add(Memory packet, int senderPort, int payload, int length) {
        if (!isEmpty() && charged + OVERHEAD + length > limit) {
            return false;
        }
        reserve(PAYLOAD + length);
        records.putLong(tail + SENDER_HIGH, IpHeader.sourceHigh(packet, 0))
                .putLong(tail + SENDER_LOW, IpHeader.sourceLow(packet, 0))
                .putChar(tail + SENDER_PORT, (char) senderPort)
                .putChar(tail + LENGTH, (char) length);
        packet.get(payload, array(), tail + PAYLOAD, length);
        tail += PAYLOAD + length;
        charged += OVERHEAD + length;
        return true;
    }

    /** Makes room at the tail. At least half of the array is free after a move, so moves take amortized constant time. */
    private void reserve(int bytes) {
        if (tail + bytes <= records.capacity()) {
            return;
        }
        int used = tail - head;
        byte[] old = array();
        if (2 * (used + bytes) > old.length) {
            records = ByteBuffer.allocate(Math.max(MIN_CAPACITY, 2 * (used + bytes)));
        }
        System.arraycopy(old, head, array(), 0, used);
        head = 0;
        tail = used;
    }

    @SuppressWarnings("ByteBufferBackingArray") // The buffer is allocated by this class, so its array offset is 0.
    private byte[] array() {
        return records.array();
    }

    // The following methods refer to the oldest datagram, and require that the queue is not empty.

    long senderHigh() {
        return records.getLong(head + SENDER_HIGH);
    }

    long senderLow() {
        return records.getLong(head + SENDER_LOW);
    }

    int senderPort() {
        return records.getChar(head + SENDER_PORT);
    }

    int length() {
        return records.getChar(head + LENGTH);
    }

    /** Copies as much of the payload as fits, starting at offset {@code from}. Returns the number of bytes copied. */
    int copyTo(ByteBuffer target, int from) {
        int bytes = Math.min(length() - from, target.remaining());
        target.put(array(), head + PAYLOAD + from, bytes);
        return bytes;
    }

    void remove() {
        int length = length();
        charged -= OVERHEAD + length;
        head += PAYLOAD + length;
        if (isEmpty()) {
            head = 0;
            tail = 0;
        }
    }

    /** Discards all datagrams and frees the array. */
    void clear() {
        records = ByteBuffer.allocate(0);
        head = 0;
        tail = 0;
        charged = 0;
    }
}
