package io.dunlin.node.nat.traversal;

import io.dunlin.common.crypto.Hkdf;
import io.dunlin.ipsec.secret.KeyProviders;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Optional;
import java.util.random.RandomGenerator;
import javax.crypto.KeyAgreement;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * The X25519 key of a node (RFC 7748), from which the frame keys and relay tickets of each pair derive. It is never stored.
 * Gossip distributes the public keys, so a pair needs no handshake.
 *
 * <p>Each direction takes 40 bytes from HKDF-SHA256 (RFC 5869). The input is the shared secret, without a salt. The
 * info is {@value #LABEL}, the sender's and the receiver's public key, the sender's name, a zero byte, and the
 * receiver's name. The first 32 bytes are the frame key, and the last 7 are the ticket.
 */
final class KeyExchange {
    static final int KEY_LENGTH = 32;

    private static final String LABEL = "dunlin paths 1";
    private static final long TICKET_MASK = (1L << 56) - 1;
    private static final BigInteger BASE_POINT = BigInteger.valueOf(9);

    /** The secrets of one direction of a pair. The ticket identifies the sender when the receiver acts as its relay. */
    record Direction(SecretKey key, long ticket) {}

    record PairKeys(Direction out, Direction in) {}

    private final String name;
    private final KeyFactory factory;
    private final PrivateKey privateKey;
    private final byte[] publicKey;

    KeyExchange(String name, RandomGenerator random) {
        this.name = name;
        var scalar = new byte[KEY_LENGTH];
        random.nextBytes(scalar);
        try {
            factory = KeyFactory.getInstance("X25519", KeyProviders.of("X25519"));
            privateKey = factory.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, scalar));
            publicKey = multiply(BASE_POINT);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK lacks X25519, which paths need", e);
        }
    }

    byte[] publicKey() {
        return publicKey.clone();
    }

    /** Returns the keys shared with a peer, or nothing if its public key has the wrong length or a small order. */
    Optional<PairKeys> agree(String peer, ByteBuffer peerKey) {
        if (peerKey.remaining() != KEY_LENGTH) {
            return Optional.empty();
        }
        var theirs = new byte[KEY_LENGTH];
        peerKey.get(peerKey.position(), theirs);
        var bigEndian = new byte[KEY_LENGTH];
        for (int i = 0; i < KEY_LENGTH; i++) {
            bigEndian[i] = theirs[KEY_LENGTH - 1 - i];
        }
        try {
            byte[] secret = multiply(new BigInteger(1, bigEndian).clearBit(255));
            return Optional.of(new PairKeys(
                    derive(secret, publicKey, theirs, name + '\0' + peer),
                    derive(secret, theirs, publicKey, peer + '\0' + name)));
        } catch (InvalidKeyException smallOrder) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot derive the path keys for node " + peer, e);
        }
    }

    private byte[] multiply(BigInteger point) throws GeneralSecurityException {
        var agreement = KeyAgreement.getInstance("X25519", KeyProviders.of("X25519"));
        agreement.init(privateKey);
        agreement.doPhase(factory.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, point)), true);
        return agreement.generateSecret();
    }

    private static Direction derive(byte[] secret, byte[] senderKey, byte[] receiverKey, String names) {
        byte[] text = names.getBytes(StandardCharsets.UTF_8);
        byte[] info = ByteBuffer.allocate(LABEL.length() + 2 * KEY_LENGTH + text.length)
                .put(LABEL.getBytes(StandardCharsets.US_ASCII))
                .put(senderKey)
                .put(receiverKey)
                .put(text)
                .array();
        byte[] bytes = Hkdf.derive(new byte[0], info, KEY_LENGTH + Long.BYTES, secret);
        long ticket = ByteBuffer.wrap(bytes).getLong(KEY_LENGTH) & TICKET_MASK;
        return new Direction(new SecretKeySpec(bytes, 0, KEY_LENGTH, "AES"), ticket);
    }
}
