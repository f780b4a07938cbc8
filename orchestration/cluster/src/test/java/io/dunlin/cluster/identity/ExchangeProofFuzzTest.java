package io.dunlin.cluster.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.cluster.state.Role;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/** Verifies a genuine proof after arbitrary changes, and for another transcript. It must be invalid, without an exception. */
class ExchangeProofFuzzTest {
    private static Credentials own;
    private static byte[] genuine;

    @BeforeAll
    static void sign() throws Exception {
        var random = new SecureRandom();
        RootCa root = RootCa.create("swarm", Instant.EPOCH, random);
        KeyPair keys = Keys.generate(random);
        var subject = new Subject("swarm", "node", Role.WORKER);
        var certificate = root.sign(Keys.signingRequest(keys), subject, Instant.EPOCH, Duration.ofDays(1), random);
        own = Credentials.of(keys, certificate.getEncoded(), List.of(root.certificatePem()));
        genuine = ExchangeProof.sign(own, new byte[1], random);
    }

    /** Each three bytes of the input are a position in the proof, and its new value. */
    @FuzzTest
    void rejectsAnyBytes(byte[] data) {
        byte[] changed = genuine.clone();
        for (int i = 0; i + 2 < data.length; i += 3) {
            changed[((data[i] & 0xff) << 8 | data[i + 1] & 0xff) % changed.length] = data[i + 2];
        }
        assertThat(ExchangeProof.verify(own, "node", new byte[2], changed)).isFalse();
        assertThat(ExchangeProof.verify(own, "node", new byte[2], data)).isFalse();
    }
}
