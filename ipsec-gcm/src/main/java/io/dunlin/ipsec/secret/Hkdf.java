package io.dunlin.ipsec.secret;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** HKDF with SHA-256 (RFC 5869), which the JDK has only since Java 25. Thread-safe. */
public final class Hkdf {
    private static final String HMAC = "HmacSHA256";
    private static final int HASH_LENGTH = 32;
    private static final int MAX_LENGTH = 255 * HASH_LENGTH;
    private static final SecretKey ZEROS = new SecretKeySpec(new byte[HASH_LENGTH], HMAC);

    private Hkdf() {}

    /**
     * Derives a key, which the caller must wipe. The intermediate keys are wiped, and the arguments are not changed.
     *
     * @param salt the salt, which may be empty
     * @param length the length of the key in bytes
     * @param inputs the parts of the input keying material
     */
    public static byte[] derive(byte[] salt, byte[] info, int length, byte[]... inputs) {
        if (length < 1 || length > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "invalid key length of " + length + " bytes: expected 1 to " + MAX_LENGTH);
        }
        var block = new byte[HASH_LENGTH];
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(salt.length == 0 ? ZEROS : new BorrowedKey(salt));
            for (byte[] input : inputs) {
                mac.update(input);
            }
            finish(mac, block);
            mac.init(new BorrowedKey(block));
            var key = new byte[length];
            for (int at = 0; at < length; at += HASH_LENGTH) {
                mac.update(block, 0, at == 0 ? 0 : HASH_LENGTH);
                mac.update(info);
                mac.update((byte) (at / HASH_LENGTH + 1));
                finish(mac, block);
                System.arraycopy(block, 0, key, at, Math.min(HASH_LENGTH, length - at));
            }
            mac.init(ZEROS); // This overwrites the padded copies of the key inside the MAC.
            return key;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not provide HMAC-SHA256", e);
        } finally {
            Arrays.fill(block, (byte) 0);
        }
    }

    /** {@code Mac.doFinal(byte[], int)} would leave a copy of the result on the heap. */
    private static void finish(Mac mac, byte[] block) {
        byte[] result = mac.doFinal();
        System.arraycopy(result, 0, block, 0, HASH_LENGTH);
        Arrays.fill(result, (byte) 0);
    }

    /** Unlike a {@link SecretKeySpec}, this key keeps no copy of its bytes. The JDK's MAC wipes the copy that it gets. */
    @SuppressWarnings("ArrayRecordComponent") // The keys are never compared.
    private record BorrowedKey(byte[] bytes) implements SecretKey {
        @Override
        public String getAlgorithm() {
            return HMAC;
        }

        @Override
        public String getFormat() {
            return "RAW";
        }

        @Override
        public byte[] getEncoded() {
            return bytes.clone();
        }
    }
}
