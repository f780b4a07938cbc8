package io.dunlin.cluster.identity;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Turns bytes into text that only those can read who have the key: AES-256 in GCM (NIST SP 800-38D), with its nonce before it, by Base64. */
public final class Seal {
    public static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final SecretKeySpec key;

    /** @param key as of {@link #newKey} */
    public Seal(byte[] key) {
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

    /** Encrypts bytes. They open under the same label alone, so that one text cannot take another one's place. */
    public String close(String label, byte[] plain, SecureRandom random) throws GeneralSecurityException {
        var nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] sealed = cipher(Cipher.ENCRYPT_MODE, nonce, label).doFinal(plain);
        byte[] whole = Arrays.copyOf(nonce, NONCE_BYTES + sealed.length);
        System.arraycopy(sealed, 0, whole, NONCE_BYTES, sealed.length);
        return Base64.getEncoder().encodeToString(whole);
    }

    /** Decrypts what {@link #close} gave. */
    public byte[] open(String label, String text) throws GeneralSecurityException {
        byte[] whole;
        try {
            whole = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException("no sealed text", e);
        }
        if (whole.length <= NONCE_BYTES) {
            throw new GeneralSecurityException("no sealed text: it has " + whole.length + " bytes");
        }
        return cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(whole, NONCE_BYTES), label)
                .doFinal(whole, NONCE_BYTES, whole.length - NONCE_BYTES);
    }
}
