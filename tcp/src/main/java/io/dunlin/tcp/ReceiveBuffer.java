package io.dunlin.tcp;

import org.jspecify.annotations.Nullable;

/** Received bytes: those in order are ready to be read, and out-of-order ones wait at their place in the ring. It starts empty and grows as it is filled. */
final class ReceiveBuffer {
    private byte[] ring = Rings.EMPTY;
    private int first;
    private int size;
    private @Nullable Gaps gaps;

    /** How many bytes can be read. */
    int size() {
        return size;
    }

    int capacity() {
        return ring.length;
    }

    /** The heap taken by everything but the ring, in bytes. */
    int overhead() {
        return gaps == null ? 0 : Gaps.MEMORY;
    }

    /** What has arrived behind a gap; null: nothing. */
    @Nullable
    Gaps gaps() {
        return gaps == null || gaps.isEmpty() ? null : gaps;
    }

    /**
     * Takes data that has room.
     *
     * @param next the sequence number that is awaited
     * @param from that of the first byte: not before {@code next}
     * @param offset of that byte in the segment's data
     * @return the sequence number that is awaited then
     */
    int put(int next, int from, Segment segment, int offset, int bytes) {
        int ahead = from - next;
        if (ahead > 0) {
            if (gaps == null) {
                gaps = new Gaps();
            }
            if (!gaps.add(from, from + bytes)) {
                return next;
            }
        }
        if (size + ahead + bytes > ring.length) {
            resize(ring.length, Rings.capacityFor(size + ahead + bytes)); // with what lies behind gaps
        }
        int start = first + size + ahead & ring.length - 1;
        int untilEnd = Math.min(bytes, ring.length - start);
        segment.copyTo(offset, ring, start, untilEnd);
        segment.copyTo(offset + untilEnd, ring, 0, bytes - untilEnd);
        if (ahead > 0) {
            return next;
        }
        int after = next + bytes;
        while (gaps != null && !gaps.isEmpty()) {
            int end = gaps.takeFrom(after);
            if (end == after && !gaps.isEmpty() && Sequence.isAfter(gaps.left(0), after)) {
                break;
            }
            after = end;
        }
        size += after - next;
        return after;
    }

    private void resize(int kept, int capacity) {
        ring = Rings.resized(ring, first, kept, capacity);
        first = 0;
    }

    /** Copies up to so many bytes without removing them, and returns how many. */
    int peek(byte[] into, int at, int bytes) {
        int copied = Math.min(bytes, size);
        if (copied > 0) {
            int untilEnd = Math.min(copied, ring.length - first);
            System.arraycopy(ring, first, into, at, untilEnd);
            System.arraycopy(ring, 0, into, at + untilEnd, copied - untilEnd);
        }
        return copied;
    }

    /** Removes the first bytes; at most {@link #size}. */
    void skip(int bytes) {
        first = first + bytes & ring.length - 1;
        size -= bytes;
    }

    /** Keeps only the first bytes, at most {@link #size}, in the smallest ring that holds them. Out-of-order data is discarded. */
    void truncate(int bytes) {
        size = bytes;
        gaps = null;
        shrinkTo(Rings.capacityFor(bytes));
    }

    /** Moves to a smaller ring, which must hold {@link #size} bytes, unless there is out-of-order data. */
    void shrinkTo(int capacity) {
        if (capacity < ring.length && gaps() == null) {
            resize(size, capacity);
        }
    }

    /** Whether its memory is of no use now. */
    boolean isSpare() {
        return size == 0 && gaps() == null && ring.length > 0;
    }
}
