package io.dunlin.ipsec.aead;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Objects;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The JDK's AES-GCM, which is always available. It allocates about one kilobyte per packet, and copies each packet to
 * the heap and back because the JDK is faster on arrays. The JDK keeps a heap copy of the key, which is not wiped.
 */
final class JdkCipher implements AeadEngine {
    @Override
    public String name() {
        return "JDK " + Runtime.version().feature();
    }

    @Override
    public Aead withKey(MemorySegment key) {
        return new KeyedCipher(key);
    }

    private static final class KeyedCipher implements Aead {
        private final SecretKeySpec key;
        private final Cipher encryptCipher = newCipher();
        private final Cipher decryptCipher = newCipher();
        private final byte[] nonce = new byte[NONCE_LENGTH];
        private byte[] aad = new byte[NONCE_LENGTH];
        private byte[] in = new byte[2048];
        private byte[] out = new byte[2048];
        private boolean isClosed;

        KeyedCipher(MemorySegment key) {
            KeyLength.of(key);
            byte[] bytes = key.toArray(JAVA_BYTE);
            this.key = new SecretKeySpec(bytes, "AES");
            Arrays.fill(bytes, (byte) 0);
        }

        private static Cipher newCipher() {
            try {
                return Cipher.getInstance("AES/GCM/NoPadding");
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JDK does not provide AES-GCM", e);
            }
        }

        @Override
        public synchronized void seal(Memory memory, int from, int length, int to, Memory parameters, int aadLength) {
            EncryptionBounds.check(memory, from, length, to);
            try {
                begin(encryptCipher, Cipher.ENCRYPT_MODE, memory, from, length, parameters, aadLength);
                int written = encryptCipher.doFinal(in, 0, length, out, 0);
                memory.put(to, out, 0, written);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("the JDK failed to encrypt " + length + " bytes", e);
            }
        }

        @Override
        public synchronized boolean open(Memory memory, int at, int length, Memory parameters, int aadLength) {
            try {
                begin(decryptCipher, Cipher.DECRYPT_MODE, memory, at, length + TAG_LENGTH, parameters, aadLength);
                int written = decryptCipher.doFinal(in, 0, length + TAG_LENGTH, out, 0);
                memory.put(at, out, 0, written);
                return true;
            } catch (AEADBadTagException e) {
                return false;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("the JDK failed to decrypt " + length + " bytes", e);
            }
        }

        private void begin(Cipher cipher, int mode, Memory memory, int at, int length, Memory parameters, int aadLength)
                throws GeneralSecurityException {
            if (isClosed) {
                throw new IllegalStateException("the cipher has been closed");
            }
            Objects.checkFromIndexSize(at, /* size= */ length, /* length= */ memory.size());
            if (in.length < length + TAG_LENGTH) {
                in = new byte[length + TAG_LENGTH];
                out = new byte[length + TAG_LENGTH];
            }
            if (aad.length < aadLength) {
                aad = new byte[aadLength];
            }
            parameters.get(NONCE, nonce, 0, NONCE_LENGTH);
            parameters.get(AAD, aad, 0, aadLength);
            memory.get(at, in, 0, length);
            cipher.init(mode, key, new GCMParameterSpec(8 * TAG_LENGTH, nonce));
            cipher.updateAAD(aad, 0, aadLength);
        }

        @Override
        public synchronized void close() {
            isClosed = true;
            Arrays.fill(in, (byte) 0);
            Arrays.fill(out, (byte) 0);
        }
    }
}
