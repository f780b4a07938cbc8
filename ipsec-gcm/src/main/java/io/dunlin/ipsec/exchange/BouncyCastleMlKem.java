package io.dunlin.ipsec.exchange;

import java.security.InvalidKeyException;
import java.security.SecureRandom;
import javax.security.auth.DestroyFailedException;
import javax.security.auth.Destroyable;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.SecretWithEncapsulation;
import org.bouncycastle.crypto.generators.MLKEMKeyPairGenerator;
import org.bouncycastle.crypto.kems.MLKEMExtractor;
import org.bouncycastle.crypto.kems.MLKEMGenerator;
import org.bouncycastle.crypto.params.MLKEMKeyGenerationParameters;
import org.bouncycastle.crypto.params.MLKEMParameters;
import org.bouncycastle.crypto.params.MLKEMPrivateKeyParameters;
import org.bouncycastle.crypto.params.MLKEMPublicKeyParameters;

/** ML-KEM from Bouncy Castle 1.84 or later, for a JDK that has none. It registers no security provider. */
final class BouncyCastleMlKem implements MlKem {
    @Override
    public Keys generate(SecureRandom random) {
        var generator = new MLKEMKeyPairGenerator();
        generator.init(new MLKEMKeyGenerationParameters(random, MLKEMParameters.ml_kem_768));
        return new Pair(generator.generateKeyPair());
    }

    @Override
    public Encapsulated encapsulate(byte[] encapsulationKey, SecureRandom random) throws InvalidKeyException {
        try {
            SecretWithEncapsulation result = new MLKEMGenerator(random)
                    .generateEncapsulated(new MLKEMPublicKeyParameters(MLKEMParameters.ml_kem_768, encapsulationKey));
            var copy = new Encapsulated(result.getEncapsulation(), result.getSecret());
            destroy(result);
            return copy;
        } catch (IllegalArgumentException e) {
            throw new InvalidKeyException("invalid encapsulation key", e);
        }
    }

    /** Older versions of Bouncy Castle cannot wipe a private key. */
    private static void destroy(Object secret) {
        try {
            if (secret instanceof Destroyable destroyable) {
                destroyable.destroy();
            }
        } catch (DestroyFailedException e) {
            throw new IllegalStateException("Bouncy Castle could not wipe a key", e);
        }
    }

    private record Pair(AsymmetricCipherKeyPair pair) implements Keys {
        @Override
        public byte[] encapsulationKey() {
            return ((MLKEMPublicKeyParameters) pair.getPublic()).getEncoded();
        }

        @Override
        public byte[] decapsulate(byte[] ciphertext) {
            return new MLKEMExtractor((MLKEMPrivateKeyParameters) pair.getPrivate()).extractSecret(ciphertext);
        }

        @Override
        public void wipe() {
            destroy(pair.getPrivate());
        }
    }
}
