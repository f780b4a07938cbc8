package io.dunlin.ipsec.rotation.internal;

import io.dunlin.common.crypto.Hkdf;
import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.internal.KeyDerivation;
import io.dunlin.ipsec.secret.SecretBytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * A cluster key in the {@link KeyRing}. It is never used to encrypt packets directly, but to derive the key for each
 * security association. The key is stored off-heap and wiped on close.
 *
 * <p>Thread-safe.
 */
public final class RingKey implements AutoCloseable {
    static final int AES_128_LENGTH = 16;
    static final int AES_256_LENGTH = 32;

    private static final byte[] PAIR_CONTEXT = "dunlin pair 1".getBytes(StandardCharsets.UTF_8);

    private final KeyId id;
    private final SecretBytes key;

    /**
     * Copies the key from an array, and wipes the array.
     *
     * @param key the key, 16 or 32 bytes that are not all zero
     */
    public RingKey(KeyId id, byte[] key) {
        checkLength(key.length);
        this.id = Objects.requireNonNull(id, "id");
        this.key = new SecretBytes(key, key.length);
        Arrays.fill(key, (byte) 0);
    }

    /** Generates a random key of {@code length} bytes. */
    static RingKey random(KeyId id, int length, RandomGenerator random) {
        var key = new byte[length];
        random.nextBytes(key);
        return new RingKey(id, key);
    }

    public static void checkLength(int length) {
        if (!isValidLength(length)) {
            throw new IllegalArgumentException("invalid cluster key length of " + length + " bytes: expected 16 or 32");
        }
    }

    static boolean isValidLength(int length) {
        return length == AES_128_LENGTH || length == AES_256_LENGTH;
    }

    public KeyId id() {
        return id;
    }

    int length() {
        return key.length();
    }

    /** Returns a copy of the key bytes, which the caller must wipe. */
    byte[] copy() {
        return key.copy();
    }

    /** Derives the key for traffic from {@code sender} to {@code receiver}. */
    SaKey derive(Incarnation sender, Incarnation receiver) {
        byte[] bytes = copy();
        try {
            return KeyDerivation.derive(
                    bytes,
                    id.epoch(),
                    sender.name(),
                    receiver.name(),
                    sender.boot().array(),
                    receiver.boot().array());
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    /**
     * Derives a purpose-specific subkey. All nodes that have this key derive the same subkey. The caller must wipe it.
     */
    byte[] derive(String purpose) {
        byte[] bytes = copy();
        try {
            return KeyDerivation.derive(bytes, id.epoch(), purpose);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    /**
     * Derives a pair key, which takes the place of this key between two nodes. It has the same ID and length.
     *
     * @param secret the secret of their key exchange, which this method wipes
     * @param transcript the digest of the exchange
     */
    RingKey mix(byte[] secret, byte[] transcript) {
        return pairKey(secret, copy(), transcript, length());
    }

    /**
     * Derives a pair key that has only its ID in common with this key. Any member can supply the bytes of a cluster key,
     * and could break a {@linkplain #mix mixed} pair key by giving each of its two nodes different ones.
     */
    RingKey replace(byte[] secret, byte[] transcript, int length) {
        return pairKey(secret, new byte[0], transcript, length);
    }

    private RingKey pairKey(byte[] secret, byte[] bytes, byte[] transcript, int length) {
        try {
            return new RingKey(id, Hkdf.derive(PAIR_CONTEXT, transcript, length, secret, bytes));
        } finally {
            Arrays.fill(bytes, (byte) 0);
            Arrays.fill(secret, (byte) 0);
        }
    }

    /** Returns the key ID, without any key material. */
    @Override
    public String toString() {
        return "ring key " + id;
    }

    @Override
    public void close() {
        key.close();
    }
}
