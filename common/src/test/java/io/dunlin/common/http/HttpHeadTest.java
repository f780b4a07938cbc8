package io.dunlin.common.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpHeadTest {
    private static final String GET = "GET / HTTP/1.1\r\n";
    private static final String OK = "HTTP/1.1 200 OK\r\n";
    private static final String CHUNKED = OK + "Transfer-Encoding: Chunked\r\n\r\n";

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(ISO_8859_1));
    }

    private static HttpHead head(String text) throws IOException {
        return HttpHead.read(stream(text)::read, 1024);
    }

    private static String body(String response) throws IOException {
        InputStream in = stream(response);
        return new String(HttpHead.read(in::read, 1024).body(in).readAllBytes(), ISO_8859_1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "\n"})
    void readsARequestAndNothingAfterIt(String end) throws IOException {
        InputStream in =
                stream("POST /a?b HTTP/1.0|Host: |Accept:\ta |ACCEPT:b|Content-Length: 2||{}".replace("|", end));

        assertThat(HttpHead.read(in::read, 1024).request())
                .isEqualTo(
                        new HttpRequest("POST", "/a?b", Map.of("host", "", "accept", "a,b", "content-length", "2"), 2));
        assertThat(in).hasContent("{}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length : 1",
                "Content-Length: +1",
                "Content-Length: -1",
                "Content-Length:",
                "Content-Length: 9999999999999999999",
                "Content-Length: 1\r\nContent-Length: 1",
                "Content-Length: 1\r\nTransfer-Encoding: chunked",
                "Transfer-Encoding: gzip, chunked",
                "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked",
                "A: b\r\n folded: c",
                "A: b\r\n \r\nC: d",
                "A: b\rContent-Length: 1",
                "A: b\r",
                "A: \0",
                ": secret",
                "secret"
            })
    void refusesWhatAnotherParserCouldReadDifferently(String headers) throws IOException {
        String rest = headers + "\r\n\r\n0\r\n\r\n";
        assertThatThrownBy(() -> head(GET + rest).request())
                .isInstanceOf(ProtocolException.class)
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> body(OK + rest)).isInstanceOf(ProtocolException.class);
        assertThat(head(OK + rest).status()).isEqualTo(200);
    }

    @Test
    void aRequestCannotBeChunked() {
        assertThatThrownBy(
                        () -> head(GET + "Transfer-Encoding: chunked\r\n\r\n").request())
                .isInstanceOf(ProtocolException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "PING",
                "get / HTTP/1.1",
                "GET  / HTTP/1.1",
                "GET /\0 HTTP/1.1",
                "GET / HTTP/2.0",
                "GET / HTTP/1.1\r",
                "HTTP/1.1 2000"
            })
    void anotherProtocolIsRefusedAfterItsFirstLine(String line) throws IOException {
        HttpHead head = head(line + "\r\n");
        assertThatThrownBy(head::request).isInstanceOf(ProtocolException.class);
        assertThatThrownBy(head::status).isInstanceOf(ProtocolException.class);
    }

    @Test
    void boundsTheBytesAndTheHeaders() throws IOException {
        String longest = GET + "a:" + "b".repeat(1024 - GET.length() - 6) + "\r\n\r\n";
        assertThat(head(longest).headers()).containsOnlyKeys("a");
        assertThatThrownBy(() -> head(longest.replace("a:", "aa:"))).hasMessage("the HTTP headers exceed 1024 bytes");

        assertThat(head(GET + "a:\r\n".repeat(100) + "\r\n").headerLines()).hasSize(100);
        assertThatThrownBy(() -> head(GET + "a:\r\n".repeat(101) + "\r\n").request())
                .hasMessage("expected at most 100 HTTP headers");
    }

    @Test
    void aBodyWithoutFramingEndsWithTheConnection() throws IOException {
        assertThat(body("HTTP/1.0 200\r\n\r\nhello")).isEqualTo("hello");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OK + "Content-Length: 12\r\n\r\nhello, world",
                CHUNKED + "2;a=b\r\nhe\r\nA\r\nllo, world\r\n0\r\n"
            })
    void aFramedBodyEndsWhereItSaysAndNoEarlier(String response) throws IOException {
        assertThat(body(response + "\r\nmore")).isEqualTo("hello, world");
        for (int length = 0; length < response.length(); length++) {
            String truncated = response.substring(0, length);
            assertThatThrownBy(() -> body(truncated)).as(truncated).isInstanceOf(EOFException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"+1\r\na\r\n", "-1\r\n", "\r\n1\r\na\r\n", "1\r\na", "1\r\nab\r\n", "ffffffffffffffff\r\n"})
    void refusesAMalformedChunk(String chunk) {
        assertThatThrownBy(() -> body(CHUNKED + chunk + "0\r\n\r\n")).isInstanceOf(ProtocolException.class);
    }
}
