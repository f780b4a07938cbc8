package io.dunlin.ipsec.aead;

import java.lang.foreign.MemorySegment;

/** The supported key lengths: AES-128 and AES-256. */
final class KeyLength {
    static final int AES_128 = 16;
    static final int AES_256 = 32;

    private KeyLength() {}

    /** Returns the length of {@code key} in bytes, after checking that it is supported. */
    static int of(MemorySegment key) {
        long length = key.byteSize();
        if (length != AES_128 && length != AES_256) {
            throw new IllegalArgumentException("invalid key length of " + length + " bytes: expected 16 or 32");
        }
        return (int) length;
    }
}
