package io.dunlin.node.nat.traversal;

import io.dunlin.node.nat.traversal.KeyExchange.PairKeys;
import io.dunlin.node.packet.routes.ControlListener;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts and authenticates control frames with AES-256-GCM, and rejects replayed ones. Not thread-safe.
 *
 * <pre>
 * 0x50 | sender's node ID (8) | sequence number (8) | encrypted {@link Frame} | tag (16)
 * </pre>
 *
 * The first 17 bytes are the associated data. The nonce is four zero bytes and the sequence number.
 */
final class FrameCipher {
    private static final int SENDER_OFFSET = 1;
    private static final int SEQUENCE_OFFSET = 9;
    private static final int HEADER_LENGTH = 17;
    private static final int TAG_LENGTH = 16;
    private static final int NONCE_LENGTH = 12;

    static final int OVERHEAD = HEADER_LENGTH + TAG_LENGTH;

    /** The number of later frames that may overtake a frame before it is taken for a replay. */
    static final int WINDOW = 128;

    /** The keys and sequence numbers of one pair. */
    static final class Session {
        final PairKeys keys;
        private long sent;
        private long highest;

        /** The highest sequence number received for each remainder modulo the window size. */
        private final long[] received = new long[WINDOW];

        private Session(PairKeys keys, long sent) {
            this.keys = keys;
            this.sent = sent;
        }
    }

    /**
     * An authentic frame.
     *
     * @param isLatest whether the frame was sent after all others that have arrived
     */
    record Received(Frame frame, boolean isLatest) {}

    private final long self;
    private final Cipher cipher;
    private long totalSent;

    FrameCipher(long self) {
        this.self = self;
        try {
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java platform supports AES-GCM", e);
        }
    }

    /**
     * Starts a session. A peer that leaves and returns has the same keys as before, so the sequence numbers start above
     * all that any session has used.
     */
    Session newSession(PairKeys keys) {
        return new Session(keys, totalSent);
    }

    /** Returns the node ID that a frame claims as its sender, or 0 if it is too short or not a control frame. */
    static long sender(byte[] bytes) {
        boolean isFrame = bytes.length >= OVERHEAD && bytes[0] == ControlListener.FRAME_TYPE;
        return isFrame ? ByteBuffer.wrap(bytes).getLong(SENDER_OFFSET) : 0;
    }

    byte[] encrypt(Session session, byte[] plaintext) {
        totalSent++;
        session.sent++;
        var bytes = new byte[OVERHEAD + plaintext.length];
        ByteBuffer.wrap(bytes).put(ControlListener.FRAME_TYPE).putLong(self).putLong(session.sent);
        try {
            cipher.init(Cipher.ENCRYPT_MODE, session.keys.out().key(), nonce(session.sent));
            cipher.updateAAD(bytes, 0, HEADER_LENGTH);
            cipher.doFinal(plaintext, 0, plaintext.length, bytes, HEADER_LENGTH);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt a control frame", e);
        }
        return bytes;
    }

    /** Decrypts a frame that has a {@link #sender}. Returns nothing if it is forged, replayed or malformed. */
    Optional<Received> decrypt(Session session, byte[] bytes) {
        long sequence = ByteBuffer.wrap(bytes).getLong(SEQUENCE_OFFSET);
        int slot = Math.floorMod(sequence, WINDOW);
        if (sequence <= session.received[slot] || sequence <= session.highest - WINDOW) {
            return Optional.empty();
        }
        byte[] plaintext;
        try {
            cipher.init(Cipher.DECRYPT_MODE, session.keys.in().key(), nonce(sequence));
            cipher.updateAAD(bytes, 0, HEADER_LENGTH);
            plaintext = cipher.doFinal(bytes, HEADER_LENGTH, bytes.length - HEADER_LENGTH);
        } catch (AEADBadTagException forged) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot decrypt a control frame", e);
        }
        session.received[slot] = sequence;
        session.highest = Math.max(session.highest, sequence);
        return Frame.decode(plaintext).map(frame -> new Received(frame, sequence == session.highest));
    }

    private static GCMParameterSpec nonce(long sequence) {
        var nonce = ByteBuffer.allocate(NONCE_LENGTH).putInt(0).putLong(sequence);
        return new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, nonce.array());
    }
}
