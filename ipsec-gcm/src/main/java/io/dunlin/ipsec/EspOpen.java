package io.dunlin.ipsec;

import io.dunlin.ipsec.aead.Aead;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.internal.EspTrailer;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.vxlan.wire.Memory;

/**
 * Authenticates and decrypts the ESP packets of one security association in place (RFC 4303 section 3.4).
 * Thread-safe, but it decrypts one packet at a time, so give each worker its own.
 * Does not allocate, unless the AES-GCM implementation does.
 */
public final class EspOpen implements AutoCloseable {
    /**
     * The error code returned for a packet that is too short, is not padded to four bytes, or has an invalid trailer.
     */
    public static final int MALFORMED = -1;
    /** The error code returned for a packet that is a replay, or is older than the replay window. */
    public static final int REPLAYED = -2;
    /**
     * The error code returned for a packet that failed authentication: it was encrypted with another key or modified in
     * transit.
     */
    public static final int NOT_AUTHENTIC = -3;
    /**
     * The error code returned for a payload with an unexpected protocol. This includes dummy packets, which must be
     * dropped silently (RFC 4303 section 2.6).
     */
    public static final int OTHER_PROTOCOL = -4;

    private static final int MIN_LENGTH = EspHeader.LENGTH + EspTrailer.ALIGNMENT + Aead.TAG_LENGTH;

    private final InboundSa sa;
    private final GcmNonce nonce;

    /** The cipher, whose monitor also guards the nonce and {@link #single}. */
    private final Aead aead;

    private final long[] single = new long[1];

    /** Creates a cipher with its own copy of the association's key. The caller still owns the {@link SaKey}. */
    public EspOpen(InboundSa sa, AeadEngine engine) {
        this.sa = sa;
        this.nonce = new GcmNonce(sa.key().salt(), sa.spi(), sa.isExtended());
        this.aead = sa.key().cipher(engine);
    }

    /**
     * Authenticates and decrypts a packet that carries this association's SPI.
     *
     * @param at the offset of the packet; the decrypted payload starts {@value EspHeader#LENGTH} bytes later
     * @param length the packet length, in bytes
     * @param nextHeader the expected protocol of the payload
     * @return the payload length, or one of this class's negative error constants
     */
    public int open(Memory memory, int at, int length, int nextHeader) {
        synchronized (aead) {
            single[0] = decrypt(memory, at, length);
            if (single[0] < 0) {
                return (int) single[0];
            }
            accept(single, 1);
            return single[0] == 0 ? REPLAYED : payloadLength(memory, at, length, nextHeader);
        }
    }

    /**
     * Performs the first step of {@link #open} for a packet of a batch. <b>The packet may still be a replay</b>, so its
     * number must pass {@link #accept} before its payload is used.
     *
     * @return the sequence number, or one of this class's negative error constants
     */
    public long decrypt(Memory memory, int at, int length) {
        if (length < MIN_LENGTH || length % EspTrailer.ALIGNMENT != 0) {
            return MALFORMED;
        }
        long iv = EspHeader.iv(memory, at);
        long sequence = sa.sequenceOf(EspHeader.sequence(memory, at), iv);
        if (sequence == 0) {
            return REPLAYED;
        }
        int text = at + EspHeader.LENGTH;
        int textLength = length - EspHeader.LENGTH - Aead.TAG_LENGTH;
        synchronized (aead) {
            nonce.set(sequence, iv);
            return aead.open(memory, text, textLength, nonce.memory(), nonce.aadLength()) ? sequence : NOT_AUTHENTIC;
        }
    }

    /**
     * Performs the second step of {@link #open} for a whole batch, and takes the association's lock only once.
     *
     * @param sequences begins with {@code count} numbers from {@link #decrypt}; those of replays, and error codes,
     *     are replaced with 0
     */
    public void accept(long[] sequences, int count) {
        sa.accept(sequences, count);
    }

    /** Performs the last step of {@link #open} for an accepted packet, with the same parameters and result. */
    public static int payloadLength(Memory memory, int at, int length, int nextHeader) {
        int text = at + EspHeader.LENGTH;
        int textLength = length - EspHeader.LENGTH - Aead.TAG_LENGTH;
        if (EspTrailer.nextHeader(memory, text, textLength) != nextHeader) {
            return OTHER_PROTOCOL;
        }
        int payload = EspTrailer.payloadLength(memory, text, textLength);
        return payload < 0 ? MALFORMED : payload;
    }

    /** Wipes this object's copy of the key. */
    @Override
    public void close() {
        aead.close();
    }
}
