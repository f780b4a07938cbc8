package io.dunlin.tcp;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The receive buffer of a connection, implemented as a ring buffer. In-order bytes are readable, and out-of-order bytes
 * are stored at their final position. The ring buffer starts empty and grows on demand.
 */
final class ReceiveBuffer {
    private byte[] ring = Rings.EMPTY;
    private int first;
    private int size;
    private @Nullable OutOfOrderRanges outOfOrder;

    /** Returns the number of readable bytes. */
    int size() {
        return size;
    }

    int capacity() {
        return ring.length;
    }

    /** Returns the heap memory used to track out-of-order ranges, in bytes. */
    int overhead() {
        return outOfOrder == null ? 0 : outOfOrder.memory();
    }

    /** Returns the out-of-order ranges, or null if there are none. */
    @Nullable
    OutOfOrderRanges outOfOrder() {
        return outOfOrder == null || outOfOrder.isEmpty() ? null : outOfOrder;
    }

    /**
     * Stores a segment's payload. The caller must have checked that the data lies within the receive window.
     *
     * @param next the next expected sequence number
     * @param from the sequence number of the first byte to store, which must not be before {@code next}
     * @param offset the offset of that byte in the segment's payload
     * @return the updated value of the next expected sequence number
     */
    int put(int next, int from, Segment segment, int offset, int bytes) {
        int ahead = from - next;
        if (size + ahead + bytes > ring.length) {
            // Copy the entire ring buffer, to preserve out-of-order data. This comes first, so that no range is
            // recorded without its data if the heap is full.
            ring = Rings.resized(ring, first, ring.length, Rings.capacityFor(size + ahead + bytes));
            first = 0;
        }
        if (ahead > 0) {
            if (outOfOrder == null) {
                outOfOrder = new OutOfOrderRanges();
            }
            if (!outOfOrder.add(from, from + bytes)) {
                return next;
            }
        }
        int start = first + size + ahead & ring.length - 1;
        int untilEnd = Math.min(bytes, ring.length - start);
        segment.copyTo(offset, ring, start, untilEnd);
        segment.copyTo(offset + untilEnd, ring, 0, bytes - untilEnd);
        if (ahead > 0) {
            return next;
        }
        int after = next + bytes;
        while (outOfOrder != null && !outOfOrder.isEmpty()) {
            int end = outOfOrder.takeFrom(after);
            if (end == after && !outOfOrder.isEmpty() && Sequence.isAfter(outOfOrder.left(0), after)) {
                break;
            }
            after = end;
        }
        size += after - next;
        return after;
    }

    /** Copies up to {@code bytes} bytes without removing them, and returns the number copied. */
    int peek(byte[] into, int at, int bytes) {
        int copied = Math.min(bytes, size);
        if (copied > 0) {
            int untilEnd = Math.min(copied, ring.length - first);
            System.arraycopy(ring, first, into, at, untilEnd);
            System.arraycopy(ring, 0, into, at + untilEnd, copied - untilEnd);
        }
        return copied;
    }

    /** Copies as many bytes as fit into a buffer without removing them, and returns the number copied. */
    int peek(ByteBuffer into) {
        int copied = Math.min(into.remaining(), size);
        if (copied > 0) {
            int untilEnd = Math.min(copied, ring.length - first);
            into.put(ring, first, untilEnd).put(ring, 0, copied - untilEnd);
        }
        return copied;
    }

    /** Removes the first {@code bytes} bytes, which must not exceed {@link #size}. */
    void skip(int bytes) {
        first = first + bytes & ring.length - 1;
        size -= bytes;
    }

    /**
     * Truncates the buffer to its first {@code bytes} bytes, which must not exceed {@link #size}, and shrinks its
     * capacity to fit. Out-of-order data is discarded.
     */
    void truncate(int bytes) {
        size = bytes;
        outOfOrder = null;
        shrinkTo(Rings.capacityFor(bytes));
    }

    /**
     * Shrinks the ring buffer to the given capacity, which must be at least {@link #size}. Does nothing while
     * out-of-order data is buffered.
     */
    void shrinkTo(int capacity) {
        if (capacity < ring.length && outOfOrder() == null) {
            ring = Rings.shrunk(ring, first, size, capacity);
            first = ring.length == capacity ? 0 : first;
        }
    }

    /** Returns whether the ring buffer is allocated but empty, and can therefore be released. */
    boolean isReleasable() {
        return size == 0 && outOfOrder() == null && ring.length > 0;
    }
}
