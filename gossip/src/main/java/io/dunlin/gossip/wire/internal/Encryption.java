package io.dunlin.gossip.wire.internal;

import static java.util.Objects.requireNonNull;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.Keys;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Provider;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * Implements memberlist's message encryption, which is AES-GCM with random nonces:
 * <pre>
 *   version, 1 byte | nonce, 12 | ciphertext | tag, 16
 * </pre>
 * Version 0 adds 1 to 16 bytes of PKCS #7 padding to the plaintext; version 1 has no padding. Both versions are
 * accepted. Random nonces limit how many messages one key can safely encrypt: among 2^32 nonces, the probability of a
 * collision is 2^−33 (NIST SP 800-38D, 8.3).
 *
 * <p>The version byte is not authenticated. If an attacker changes it, the receiver either treats padding as plaintext,
 * or strips trailing plaintext that looks like padding. Apart from replaying packets, that is the only attack possible
 * without a key.
 *
 * <p>Thread-safe. The ciphers are reused, and two threads in one of them could repeat a nonce.
 */
public final class Encryption {
    static final int PADDED = 0;
    static final int PLAIN = 1;
    /** The maximum encryption overhead in bytes, indexed by encryption version. */
    private static final int[] OVERHEAD = {45, 29};

    private static final String TRANSFORMATION = "AES/GCM/NoPadding";
    private static final int NONCE_OFFSET = 1;
    private static final int CIPHERTEXT_OFFSET = 13;
    private static final int TAG_LENGTH = 16;
    private static final int BLOCK = 16;

    private final Keys keys;
    private final int version;
    private final RandomGenerator nonces;
    private final Cipher encryptCipher;
    private final Cipher decryptCipher;
    private final byte[] nonce = new byte[CIPHERTEXT_OFFSET - NONCE_OFFSET];

    /** Returns an instance for {@code keys}, or null if {@code keys} is null. */
    static @Nullable Encryption of(@Nullable Keys keys, int version, RandomGenerator nonces) {
        return keys == null ? null : new Encryption(keys, version, nonces);
    }

    Encryption(Keys keys, int version, RandomGenerator nonces) {
        this.keys = keys;
        this.version = version;
        this.nonces = requireNonNull(nonces, "nonces");
        this.encryptCipher = newCipher();
        this.decryptCipher = newCipher();
    }

    Keys keys() {
        return keys;
    }

    /** Returns the encryption version that is used with the given protocol version. */
    static int versionFor(int protocol) {
        return protocol < 2 ? PADDED : PLAIN;
    }

    int overhead() {
        return OVERHEAD[version];
    }

    int encryptedLength(int text) {
        return CIPHERTEXT_OFFSET + text + paddingOf(text) + TAG_LENGTH;
    }

    private int paddingOf(int text) {
        return version == PADDED ? BLOCK - text % BLOCK : 0;
    }

    /**
     * Encrypts the plaintext {@code text} into {@code out}, starting at {@code offset}.
     *
     * @param by the encryption key. If it is null or has been wiped, the primary key is used instead
     * @param authenticated the additional authenticated data
     */
    synchronized void encrypt(KeyRing.@Nullable Key by, byte[] text, byte[] out, int offset, byte[]... authenticated) {
        out[offset] = (byte) version;
        nonces.nextBytes(nonce);
        System.arraycopy(nonce, 0, out, offset + NONCE_OFFSET, nonce.length);
        try {
            initForEncryption(by, new GCMParameterSpec(8 * TAG_LENGTH, nonce));
            for (byte[] piece : authenticated) {
                encryptCipher.updateAAD(piece);
            }
            int padding = paddingOf(text.length);
            byte[] padded = padding == 0 ? text : Arrays.copyOf(text, text.length + padding);
            Arrays.fill(padded, text.length, padded.length, (byte) padding);
            encryptCipher.doFinal(padded, 0, padded.length, out, offset + CIPHERTEXT_OFFSET);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM encryption failed", e);
        }
    }

    private void initForEncryption(KeyRing.@Nullable Key by, GCMParameterSpec parameters)
            throws GeneralSecurityException {
        KeyRing.Key key = by == null ? keys.primary() : by;
        while (true) {
            try {
                encryptCipher.init(Cipher.ENCRYPT_MODE, key, parameters);
                key.countEncryption();
                return;
            } catch (InvalidKeyException e) {
                KeyRing.Key primary = keys.primary();
                if (primary == key) {
                    throw e;
                }
                key = primary; // the chosen key was removed concurrently, so retry with the current primary key
            }
        }
    }

    /** A plaintext and the key that decrypted it. */
    record Decrypted(Bytes text, KeyRing.Key by) {}

    /** Decrypts the range of {@code bytes} from {@code from} to {@code to}, trying each key in turn. */
    synchronized Decrypted decrypt(byte[] bytes, int from, int to, byte[]... authenticated) throws ProtocolException {
        if (from == to) {
            throw new ProtocolException(Refused.TRUNCATED, "empty message");
        }
        int encryptionVersion = bytes[from];
        if (encryptionVersion != PADDED && encryptionVersion != PLAIN) {
            throw new ProtocolException(Refused.NOT_ENCRYPTED, "message is not encrypted, but encryption is required");
        }
        if (to - from < OVERHEAD[encryptionVersion]) {
            throw new ProtocolException(Refused.TRUNCATED, "encrypted message is too short");
        }
        var parameters = new GCMParameterSpec(8 * TAG_LENGTH, bytes, from + NONCE_OFFSET, nonce.length);
        for (KeyRing.Key key : keys.keys()) {
            try {
                decryptCipher.init(Cipher.DECRYPT_MODE, key, parameters);
                for (byte[] piece : authenticated) {
                    decryptCipher.updateAAD(piece);
                }
                byte[] text = decryptCipher.doFinal(bytes, from + CIPHERTEXT_OFFSET, to - from - CIPHERTEXT_OFFSET);
                return new Decrypted(Bytes.wrap(encryptionVersion == PADDED ? withoutPadding(text) : text), key);
            } catch (AEADBadTagException | InvalidKeyException e) {
                // wrong key, or the key was just removed: try the next one
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("AES-GCM decryption failed", e);
            }
        }
        throw new ProtocolException(Refused.NO_KEY_FITS, "no installed key can decrypt the message");
    }

    /** Removes the padding from a text of at least one block. */
    private static byte[] withoutPadding(byte[] text) throws ProtocolException {
        int padding = text[text.length - 1];
        boolean isPadded = padding >= 1 && padding <= BLOCK;
        for (int i = text.length - padding; isPadded && i < text.length; i++) {
            isPadded = text[i] == padding;
        }
        if (!isPadded) {
            throw new ProtocolException(Refused.MALFORMED, "invalid padding");
        }
        return Arrays.copyOf(text, text.length - padding);
    }

    /**
     * Creates a cipher with an explicit provider. With lazy provider selection, a cipher becomes permanently unusable
     * if the first key passed to it has just been destroyed.
     */
    private static Cipher newCipher() {
        try {
            Provider provider = Cipher.getInstance(TRANSFORMATION).getProvider();
            return Cipher.getInstance(TRANSFORMATION, provider);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is not available in this JDK", e);
        }
    }
}
