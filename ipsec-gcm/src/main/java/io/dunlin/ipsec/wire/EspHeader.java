package io.dunlin.ipsec.wire;

import io.dunlin.vxlan.wire.Memory;

/**
 * ESP header (RFC 4303 section 2) including the AES-GCM IV (RFC 4106 section 3).
 *
 * <pre>{@code
 *  0                   1                   2                   3
 *  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |               Security Parameters Index (SPI)                 |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |            Sequence Number (low-order 32 bits)               |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                                                               |
 * |                    Initialization Vector                      |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * }</pre>
 *
 * <p>The constants that are named after fields are byte offsets from the start of the header, and {@code at} is the
 * offset of that start in the memory.
 */
public final class EspHeader {
    public static final int SPI = 0;
    public static final int SEQUENCE = 4;
    public static final int IV = 8;

    /** The header length in bytes, including the IV. */
    public static final int LENGTH = 16;

    private EspHeader() {}

    /**
     * Returns whether {@code available} bytes are enough for an ESP header. Call this first: the accessors do not check
     * the packet length.
     */
    public static boolean checkLength(int available) {
        return available >= LENGTH;
    }

    public static int spi(Memory memory, int at) {
        return memory.i32(at + SPI);
    }

    /** Returns the low 32 bits of the sequence number. */
    public static int sequence(Memory memory, int at) {
        return memory.i32(at + SEQUENCE);
    }

    public static long iv(Memory memory, int at) {
        return memory.i64(at + IV);
    }

    /** Writes the 16-byte header, including the IV. */
    public static void write(Memory memory, int at, int spi, int sequence, long iv) {
        memory.i32(at + SPI, spi);
        memory.i32(at + SEQUENCE, sequence);
        memory.i64(at + IV, iv);
    }
}
