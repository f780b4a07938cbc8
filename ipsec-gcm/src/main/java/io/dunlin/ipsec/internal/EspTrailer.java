package io.dunlin.ipsec.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * The ESP trailer, which follows the payload and is encrypted with it (RFC 4303 sections 2.4 to 2.6): padding bytes 1,
 * 2, 3, …, the padding length, and the next header. The plaintext is padded to a multiple of {@value #ALIGNMENT} bytes,
 * which is all that AES-GCM needs.
 */
public final class EspTrailer {
    /** The number of bytes to a multiple of which the plaintext is padded. */
    public static final int ALIGNMENT = 4;

    /** The trailer length without padding, in bytes. */
    public static final int MIN_LENGTH = 2;
    /** The trailer length with maximum padding, in bytes. */
    public static final int MAX_LENGTH = MIN_LENGTH + ALIGNMENT - 1;

    private EspTrailer() {}

    /** Returns the trailer length, 2 to 5 bytes, for a payload of {@code payload} bytes. */
    public static int lengthAfter(int payload) {
        return MIN_LENGTH + (-(payload + MIN_LENGTH) & ALIGNMENT - 1);
    }

    /**
     * Writes the trailer.
     *
     * @param at the offset of the end of the payload
     * @param length the trailer length returned by {@link #lengthAfter}
     */
    public static void write(Memory memory, int at, int length, int nextHeader) {
        int padding = length - MIN_LENGTH;
        for (int i = 0; i < padding; i++) {
            memory.u8(at + i, i + 1);
        }
        memory.u8(at + padding, padding);
        memory.u8(at + padding + 1, nextHeader);
    }

    /**
     * Returns the trailer's Next Header field, which identifies the payload protocol. The decrypted data starts at
     * offset {@code at} and is {@code length} bytes long, which must be at least {@value #MIN_LENGTH}.
     */
    public static int nextHeader(Memory memory, int at, int length) {
        return memory.u8(at + length - 1);
    }

    /**
     * Returns the payload length, excluding the ESP trailer. The decrypted data starts at offset {@code at} and is
     * {@code length} bytes long, which must be at least {@value #MIN_LENGTH}.
     *
     * @return the payload length, or -1 if the padding is longer than the plaintext or has invalid contents
     */
    public static int payloadLength(Memory memory, int at, int length) {
        int padding = memory.u8(at + length - MIN_LENGTH);
        int payload = length - MIN_LENGTH - padding;
        if (payload < 0) {
            return -1;
        }
        for (int i = 0; i < padding; i++) {
            if (memory.u8(at + payload + i) != i + 1) {
                return -1;
            }
        }
        return payload;
    }
}
