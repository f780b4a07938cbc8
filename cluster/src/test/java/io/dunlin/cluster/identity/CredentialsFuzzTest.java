package io.dunlin.cluster.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;

/** Any text as a node's or the swarm's keys and certificates, as they lie on disks: refused with a reason, or the same when it is written and read again. */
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
