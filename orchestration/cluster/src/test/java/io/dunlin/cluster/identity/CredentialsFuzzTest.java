package io.dunlin.cluster.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;

/**
 * Parses arbitrary text as the stored keys and certificates of a node or of the root CA. The text must be rejected with
 * a reason, or survive a round trip.
 */
class CredentialsFuzzTest {
    @FuzzTest
    void readsAnyText(byte[] bytes) throws GeneralSecurityException {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        try {
            String written = Credentials.read(text).toPem();
            assertThat(Credentials.read(written).toPem()).isEqualTo(written);
        } catch (IOException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
        try {
            String written = RootCa.read(text).toPem();
            assertThat(RootCa.read(written).toPem()).isEqualTo(written);
        } catch (IOException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }
}
