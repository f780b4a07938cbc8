package io.dunlin.common.crypto;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.function.Function;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * HKDF with SHA-256 (RFC 5869). Unlike {@code javax.crypto.KDF}, it leaves no copy of a key on the heap. Thread-safe.
 */
public final class Hkdf {
    private static final String HMAC = Sha256.HMAC;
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
        byte[] pseudorandomKey = extract(salt, inputs);
        try {
            return expand(pseudorandomKey, info, length);
        } finally {
            Arrays.fill(pseudorandomKey, (byte) 0);
        }
    }

    /** The first step of {@link #derive}. Returns the pseudorandom key, from which several keys can be expanded. */
    public static byte[] extract(byte[] salt, byte[]... inputs) {
        return withMac(salt.length == 0 ? ZEROS : new BorrowedKey(salt), mac -> {
            for (byte[] input : inputs) {
                mac.update(input);
            }
            return mac.doFinal();
        });
    }

    /** The second step of {@link #derive}. */
    public static byte[] expand(byte[] pseudorandomKey, byte[] info, int length) {
        if (length < 1 || length > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "invalid key length of " + length + " bytes: expected 1 to " + MAX_LENGTH);
        }
        return withMac(new BorrowedKey(pseudorandomKey), mac -> {
            var key = new byte[length];
            for (int at = 0; at < length; at += HASH_LENGTH) {
                mac.update(key, Math.max(0, at - HASH_LENGTH), Math.min(at, HASH_LENGTH));
                mac.update(info);
                mac.update((byte) (at / HASH_LENGTH + 1));
                byte[] block = mac.doFinal(); // doFinal(byte[], int) would leave a copy on the heap.
                System.arraycopy(block, 0, key, at, Math.min(HASH_LENGTH, length - at));
                Arrays.fill(block, (byte) 0);
            }
            return key;
        });
    }

    private static byte[] withMac(SecretKey key, Function<Mac, byte[]> computation) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(key);
            byte[] result = computation.apply(mac);
            mac.init(ZEROS); // This overwrites the padded copies of the key inside the MAC.
            return result;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not provide HMAC-SHA256", e);
        }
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
