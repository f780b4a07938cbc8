package io.dunlin.tcp;

/**
 * Capacity calculation and resizing for the ring buffers of {@link SendBuffer} and {@link ReceiveBuffer}. A ring
 * buffer's capacity is a power of two, or 0.
 */
final class Rings {
    static final byte[] EMPTY = new byte[0];
    static final int MIN_CAPACITY = 2048;

    private Rings() {}

    /** Returns the smallest valid ring buffer capacity for the given number of bytes. */
    static int capacityFor(int bytes) {
        return bytes == 0 ? 0 : Math.max(MIN_CAPACITY, Integer.highestOneBit(bytes - 1) << 1);
    }

    /** Returns a smaller ring buffer like {@link #resized}, or the same one if the heap is too full to copy it. */
    static byte[] shrunk(byte[] ring, int first, int bytes, int capacity) {
        try {
            return resized(ring, first, bytes, capacity);
        } catch (OutOfMemoryError _) {
            return ring; // A read that has already consumed its data must not fail for this.
        }
    }

    /**
     * Allocates a ring buffer of the given capacity, and copies {@code bytes} bytes from offset {@code first} of the
     * old buffer to the start of the new one.
     */
    static byte[] resized(byte[] ring, int first, int bytes, int capacity) {
        if (capacity == 0) {
            return EMPTY;
        }
        var resized = new byte[capacity];
        int untilEnd = Math.min(bytes, ring.length - first);
        System.arraycopy(ring, first, resized, 0, untilEnd);
        System.arraycopy(ring, 0, resized, untilEnd, bytes - untilEnd);
        return resized;
    }
}
