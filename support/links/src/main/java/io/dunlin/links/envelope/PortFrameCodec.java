package io.dunlin.links.envelope;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.transport.internal.Transport.Framer;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.Keys;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.Refused;
import io.dunlin.gossip.wire.internal.StreamCodec;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the frames that routing sends to a gossip port. No memberlist message starts with their first
 * bytes. An envelope adds 51 bytes, so the largest gossip packet still fits in an Ethernet frame over IPv6.
 * <pre>
 *   0xE7 │ length of the frame (4) │ sender (8) │ envelope │ tag (16)
 *   0xE8 │ dial-back token (16)
 * </pre>
 *
 * <p>The tag is a truncated HMAC-SHA256 of everything before it. Its key is derived from the primary gossip key and the
 * cluster's label, and any installed key is accepted. Not thread-safe.
 */
public final class PortFrameCodec {
    private static final byte SIGNED = (byte) 0xE7;
    private static final byte DIAL_BACK = (byte) 0xE8;
    private static final int DIAL_BACK_LENGTH = 1 + PortFrame.TOKEN_LENGTH;
    private static final int PREFIX = 1 + Integer.BYTES;
    private static final int TAG = 16;
    private static final int MIN_SIGNED = PREFIX + Long.BYTES + Envelope.HEADER + TAG;

    /** The longest encrypted stream message, with room for its label and headers. */
    private static final int MAX_SIGNED = StreamCodec.MAX_WRAPPED + 1024;

    private static final String HMAC = "HmacSHA256";

    private final byte[] context;
    private final @Nullable Keys keys;
    private @Nullable Mac mac;

    /**
     * Creates a codec.
     *
     * @param keys the gossip keys, or null if there are none, in which case only dial-back tokens are accepted
     */
    public PortFrameCodec(String label, @Nullable Keys keys) {
        this.context = ("dunlin gossip envelope " + label).getBytes(UTF_8);
        this.keys = keys;
    }

    /** Returns whether a packet or stream that starts with this byte is a frame. */
    public static boolean isFrame(byte first) {
        return first == SIGNED || first == DIAL_BACK;
    }

    /** Implements {@link Framer} for a stream that starts with a frame. */
    public static int frameLength(byte[] bytes, int length) {
        if (bytes[0] == DIAL_BACK) {
            return DIAL_BACK_LENGTH;
        }
        if (length < PREFIX) {
            return Framer.INCOMPLETE;
        }
        int declared = ByteBuffer.wrap(bytes).getInt(1);
        return declared < MIN_SIGNED || declared > MAX_SIGNED ? Framer.MALFORMED : declared;
    }

    /**
     * Encodes a frame.
     *
     * @throws IllegalStateException if the frame needs a signature, and there is no key
     */
    public byte[] encode(PortFrame frame) {
        return switch (frame) {
            case PortFrame.DialBack(Bytes token) ->
                ByteBuffer.allocate(DIAL_BACK_LENGTH)
                        .put(DIAL_BACK)
                        .put(token.array())
                        .array();
            case PortFrame.Signed(long sender, Envelope envelope) -> sign(sender, envelope);
        };
    }

    private byte[] sign(long sender, Envelope envelope) {
        if (keys == null) {
            throw new IllegalStateException("an envelope cannot be signed without a gossip key");
        }
        var out = ByteBuffer.allocate(MIN_SIGNED + envelope.payload().length());
        envelope.write(out.put(SIGNED).putInt(out.capacity()).putLong(sender));
        byte[] tag = null;
        while (tag == null) { // The primary key may be replaced and removed concurrently.
            tag = tag(keys.primary(), out.array());
        }
        return out.put(tag).array();
    }

    public PortFrame decode(byte[] frame) throws ProtocolException {
        if (frame.length == 0 || !isFrame(frame[0]) || frameLength(frame, frame.length) != frame.length) {
            throw new ProtocolException("routing frame of " + frame.length + " bytes has the wrong length");
        }
        if (frame[0] == DIAL_BACK) {
            return new PortFrame.DialBack(Bytes.wrap(Arrays.copyOfRange(frame, 1, frame.length)));
        }
        if (keys == null) {
            throw new ProtocolException(Refused.ENCRYPTED, "envelope is signed, but no key ring is configured");
        }
        byte[] received = Arrays.copyOfRange(frame, frame.length - TAG, frame.length);
        for (KeyRing.Key key : keys.keys()) {
            if (MessageDigest.isEqual(received, tag(key, frame))) {
                var in = ByteBuffer.wrap(frame, PREFIX, frame.length - PREFIX - TAG);
                return new PortFrame.Signed(in.getLong(), Envelope.read(in));
            }
        }
        throw new ProtocolException(Refused.NO_KEY_FITS, "no installed key has signed the envelope");
    }

    /** Returns the tag of a frame, or null if the key has been removed. */
    private byte @Nullable [] tag(KeyRing.Key key, byte[] frame) {
        byte[] secret = key.getEncoded();
        if (secret == null) {
            return null;
        }
        try {
            if (mac == null) {
                mac = Mac.getInstance(HMAC);
            }
            mac.init(new SecretKeySpec(secret, HMAC));
            mac.init(new SecretKeySpec(mac.doFinal(context), HMAC));
            mac.update(frame, 0, frame.length - TAG);
            return Arrays.copyOf(mac.doFinal(), TAG);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC-SHA256 is not available in this JDK", e);
        } finally {
            Arrays.fill(secret, (byte) 0);
        }
    }
}
