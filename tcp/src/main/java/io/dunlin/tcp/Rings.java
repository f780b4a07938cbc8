package io.dunlin.tcp;

/** Sizing and resizing of the byte rings in {@link SendBuffer} and {@link ReceiveBuffer}. A ring's length is a power of two, or 0. */
final class Rings {
    static final byte[] EMPTY = new byte[0];
    static final int MIN_CAPACITY = 2048;

    private Rings() {}

    /** Returns the length of the smallest ring that holds the given number of bytes. */
    static int capacityFor(int bytes) {
        return bytes == 0 ? 0 : Math.max(MIN_CAPACITY, Integer.highestOneBit(bytes - 1) << 1);
    }

    /** Returns a ring of another length that starts with the {@code bytes} bytes found at {@code first}. */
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
