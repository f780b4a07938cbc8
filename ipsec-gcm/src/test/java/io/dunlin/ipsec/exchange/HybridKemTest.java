package io.dunlin.ipsec.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.bouncycastle.util.Arrays.concatenate;

import java.security.InvalidKeyException;
import java.security.SecureRandom;
import java.util.Arrays;
import org.bouncycastle.crypto.SecretWithEncapsulation;
import org.bouncycastle.crypto.generators.MLKEMKeyPairGenerator;
import org.bouncycastle.crypto.kems.MLKEMExtractor;
import org.bouncycastle.crypto.kems.MLKEMGenerator;
import org.bouncycastle.crypto.params.MLKEMKeyGenerationParameters;
import org.bouncycastle.crypto.params.MLKEMParameters;
import org.bouncycastle.crypto.params.MLKEMPrivateKeyParameters;
import org.bouncycastle.crypto.params.MLKEMPublicKeyParameters;
import org.bouncycastle.crypto.params.X25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.X25519PublicKeyParameters;
import org.junit.jupiter.api.Test;

class HybridKemTest {
    private final SecureRandom random = new SecureRandom();
    private final HybridKem kem = new HybridKem(random);

    @Test
    void bothSidesComputeTheSameSecret() throws Exception {
        try (var initiator = kem.initiate()) {
            HybridKem.Response response = kem.respond(initiator.share());
            assertThat(initiator.finish(response.share())).hasSize(64).isEqualTo(response.secret());
        }
    }

    @Test
    void anInitiatorWithBouncyCastleComputesTheSameSecret() throws Exception {
        var generator = new MLKEMKeyPairGenerator();
        generator.init(new MLKEMKeyGenerationParameters(random, MLKEMParameters.ml_kem_768));
        var keys = generator.generateKeyPair();
        var own = new X25519PrivateKeyParameters(random);

        HybridKem.Response response = kem.respond(concatenate(
                ((MLKEMPublicKeyParameters) keys.getPublic()).getEncoded(),
                own.generatePublicKey().getEncoded()));

        byte[] postQuantum = new MLKEMExtractor((MLKEMPrivateKeyParameters) keys.getPrivate())
                .extractSecret(Arrays.copyOf(response.share(), 1088));
        var classical = new byte[32];
        own.generateSecret(new X25519PublicKeyParameters(response.share(), 1088), classical, 0);
        assertThat(response.secret()).isEqualTo(concatenate(postQuantum, classical));
    }

    @Test
    void theSecretHasBothHalvesThatBouncyCastleComputes() throws Exception {
        try (var initiator = kem.initiate()) {
            byte[] share = initiator.share();
            SecretWithEncapsulation postQuantum = new MLKEMGenerator(random)
                    .generateEncapsulated(
                            new MLKEMPublicKeyParameters(MLKEMParameters.ml_kem_768, Arrays.copyOf(share, 1184)));
            var own = new X25519PrivateKeyParameters(random);
            var classical = new byte[32];
            own.generateSecret(new X25519PublicKeyParameters(share, 1184), classical, 0);

            assertThat(initiator.finish(concatenate(
                            postQuantum.getEncapsulation(),
                            own.generatePublicKey().getEncoded())))
                    .isEqualTo(concatenate(postQuantum.getSecret(), classical));
        }
    }

    @Test
    void invalidSharesAreRejected() {
        try (var initiator = kem.initiate()) {
            byte[] smallOrder = initiator.share();
            Arrays.fill(smallOrder, 1184, smallOrder.length, (byte) 0);
            byte[] notReduced = initiator.share();
            Arrays.fill(notReduced, 0, 3, (byte) 0xff);
            for (byte[] share : new byte[][] {smallOrder, notReduced, new byte[0]}) {
                assertThatThrownBy(() -> kem.respond(share)).isInstanceOf(InvalidKeyException.class);
            }
            assertThatThrownBy(() -> initiator.finish(new byte[HybridKem.RESPONDER_SHARE_LENGTH]))
                    .isInstanceOf(InvalidKeyException.class);
        }
    }
}
