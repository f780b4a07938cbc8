package io.dunlin.ipsec.exchange;

import io.dunlin.ipsec.secret.KeyProviders;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import javax.crypto.KEM;
import javax.security.auth.DestroyFailedException;

/** ML-KEM-768 (FIPS 203) on raw keys and ciphertexts. Thread-safe. The caller must wipe each secret. */
final class MlKem {
    static final int ENCAPSULATION_KEY_LENGTH = 1184;
    static final int CIPHERTEXT_LENGTH = 1088;

    private static final String ALGORITHM = "ML-KEM";

    /** The JDK imports a public key as a SubjectPublicKeyInfo, which is this DER header and the raw key. */
    private static final String HEADER = "308204b2300b0609608648016503040402038204a100";

    @SuppressWarnings("ArrayRecordComponent") // The arrays are handed over, and never compared.
    record Encapsulated(byte[] ciphertext, byte[] secret) {}

    private MlKem() {}

    static Keys generate(SecureRandom random) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM, KeyProviders.of(ALGORITHM));
        generator.initialize(new NamedParameterSpec("ML-KEM-768"), random);
        return new Keys(generator.generateKeyPair());
    }

    static Encapsulated encapsulate(byte[] encapsulationKey, SecureRandom random) throws GeneralSecurityException {
        PublicKey key = HybridKem.publicKey(ALGORITHM, HEADER, encapsulationKey);
        KEM.Encapsulated result = KEM.getInstance(ALGORITHM, KeyProviders.of(ALGORITHM))
                .newEncapsulator(key, random)
                .encapsulate();
        return new Encapsulated(result.encapsulation(), result.key().getEncoded());
    }

    /** The key pair of one exchange. */
    record Keys(KeyPair pair) {
        byte[] encapsulationKey() {
            return HybridKem.raw(pair.getPublic(), ENCAPSULATION_KEY_LENGTH);
        }

        byte[] decapsulate(byte[] ciphertext) throws GeneralSecurityException {
            return KEM.getInstance(ALGORITHM, KeyProviders.of(ALGORITHM))
                    .newDecapsulator(pair.getPrivate())
                    .decapsulate(ciphertext)
                    .getEncoded();
        }

        void wipe() {
            try {
                pair.getPrivate().destroy();
            } catch (DestroyFailedException e) {
                // Another provider's key may not support this.
            }
        }
    }
}
