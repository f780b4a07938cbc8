package io.dunlin.cluster.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the root CA, join tokens and node certificates. */
class IdentityTest {
    private static final Instant NOW = Instant.parse("2027-01-05T12:00:00Z");
    private static final Subject WORKER = new Subject("swarm1", "node1", Role.WORKER);

    private final SecureRandom random = new SecureRandom();
    private RootCa root;
    private KeyPair keys;

    @BeforeEach
    void setUp() throws GeneralSecurityException {
        root = RootCa.create("swarm1", NOW, random);
        keys = Keys.generate(random);
    }

    private X509Certificate sign(Instant when) throws IOException, GeneralSecurityException {
        return root.sign(Keys.signingRequest(keys), WORKER, when, RootCa.DEFAULT_NODE_VALIDITY, random);
    }

    private static Subject check(X509Certificate shown, RootCa root, Instant now) throws IOException {
        return Certificates.check(shown, List.of(root.certificate()), false, now);
    }

    @Test
    void tokensFollowDockersFormatAndDetermineTheRole() throws Exception {
        JoinToken worker = root.token(Role.WORKER, 0);
        assertThat(worker.format()).matches("SWMTKN-1-[0-9a-z]{50}-[0-9a-z]{25}");
        assertThat(worker)
                .hasToString("join token for the root CA " + worker.format().substring(9, 59));
        assertThat(JoinToken.parse(" " + worker.format() + "\n")).isEqualTo(worker);
        assertThat(root.token(Role.MANAGER, 0)).isNotEqualTo(worker);
        assertThat(root.token(Role.WORKER, 1)).as("after a rotation").isNotEqualTo(worker);
        assertThat(RootCa.read(root.toPem()).token(Role.WORKER, 0))
                .as("of another manager")
                .isEqualTo(worker);
    }

    @Test
    void anInvalidTokenIsNotEchoedInTheError() throws Exception {
        String text = root.token(Role.WORKER, 0).format();
        for (String wrong : List.of("", text.substring(1), text + "0", text.replace("SWMTKN-1", "SWMTKN-2"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> JoinToken.parse(wrong))
                    .withMessageStartingWith("invalid join token")
                    .withMessageNotContaining(text.substring(60));
        }
    }

    @Test
    void smallClockSkewIsToleratedAndLargeSkewIsReported() throws Exception {
        X509Certificate certificate = sign(NOW);
        assertThat(check(certificate, root, NOW.minus(Duration.ofMinutes(50)))).isEqualTo(WORKER);
        assertThatThrownBy(() -> check(certificate, root, NOW.minus(Duration.ofHours(10))))
                .isInstanceOf(UntrustedPeerException.class)
                .hasMessageContaining("the clocks differ by at least 9 h");
        Instant late = NOW.plus(RootCa.DEFAULT_NODE_VALIDITY).plusSeconds(1);
        assertThatThrownBy(() -> check(certificate, root, late)).hasMessageContaining("expired at 2027-04-05");
        assertThat(Certificates.check(certificate, List.of(root.certificate()), true, late))
                .isEqualTo(WORKER);
    }

    @Test
    void anotherSwarmsCertificateIsRefusedAlsoIfItHasTheSameName() throws Exception {
        var other = RootCa.create("swarm1", NOW, random);
        assertThatThrownBy(() -> check(sign(NOW), other, NOW)).hasMessageContaining("was not issued by this swarm");
        assertThatThrownBy(() -> check(root.certificate(), root, NOW))
                .hasMessageContaining("was not issued by this swarm");
    }

    @Test
    void credentialsRoundTrip() throws Exception {
        var own = Credentials.of(keys, sign(NOW).getEncoded(), List.of(Pem.of(root.certificate())));
        String pem = own.toPem();
        assertThat(Credentials.read(pem).toPem()).isEqualTo(pem);
        assertThat(Credentials.read(pem).subject()).isEqualTo(WORKER);
        assertThat(own.isRenewalDue(NOW.plus(Duration.ofDays(44)))).isFalse();
        assertThat(own.isRenewalDue(NOW.plus(Duration.ofDays(46)))).isTrue();
        assertThatThrownBy(() -> Credentials.of(Keys.generate(random), sign(NOW).getEncoded(), List.of()))
                .hasMessage("the certificate was issued for a different key");
        assertThatThrownBy(() -> Credentials.read(pem.replace("\nM", "\n!")))
                .isInstanceOf(IOException.class)
                .hasMessageNotContaining("!");
    }

    @Test
    void signingRequiresProofOfPossession() throws Exception {
        byte[] request = Keys.signingRequest(keys);
        request[request.length - 5] ^= 1;
        assertThatThrownBy(() -> root.sign(request, WORKER, NOW, RootCa.DEFAULT_NODE_VALIDITY, random))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> root.sign(new byte[20], WORKER, NOW, RootCa.DEFAULT_NODE_VALIDITY, random))
                .isInstanceOf(IOException.class);
    }

    @Test
    void anotherSecurityProviderDerivesTheSameSecretsFromAStoredRoot() throws Exception {
        String stored = root.toPem();
        var other = new BouncyCastleProvider();
        Security.insertProviderAt(other, 1);
        try {
            assertThat(Pem.of(Pem.read(stored).keys().getFirst()))
                    .as("this provider's encoding")
                    .isNotEqualTo(Pem.ofKey(Pem.read(stored).encodedKeys().getFirst()));
            RootCa read = RootCa.read(stored);
            assertThat(read.gossipKeys(0).getFirst())
                    .isEqualTo(root.gossipKeys(0).getFirst());
            assertThat(read.toPem()).isEqualTo(stored);
        } finally {
            Security.removeProvider(other.getName());
        }
    }
}
