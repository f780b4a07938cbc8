package io.dunlin.cluster.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;

/** Tests malformed certificates and signing requests that no Dunlin node would produce. */
class MalformedCertificatesTest {
    private static byte[] input(String name) throws IOException {
        try (var input = MalformedCertificatesTest.class.getResourceAsStream(
                "SigningRequestFuzzTestInputs/signsOrRefusesAnyBytes/" + name)) {
            assertThat(input).isNotNull();
            return input.readAllBytes();
        }
    }

    @Test
    void aSubjectThatIsNotAStringIsRejected() throws IOException, GeneralSecurityException {
        X509Certificate certificate = Pem.certificate(input("name-that-is-no-text"));
        assertThatThrownBy(() -> Subject.of(certificate)).isInstanceOf(IOException.class);
    }

    @Test
    void aTruncatedRequestIsRejectedWithAMessage() throws IOException {
        byte[] request = input("cut-short");
        assertThatThrownBy(() -> RootCa.node(request)).hasMessage("malformed certificate signing request");
    }
}
