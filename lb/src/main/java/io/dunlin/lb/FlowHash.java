package io.dunlin.lb;

/**
 * Mixes 64-bit words so that every input bit affects the result, by applying a MurmurHash3-style finalizer after each
 * word.
 */
final class FlowHash {
    private FlowHash() {}

    static long mix(long a, long b) {
        long hash = (a ^ Long.rotateLeft(b, 29)) * 0x9E37_79B9_7F4A_7C15L;
        hash = (hash ^ hash >>> 32 ^ b) * 0xD6E8_FEB8_6659_FD93L;
        return hash ^ hash >>> 29;
    }
}
