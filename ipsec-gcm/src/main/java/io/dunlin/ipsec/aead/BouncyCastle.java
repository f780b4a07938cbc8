package io.dunlin.ipsec.aead;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Objects;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.modes.GCMBlockCipher;
import org.bouncycastle.crypto.modes.GCMModeCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Bouncy Castle's pure-Java AES-GCM, the reference against which the other engines are tested. It is slow, and
 * allocates a few kilobytes per packet.
 */
final class BouncyCastle implements AeadEngine {
    private BouncyCastle() {}

    /** Returns the engine, or the reason why it is unavailable. */
    static AeadEngines.Probe probe() {
        try {
            Class.forName("org.bouncycastle.crypto.modes.GCMBlockCipher");
            return new AeadEngines.Probe.Found(new BouncyCastle());
        } catch (ClassNotFoundException e) {
            return new AeadEngines.Probe.Missing("Bouncy Castle", "bcprov-jdk18on is not on the class path");
        }
    }

    @Override
    public String name() {
        return "Bouncy Castle";
    }

    @Override
    public Aead withKey(MemorySegment key) {
        return new KeyedCipher(key);
    }

    private static final class KeyedCipher implements Aead {
        private final byte[] key;
        private boolean isClosed;
        private final GCMModeCipher cipher = GCMBlockCipher.newInstance(AESEngine.newInstance());

        KeyedCipher(MemorySegment key) {
            KeyLength.of(key);
            this.key = key.toArray(JAVA_BYTE);
        }

        @Override
        public synchronized void seal(Memory memory, int from, int length, int to, Memory parameters, int aadLength) {
            EncryptionBounds.check(memory, from, length, to);
            try {
                crypt(true, memory, from, length, to, parameters, aadLength);
            } catch (InvalidCipherTextException e) {
                throw new IllegalStateException("Bouncy Castle failed to encrypt " + length + " bytes", e);
            }
        }

        @Override
        public synchronized boolean open(Memory memory, int at, int length, Memory parameters, int aadLength) {
            try {
                crypt(false, memory, at, length + TAG_LENGTH, at, parameters, aadLength);
                return true;
            } catch (InvalidCipherTextException e) {
                return false;
            }
        }

        private void crypt(
                boolean encrypts, Memory memory, int from, int length, int to, Memory parameters, int aadLength)
                throws InvalidCipherTextException {
            if (isClosed) {
                throw new IllegalStateException("the cipher has been closed");
            }
            Objects.checkFromIndexSize(from, /* size= */ length, /* length= */ memory.size());
            byte[] nonce = parameters.toArray(NONCE, NONCE_LENGTH);
            byte[] aad = parameters.toArray(AAD, aadLength);
            byte[] in = memory.toArray(from, length);
            cipher.init(encrypts, new AEADParameters(new KeyParameter(key), 8 * TAG_LENGTH, nonce, aad));
            var out = new byte[cipher.getOutputSize(length)];
            int written = cipher.processBytes(in, 0, length, out, 0);
            written += cipher.doFinal(out, written);
            memory.put(to, out, 0, written);
        }

        @Override
        public synchronized void close() {
            isClosed = true;
            Arrays.fill(key, (byte) 0);
        }
    }
}
