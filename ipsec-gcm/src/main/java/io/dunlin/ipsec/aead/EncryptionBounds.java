package io.dunlin.ipsec.aead;

import io.dunlin.vxlan.wire.Memory;
import java.util.Objects;

/**
 * Validates the input and output buffer ranges for an encryption call. All AES-GCM implementations use this class. For
 * the native implementations, it is the only bounds check.
 */
final class EncryptionBounds {
    private EncryptionBounds() {}

    /**
     * Checks that the input and output are within the memory, and either start at the same offset or do not overlap.
     *
     * @throws IndexOutOfBoundsException if either range is out of bounds
     * @throws IllegalArgumentException if the ranges partially overlap, which the engines would handle differently
     */
    static void check(Memory memory, int from, int length, int to) {
        long sealed = (long) length + Aead.TAG_LENGTH;
        Objects.checkFromIndexSize(from, (long) length, memory.size());
        Objects.checkFromIndexSize(to, sealed, memory.size());
        if (from != to && to < from + length && from < to + sealed) {
            throw new IllegalArgumentException("cannot encrypt " + length + " bytes at offset " + from + " to offset "
                    + to + ": the ranges overlap");
        }
    }
}
