package io.dunlin.cluster.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/**
 * Parses arbitrary bytes as a certificate signing request and as a peer's certificate. They must be rejected with a
 * reason, or signed only for the subject that the manager chose.
 */
class SigningRequestFuzzTest {
    private static final Instant NOW = Instant.parse("2026-01-31T12:00:00Z");
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final RootCa ROOT = root();

    private static RootCa root() {
        try {
            return RootCa.create("s1", NOW, RANDOM);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @FuzzTest
    void signsOrRefusesAnyBytes(byte[] bytes) {
        try {
            var subject = new Subject("s1", RootCa.node(bytes), Role.WORKER);
            X509Certificate signed = ROOT.sign(bytes, subject, NOW, RootCa.DEFAULT_NODE_VALIDITY, RANDOM);
            assertThat(Subject.of(signed)).isEqualTo(subject);
        } catch (IOException | GeneralSecurityException e) {
            // rejected; some parser exceptions have no message
        }
        try {
            Subject stranger = Certificates.check(Pem.certificate(bytes), List.of(ROOT.certificate()), true, NOW);
            throw new AssertionError("nobody has signed a certificate of " + stranger);
        } catch (IOException | GeneralSecurityException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }
}
