package io.dunlin.ipsec;

import io.dunlin.ipsec.aead.Aead;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.ipsec.wire.EspTrailer;
import io.dunlin.vxlan.wire.Memory;

/**
 * Encrypts payloads into ESP packets of one security association (RFC 4303 section 3.3), in place or into another
 * buffer. The IV is derived from the sequence number and is therefore unique, as RFC 4106 section 3.1 requires. Not
 * thread-safe. Does not allocate, unless the AES-GCM implementation does.
 */
public final class EspSeal implements AutoCloseable {
    private final OutboundSa sa;
    private final GcmNonce nonce;
    private final Aead aead;

    public EspSeal(OutboundSa sa, AeadEngine engine) {
        this.sa = sa;
        this.nonce = new GcmNonce(sa.key().salt(), sa.spi(), sa.isExtended());
        this.aead = sa.key().cipher(engine);
    }

    /** Returns the length in bytes of the ESP packet for a payload of {@code payload} bytes. */
    public static int sealedLength(int payload) {
        return EspHeader.LENGTH + payload + EspTrailer.lengthAfter(payload) + Aead.TAG_LENGTH;
    }

    /**
     * Reserves sequence numbers for {@code count} packets and returns the first. Returns 0 if the association is
     * exhausted and must not be used for sending.
     */
    public long take(int count) {
        return sa.reserve(count);
    }

    /**
     * Encrypts one packet.
     *
     * @param from the offset of the payload
     * @param payload the payload length; up to {@value EspTrailer#MAX_LENGTH} bytes after the payload are overwritten
     * @param to the offset of the ESP packet, which needs {@link #sealedLength} bytes; it must be either
     *     {@value EspHeader#LENGTH} bytes before the payload or not overlap it
     * @param sequence a sequence number reserved with {@link #take} and never used before
     * @param nextHeader the protocol of the payload
     */
    public void seal(Memory memory, int from, int payload, int to, long sequence, int nextHeader) {
        int trailer = EspTrailer.lengthAfter(payload);
        long iv = sa.iv(sequence);
        EspHeader.write(memory, to, sa.spi().value(), (int) sequence, iv);
        EspTrailer.write(memory, from + payload, trailer, nextHeader);
        nonce.set(sequence, iv);
        aead.seal(memory, from, payload + trailer, to + EspHeader.LENGTH, nonce.memory(), nonce.aadLength());
    }

    @Override
    public void close() {
        aead.close();
    }
}
