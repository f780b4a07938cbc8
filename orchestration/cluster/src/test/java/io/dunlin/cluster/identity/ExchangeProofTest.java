package io.dunlin.cluster.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExchangeProofTest {
    /** All certificates of this test expired long ago, as they do in a swarm whose managers are down. */
    private static final Instant ISSUED = Instant.parse("2020-01-05T12:00:00Z");

    private static final byte[] TRANSCRIPT = new byte[32];

    private final SecureRandom random = new SecureRandom();
    private RootCa root;
    private RootCa nextRoot;
    private KeyPair keys;
    private String node;
    private Credentials verifier;

    @BeforeEach
    void setUp() throws Exception {
        root = RootCa.create("swarm", ISSUED, random);
        nextRoot = RootCa.create("swarm", ISSUED, random);
        keys = Keys.generate(random);
        node = RootCa.node(keys.getPublic());
        verifier = credentials(root, "verifier", Keys.generate(random));
    }

    private Credentials credentials(RootCa issuer, String id, KeyPair pair)
            throws IOException, GeneralSecurityException {
        var subject = new Subject("swarm", id, Role.WORKER);
        byte[] certificate = issuer.sign(Keys.signingRequest(pair), subject, ISSUED, Duration.ofDays(1), random)
                .getEncoded();
        return Credentials.of(pair, certificate, List.of(issuer.certificatePem()));
    }

    private byte[] proof(RootCa issuer, String id, KeyPair pair) throws IOException, GeneralSecurityException {
        return ExchangeProof.sign(credentials(issuer, id, pair), TRANSCRIPT, random);
    }

    private boolean verifies(byte[] proof) {
        return ExchangeProof.verify(verifier, node, TRANSCRIPT, proof);
    }

    @Test
    void theKeyThatANodeJoinedWithIsValidUnderEveryRoot() throws Exception {
        assertThat(verifies(proof(root, node, keys))).isTrue();
        assertThat(verifies(proof(nextRoot, node, keys))).isTrue();
    }

    @Test
    void aKeyThatAnEarlierVersionRenewedNeedsATrustedRoot() throws Exception {
        KeyPair renewed = Keys.generate(random);
        assertThat(verifies(proof(root, node, renewed))).isTrue();
        assertThat(verifies(proof(nextRoot, node, renewed))).isFalse();

        verifier = verifier.trust(List.of(nextRoot.certificatePem()));
        assertThat(verifies(proof(nextRoot, node, renewed))).isTrue();
        assertThat(verifies(proof(root, node, renewed)))
                .as("forged by a former manager")
                .isFalse();
    }

    @Test
    void anotherMembersProofAndAnotherTranscriptAreInvalid() throws Exception {
        assertThat(verifies(proof(root, "relay", Keys.generate(random)))).isFalse();
        assertThat(ExchangeProof.verify(verifier, node, new byte[31], proof(root, node, keys)))
                .isFalse();
    }

    /** With a renewed key, the root CA's signature and the node's together cover the whole proof. */
    @Test
    void aDamagedOrTruncatedProofIsInvalidAndThrowsNothing() throws Exception {
        byte[] renewed = proof(root, node, Keys.generate(random));
        byte[] original = proof(root, node, keys);
        for (int i = 0; i < renewed.length; i++) {
            assertThat(verifies(Arrays.copyOf(renewed, i))).as("length %d", i).isFalse();
            byte[] damaged = renewed.clone();
            damaged[i] ^= (byte) 0x80;
            assertThat(verifies(damaged)).as("byte %d", i).isFalse();
        }
        assertThat(original.length).as("two fragments hold a message").isLessThan(700);
    }
}
