package io.dunlin.node.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.http.HttpRequest;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpRequestTest {
    private static final String FIRST = "GET / HTTP/1.1";

    @TempDir
    private Path directory;

    /**
     * Parses a request.
     *
     * @param rest the text after the request line, which must fit in the socket buffer
     */
    private HttpRequest read(String rest) throws IOException {
        var address = UnixDomainSocketAddress.of(directory.resolve("s" + rest.length()));
        try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(address);
            try (var client = SocketChannel.open(address);
                    var lines = new LineChannel(listener.accept(), 1 << 16)) {
                var bytes = ByteBuffer.wrap(rest.getBytes(StandardCharsets.UTF_8));
                while (bytes.hasRemaining()) {
                    client.write(bytes);
                }
                return lines.readHttpRequest(FIRST);
            }
        }
    }

    @Test
    void takesLongHeadersButNotSoManyThatTheyFillTheMemory() throws IOException {
        String header = "cookie: " + "x".repeat(40_000) + "\r\n";

        assertThat(read(header + "\r\n").headers().get("cookie")).hasSize(40_000);
        assertThatThrownBy(() -> read(header + header + "\r\n"))
                .hasMessageContaining("the HTTP headers exceed " + (FIRST.length() + 65536));
    }
}
