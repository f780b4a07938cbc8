package io.dunlin.common.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;

/** Any bytes are an unambiguous message, an incomplete one, or a {@link ProtocolException}. */
class HttpHeadFuzzTest {
    private static final int MAX_BYTES = 1024;

    @FuzzTest
    void readsOrRefusesAnyBytes(byte[] data) throws IOException {
        var in = new ByteArrayInputStream(data);
        try {
            HttpHead head = HttpHead.read(in::read, MAX_BYTES);
            String consumed = new String(data, 0, data.length - in.available(), ISO_8859_1);
            assertThat(consumed).hasSizeLessThanOrEqualTo(MAX_BYTES).doesNotContainPattern("(?s)\n\r?\n.");
            if (consumed.startsWith("HTTP/")) {
                assertThat(head.status()).isBetween(0, 999);
                assertThat(head.body(in).readAllBytes()).hasSizeLessThanOrEqualTo(data.length - consumed.length());
            } else {
                HttpRequest request = head.request();
                assertThat(consumed).doesNotContainPattern("\r[^\n]|\n[ \t]|\\x00");
                assertThat(request.headers()).doesNotContainKey("transfer-encoding");
                assertThat(request.bodyLength()).isNotNegative();
            }
        } catch (ProtocolException | EOFException e) {
            assertThat(e.getMessage()).matches("[ -~]+");
        }
    }
}
