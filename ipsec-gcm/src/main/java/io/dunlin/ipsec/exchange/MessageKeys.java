package io.dunlin.ipsec.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.crypto.Sha256;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.security.spec.InvalidKeySpecException;
import java.util.Arrays;

/**
 * A node's X25519 key pair, from which it derives an HMAC key with each peer. Those keys only authenticate messages, so
 * they need no forward secrecy and last until the node stops. Thread-safe.
 */
public final class MessageKeys {
    public static final int SHARE_LENGTH = HybridKem.X25519_LENGTH;
    public static final int TAG_LENGTH = 16;

    private static final byte[] CONTEXT = "dunlin message key 1".getBytes(UTF_8);

    private final KeyPair own;

    MessageKeys(KeyPair own) {
        this.own = own;
    }

    /** Returns the public key. */
    public byte[] share() {
        return HybridKem.raw(own.getPublic(), SHARE_LENGTH);
    }

    /**
     * Returns the key that this node has in common with the owner of a share.
     *
     * @throws InvalidKeyException if the share is invalid
     */
    public byte[] agree(byte[] share) throws InvalidKeyException {
        try {
            byte[] secret = HybridKem.agree(own.getPrivate(), share);
            byte[] key = Sha256.hmac(CONTEXT, secret);
            Arrays.fill(secret, (byte) 0);
            return key;
        } catch (InvalidKeyException | InvalidKeySpecException e) {
            throw new InvalidKeyException("invalid key share", e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not provide X25519", e);
        }
    }

    /** Returns the truncated HMAC-SHA-256 of some data. */
    public static byte[] tag(byte[] key, byte[] data) {
        return Arrays.copyOf(Sha256.hmac(key, data), TAG_LENGTH);
    }
}
