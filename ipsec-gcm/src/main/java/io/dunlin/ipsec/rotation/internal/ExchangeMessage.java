package io.dunlin.ipsec.rotation.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.crypto.Sha256;
import io.dunlin.ipsec.exchange.HybridKem;
import io.dunlin.ipsec.internal.KeyDerivation;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * One of the two messages of a key exchange, before fragmentation. It contains no secret. Numbers are big-endian.
 * <pre>
 * type (1) │ from (16) │ to (16) │ key id (16) │ share (1216 or 1120) │ proof (0 to 2048)
 * </pre>
 *
 * <p>The types of a request and its reply are 1 and 2 if the pair key is mixed with the cluster key. They are 3 and 4 for
 * an independent pair key of 16 bytes, and 5 and 6 for one of 32 bytes.
 *
 * @param from the sender's boot ID
 * @param to the receiver's boot ID
 * @param key the cluster key that the exchange belongs to
 * @param keyLength the length of an independent pair key, or {@link #MIXED}
 * @param share the sender's {@link HybridKem} share
 * @param proof the result of {@link PeerAuthenticator#sign} for the {@linkplain #transcript transcript}
 */
@SuppressWarnings("ArrayRecordComponent") // the arrays are never modified, and messages are never compared
record ExchangeMessage(boolean isReply, BootId from, BootId to, KeyId key, int keyLength, byte[] share, byte[] proof) {
    static final int MIXED = 0;

    private static final int MAX_TYPE = 6;
    private static final int BYTES_PER_TYPE = 8;
    private static final int HEADER = 1 + 2 * KeyDerivation.BOOT_ID_LENGTH + 2 * Long.BYTES;
    private static final byte[] CONTEXT = "dunlin key exchange 1".getBytes(UTF_8);

    ExchangeMessage withProof(byte[] other) {
        return new ExchangeMessage(isReply, from, to, key, keyLength, share, other);
    }

    /**
     * Returns the SHA-256 digest that the sender signs. It covers both names, and the whole message except its proof.
     *
     * @param previous for a reply, the transcript of the request; empty for a request
     */
    byte[] transcript(String sender, String receiver, byte[] previous) {
        return digest(CONTEXT, sender.getBytes(UTF_8), receiver.getBytes(UTF_8), previous)
                .digest(withProof(new byte[0]).encode());
    }

    /** Starts a SHA-256 digest with a context string, and with fields that are each preceded by their length. */
    static MessageDigest digest(byte[] context, byte[]... fields) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(context);
        for (byte[] field : fields) {
            digest.update(
                    ByteBuffer.allocate(Integer.BYTES).putInt(field.length).array());
            digest.update(field);
        }
        return digest;
    }

    byte[] encode() {
        return ByteBuffer.allocate(HEADER + share.length + proof.length)
                .put((byte) (keyLength / BYTES_PER_TYPE + (isReply ? 2 : 1)))
                .put(from.array())
                .put(to.array())
                .putLong(key.epoch())
                .putLong(key.tag())
                .put(share)
                .put(proof)
                .array();
    }

    static ExchangeMessage decode(byte[] data) throws MalformedMessageException {
        if (data.length == 0 || data[0] < 1 || data[0] > MAX_TYPE) {
            throw new MalformedMessageException("unknown key exchange message type");
        }
        boolean isReply = data[0] % 2 == 0;
        int keyLength = (data[0] - (isReply ? 2 : 1)) * BYTES_PER_TYPE;
        var share = new byte[isReply ? HybridKem.RESPONDER_SHARE_LENGTH : HybridKem.INITIATOR_SHARE_LENGTH];
        int proofLength = data.length - HEADER - share.length;
        if (proofLength < 0 || proofLength > PeerAuthenticator.MAX_PROOF_LENGTH) {
            throw new MalformedMessageException("invalid key exchange message length of " + data.length + " bytes");
        }
        var in = ByteBuffer.wrap(data, 1, data.length - 1);
        var from = new BootId(in.getLong(), in.getLong());
        var to = new BootId(in.getLong(), in.getLong());
        KeyId key;
        try {
            key = new KeyId(in.getLong(), in.getLong());
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException(String.valueOf(e.getMessage()));
        }
        var proof = new byte[proofLength];
        in.get(share).get(proof);
        return new ExchangeMessage(isReply, from, to, key, keyLength, share, proof);
    }
}
