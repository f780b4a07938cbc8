package io.dunlin.daemon.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.daemon.api.spec.EndpointJson;
import io.dunlin.daemon.api.spec.NetworkJson;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.local.LineChannel;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.service.ServiceJson;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/**
 * Sends arbitrary bytes to both framings. They must either be rejected with a reason, or form a request whose values
 * survive a round trip.
 */
class ConnectionFuzzTest {
    private static Path directory;
    private static ServerSocketChannel listener;

    @BeforeAll
    static void listen() throws IOException {
        directory = Files.createTempDirectory("dunlin-fuzz");
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(directory.resolve("s")));
    }

    @AfterAll
    static void stop() throws IOException {
        listener.close();
        Files.delete(directory.resolve("s"));
        Files.delete(directory);
    }

    @FuzzTest
    void understandsOrRefusesAnyBytes(byte[] bytes) throws IOException {
        try (var client = SocketChannel.open(listener.getLocalAddress());
                var lines = new LineChannel(listener.accept(), ControlServer.MAX_REQUEST_BYTES)) {
            client.write(ByteBuffer.wrap(bytes));
            client.shutdownOutput();
            JsonNode request = request(lines);
            assertThat(request.path("ask").asText()).isNotNull();
            if (request.has("network")) {
                var network = RequestCodec.decode(request.get("network"), NetworkJson.class)
                        .toSpec();
                assertThat(resent(PlainRequests.networkJson(network), NetworkJson.class)
                                .toSpec())
                        .isEqualTo(network);
            }
            if (request.has("endpoint")) {
                var endpoint = RequestCodec.decode(request.get("endpoint"), EndpointJson.class)
                        .toSpec();
                assertThat(resent(EndpointJson.of(endpoint, false), EndpointJson.class)
                                .toSpec())
                        .isEqualTo(endpoint);
            }
            if (request.has("service")) {
                var service = service(request.get("service"));
                assertThat(resent(ServiceJson.of(service), ServiceJson.class).toSpec())
                        .isEqualTo(service);
            }
        } catch (BadInput | IOException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }

    private static JsonNode request(LineChannel lines) throws IOException {
        Optional<String> first = lines.read();
        if (first.isEmpty()) {
            throw new BadInput("nothing was asked");
        }
        return Framing.of(first.get()).request(first.get(), lines);
    }

    private static ServiceSpec service(JsonNode json) {
        try {
            return RequestCodec.decode(json, ServiceJson.class).toSpec();
        } catch (IllegalArgumentException e) { // The server rejects the request in the same way.
            throw new BadInput(e);
        }
    }

    private static <T> T resent(T value, Class<T> type) {
        return RequestCodec.decode(RequestCodec.encodeFields(value), type);
    }
}
