package io.dunlin.tcp;

import io.dunlin.vxlan.wire.Memory;

/** Bytes that are to be sent, and those that were sent and may have to be again. It begins empty, and grows as it is filled. */
final class SendBuffer {
    private final int limit;
    private byte[] ring = Rings.EMPTY;
    private int first;
    private int size;

    /** @param limit the most that it holds, in bytes: a power of two */
    SendBuffer(int limit) {
        this.limit = limit;
    }

    int size() {
        return size;
    }

    int room() {
        return limit - size;
    }

    /** Takes as many bytes as there is room for, and returns how many. */
    int write(byte[] from, int at, int bytes) {
        int taken = Math.min(bytes, room());
        if (taken > 0) {
            if (size + taken > ring.length) {
                resize(Rings.capacityFor(size + taken));
            }
            int mask = ring.length - 1;
            int start = first + size & mask;
            int untilEnd = Math.min(taken, ring.length - start);
            System.arraycopy(from, at, ring, start, untilEnd);
            System.arraycopy(from, at + untilEnd, ring, 0, taken - untilEnd);
            size += taken;
        }
        return taken;
    }

    int capacity() {
        return ring.length;
    }

    /** Moves to the smallest ring that holds both the present data and the given number of bytes. */
    void shrinkTo(int bytes) {
        int capacity = Rings.capacityFor(Math.max(size, bytes));
        if (capacity < ring.length) {
            resize(capacity);
        }
    }

    private void resize(int capacity) {
        ring = Rings.resized(ring, first, size, capacity);
        first = 0;
    }

    /** Copies bytes that lie {@code offset} behind the first one. */
    void copyTo(int offset, Memory packet, int at, int bytes) {
        if (bytes > 0) {
            int start = first + offset & ring.length - 1;
            int untilEnd = Math.min(bytes, ring.length - start);
            packet.put(at, ring, start, untilEnd);
            packet.put(at + untilEnd, ring, 0, bytes - untilEnd);
        }
    }

    /** Forgets the first bytes: they have arrived. */
    void drop(int bytes) {
        size -= bytes;
        first = ring.length == 0 ? 0 : first + bytes & ring.length - 1;
    }

    /** Whether its memory is of no use now. */
    boolean isSpare() {
        return size == 0 && ring.length > 0;
    }

    void clear() {
        ring = Rings.EMPTY;
        first = 0;
        size = 0;
    }
}
