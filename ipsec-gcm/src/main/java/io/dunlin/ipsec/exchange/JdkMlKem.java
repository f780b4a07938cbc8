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

/** ML-KEM from the JDK's security providers, which have it since Java 24. */
final class JdkMlKem implements MlKem {
    private static final String ALGORITHM = "ML-KEM";

    /** The JDK imports a public key as a SubjectPublicKeyInfo, which is this DER header and the raw key. */
    private static final String HEADER = "308204b2300b0609608648016503040402038204a100";

    @Override
    public Keys generate(SecureRandom random) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM, KeyProviders.of(ALGORITHM));
        generator.initialize(new NamedParameterSpec("ML-KEM-768"), random);
        return new Pair(generator.generateKeyPair());
    }

    @Override
    public Encapsulated encapsulate(byte[] encapsulationKey, SecureRandom random) throws GeneralSecurityException {
        PublicKey key = HybridKem.publicKey(ALGORITHM, HEADER, encapsulationKey);
        KEM.Encapsulated result = KEM.getInstance(ALGORITHM, KeyProviders.of(ALGORITHM))
                .newEncapsulator(key, random)
                .encapsulate();
        return new Encapsulated(result.encapsulation(), result.key().getEncoded());
    }

    private record Pair(KeyPair pair) implements Keys {
        @Override
        public byte[] encapsulationKey() {
            return HybridKem.raw(pair.getPublic(), ENCAPSULATION_KEY_LENGTH);
        }

        @Override
        public byte[] decapsulate(byte[] ciphertext) throws GeneralSecurityException {
            return KEM.getInstance(ALGORITHM, KeyProviders.of(ALGORITHM))
                    .newDecapsulator(pair.getPrivate())
                    .decapsulate(ciphertext)
                    .getEncoded();
        }

        @Override
        public void wipe() {
            try {
                pair.getPrivate().destroy();
            } catch (DestroyFailedException e) {
                // Another provider's key may not support this.
            }
        }
    }
}
