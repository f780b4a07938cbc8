package io.dunlin.cluster.identity;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Authenticated encryption with AES-256-GCM (NIST SP 800-38D). The output is the nonce followed by the ciphertext, in
 * Base64.
 */
public final class AesGcmCipher {
    public static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final SecretKeySpec key;

    /**
     * Creates the cipher.
     *
     * @param key a key from {@link #newKey}
     */
    public AesGcmCipher(byte[] key) {
        this.key = new SecretKeySpec(key, "AES");
    }

    public static byte[] newKey(SecureRandom random) {
        var key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return key;
    }

    private Cipher cipher(int mode, byte[] nonce, String label) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(label.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    /**
     * Encrypts the plaintext. The label is used as additional authenticated data (AAD), so a ciphertext cannot be
     * substituted for one with a different label.
     */
    public String encrypt(String label, byte[] plain, SecureRandom random) throws GeneralSecurityException {
        var nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] ciphertext = cipher(Cipher.ENCRYPT_MODE, nonce, label).doFinal(plain);
        byte[] whole = Arrays.copyOf(nonce, NONCE_BYTES + ciphertext.length);
        System.arraycopy(ciphertext, 0, whole, NONCE_BYTES, ciphertext.length);
        return Base64.getEncoder().encodeToString(whole);
    }

    /** Decrypts the output of {@link #encrypt}. */
    public byte[] decrypt(String label, String text) throws GeneralSecurityException {
        byte[] whole;
        try {
            whole = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException("invalid ciphertext: not Base64", e);
        }
        if (whole.length <= NONCE_BYTES) {
            throw new GeneralSecurityException("invalid ciphertext: only " + whole.length + " bytes");
        }
        return cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(whole, NONCE_BYTES), label)
                .doFinal(whole, NONCE_BYTES, whole.length - NONCE_BYTES);
    }
}
