package io.dunlin.ipsec;

import io.dunlin.ipsec.aead.Aead;
import io.dunlin.vxlan.wire.Memory;

/**
 * Holds the per-packet AES-GCM parameters. The nonce consists of the salt and the IV (RFC 4106 section 4). The
 * additional authenticated data consists of the SPI and the sequence number (section 5), and is 8 bytes long, or 12
 * with extended sequence numbers.
 */
final class GcmNonce {
    private static final int IV = Aead.NONCE + SaKey.SALT_LENGTH;
    private static final int SEQUENCE = Aead.AAD + Integer.BYTES;

    private final Memory memory;
    private final int sequenceBytes;

    GcmNonce(int salt, Spi spi, boolean isExtended) {
        memory = Memory.allocate(SEQUENCE + Long.BYTES);
        memory.i32(Aead.NONCE, salt);
        memory.i32(Aead.AAD, spi.value());
        this.sequenceBytes = isExtended ? Long.BYTES : Integer.BYTES;
    }

    void set(long sequence, long iv) {
        memory.i64(IV, iv);
        // Shift instead of branching, so that the same JIT-compiled code handles 32-bit and 64-bit sequence numbers.
        memory.i64(SEQUENCE, sequence << Long.SIZE - sequenceBytes * Byte.SIZE);
    }

    Memory memory() {
        return memory;
    }

    int aadLength() {
        return Integer.BYTES + sequenceBytes;
    }
}
