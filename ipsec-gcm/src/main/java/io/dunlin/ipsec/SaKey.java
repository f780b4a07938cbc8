package io.dunlin.ipsec;

import io.dunlin.ipsec.aead.Aead;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.secret.SecretBytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The AES-GCM key and salt (RFC 4106 section 8.1) of a security association, which covers one direction of traffic
 * between two nodes. The key is stored off-heap and wiped on close. Thread-safe.
 */
public final class SaKey implements AutoCloseable {
    /** The length in bytes of the salt, which follows the AES key in the keying material. */
    public static final int SALT_LENGTH = 4;

    private final SecretBytes key;
    private final int salt;
    private @Nullable OutboundSa latestSender;

    /**
     * Copies the key and salt from an array, and wipes the array.
     *
     * @param keyAndSalt a key of 16 or 32 bytes, followed by 4 bytes of salt
     * @throws IllegalArgumentException if the array has any other length, or the key consists of zeros, as it does
     *     if the array is used a second time
     */
    public SaKey(byte[] keyAndSalt) {
        int length = keyAndSalt.length - SALT_LENGTH;
        if (length != 16 && length != 32) {
            throw new IllegalArgumentException("invalid key and salt length of " + keyAndSalt.length
                    + " bytes: expected 20 (AES-128) or 36 (AES-256)");
        }
        key = new SecretBytes(keyAndSalt, length);
        salt = ByteBuffer.wrap(keyAndSalt).getInt(length);
        Arrays.fill(keyAndSalt, (byte) 0);
    }

    /** Returns a new cipher with this key. */
    Aead cipher(AeadEngine engine) {
        return key.use(engine::withKey);
    }

    /** Records a new association that sends with this key, unless it would repeat the nonces of the previous one. */
    synchronized void addSender(OutboundSa sender) {
        if (latestSender != null && sender.repeatsNoncesOf(latestSender)) {
            throw new IllegalArgumentException("SPI " + sender.spi() + " would repeat the nonces of an earlier outbound"
                    + " association with the same key: expected a fresh key, or a random IV mask");
        }
        latestSender = sender;
    }

    int salt() {
        return salt;
    }

    /**
     * Returns the secret key and salt in hexadecimal with a 0x prefix, as packet analyzers need them for decryption.
     * Show the result only at a user's explicit request.
     */
    public String reveal() {
        var digits = new StringBuilder("0x");
        for (byte each : key.copy()) {
            digits.append("%02x".formatted(each));
        }
        return digits.append("%08x".formatted(salt)).toString();
    }

    /** Returns the algorithm name, without any key material. */
    @Override
    public String toString() {
        return "AES-" + 8 * key.length();
    }

    @Override
    public void close() {
        key.close();
    }
}
