package io.dunlin.links.protocol;

import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-GCM for one direction of a link. The nonce is a counter that is never sent, so a frame that is repeated,
 * omitted or reordered fails to decrypt. A machine that is restored from a snapshot would count the same nonces again,
 * so the cipher then refuses to work. Not thread-safe.
 */
public final class SessionCipher {
    static final int TAG_LENGTH = 16;

    private static final int NONCE_LENGTH = 12;

    private final Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    private final SecretKeySpec key;
    private final BooleanSupplier isRestored;
    private long counter;

    /** Creates a cipher, and wipes {@code key}. */
    SessionCipher(byte[] key, BooleanSupplier isRestored) throws GeneralSecurityException {
        this.isRestored = isRestored;
        this.key = new SecretKeySpec(key, "AES");
        Arrays.fill(key, (byte) 0);
    }

    /** Returns whether the machine has been restored from a snapshot since the handshake began. Thread-safe. */
    public boolean isRestored() {
        return isRestored.getAsBoolean();
    }

    public byte[] encrypt(byte[] plaintext) throws IOException {
        try {
            cipher.init(Cipher.ENCRYPT_MODE, key, nextNonce());
            return cipher.doFinal(plaintext);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM cannot encrypt in this JDK", e);
        }
    }

    public byte[] decrypt(byte[] ciphertext) throws IOException {
        try {
            cipher.init(Cipher.DECRYPT_MODE, key, nextNonce());
            return cipher.doFinal(ciphertext);
        } catch (GeneralSecurityException e) {
            var failure = new ProtocolException("the peer sent data that is not authentic");
            failure.initCause(e);
            throw failure;
        }
    }

    private GCMParameterSpec nextNonce() throws IOException {
        if (isRestored()) {
            throw new IOException("this machine has been restored from a snapshot");
        }
        byte[] nonce = ByteBuffer.allocate(NONCE_LENGTH)
                .putLong(NONCE_LENGTH - Long.BYTES, counter++)
                .array();
        return new GCMParameterSpec(TAG_LENGTH * Byte.SIZE, nonce);
    }
}
