package io.dunlin.tcp;

import io.dunlin.vxlan.wire.Memory;
import java.nio.ByteBuffer;

/**
 * The send buffer of a connection, which holds unsent and unacknowledged bytes. It starts empty and grows on demand.
 */
final class SendBuffer {
    private final int limit;
    private byte[] ring = Rings.EMPTY;
    private int first;
    private int size;
    private long delivered;

    /**
     * Creates an empty buffer.
     *
     * @param limit the maximum size in bytes, a power of two
     */
    SendBuffer(int limit) {
        this.limit = limit;
    }

    int size() {
        return size;
    }

    /** Returns the number of bytes that the peer has acknowledged since the connection began. */
    long delivered() {
        return delivered;
    }

    int remaining() {
        return limit - size;
    }

    /** Appends as many bytes as fit, and returns the number of bytes appended. */
    int write(byte[] from, int at, int bytes) {
        int accepted = Math.min(bytes, remaining());
        if (accepted > 0) {
            int start = reserve(accepted);
            int untilEnd = Math.min(accepted, ring.length - start);
            System.arraycopy(from, at, ring, start, untilEnd);
            System.arraycopy(from, at + untilEnd, ring, 0, accepted - untilEnd);
            size += accepted;
        }
        return accepted;
    }

    /** Appends up to {@code bytes} of a buffer's remaining bytes, advances its position, and returns their number. */
    int write(ByteBuffer from, int bytes) {
        int accepted = Math.min(Math.min(bytes, from.remaining()), remaining());
        if (accepted > 0) {
            int start = reserve(accepted);
            int untilEnd = Math.min(accepted, ring.length - start);
            from.get(ring, start, untilEnd).get(ring, 0, accepted - untilEnd);
            size += accepted;
        }
        return accepted;
    }

    /** Grows the ring buffer if necessary, and returns the index at which the given number of bytes are appended. */
    private int reserve(int bytes) {
        if (size + bytes > ring.length) {
            ring = Rings.resized(ring, first, size, Rings.capacityFor(size + bytes));
            first = 0;
        }
        return first + size & ring.length - 1;
    }

    int capacity() {
        return ring.length;
    }

    /** Shrinks the ring buffer to the smallest capacity that fits the buffered data and is at least {@code bytes}. */
    void shrinkTo(int bytes) {
        int capacity = Rings.capacityFor(Math.max(size, bytes));
        if (capacity < ring.length) {
            ring = Rings.shrunk(ring, first, size, capacity);
            first = ring.length == capacity ? 0 : first;
        }
    }

    /** Copies bytes into a packet, starting {@code offset} bytes into the buffer. */
    void copyTo(int offset, Memory packet, int at, int bytes) {
        if (bytes > 0) {
            int start = first + offset & ring.length - 1;
            int untilEnd = Math.min(bytes, ring.length - start);
            packet.put(at, ring, start, untilEnd);
            packet.put(at + untilEnd, ring, 0, bytes - untilEnd);
        }
    }

    /** Removes the given number of acknowledged bytes from the front of the buffer. */
    void drop(int bytes) {
        size -= bytes;
        delivered += bytes;
        first = ring.length == 0 ? 0 : first + bytes & ring.length - 1;
    }

    /** Returns whether the ring buffer is allocated but empty, and can therefore be released. */
    boolean isReleasable() {
        return size == 0 && ring.length > 0;
    }

    void clear() {
        ring = Rings.EMPTY;
        first = 0;
        size = 0;
    }
}
