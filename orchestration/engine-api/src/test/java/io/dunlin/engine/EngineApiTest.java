package io.dunlin.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.engine.fixture.ApiClient;
import io.dunlin.engine.fixture.FakeEngine;
import io.dunlin.swarm.MemorySwarm;
import io.dunlin.swarm.SwarmNode;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class EngineApiTest {
    @TempDir
    Path directory;

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void theSocketIsPrivateAndReplacesOnlyAStaleOne() throws IOException {
        Path socket = directory.resolve("docker.sock");
        try (var crashed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            crashed.bind(UnixDomainSocketAddress.of(socket));
        }
        try (var swarm = MemorySwarm.start()) {
            SwarmNode node = swarm.manager("host1");
            try (EngineApi api = EngineApi.serve(node, socket)) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)))
                        .isEqualTo("rw-------");
                assertThatThrownBy(() -> EngineApi.serve(node, socket)).hasMessageContaining("a running node listens");
                var client = new ApiClient(api.socket());
                assertThat(client.get("/v1.44/nodes").json().at("/0/ID").asText())
                        .isEqualTo(node.id());
                client.get("/v1.44/images/json").expect(503);
            }
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    void otherRequestsGoToAnEngineThatStartsLater() throws IOException {
        Path socket = directory.resolve("api/docker.sock");
        Path engineSocket = directory.resolve("engine.sock");
        try (var swarm = MemorySwarm.start()) {
            SwarmNode node = swarm.manager("host1");
            assertThatThrownBy(() -> EngineApi.serve(node, socket, socket))
                    .isInstanceOf(IllegalArgumentException.class);
            try (var _ = EngineApi.serve(node, socket, engineSocket);
                    var engine = new FakeEngine(engineSocket)) {
                new ApiClient(socket).get("/v1.44/images/json");
                assertThat(engine.requests()).containsExactly("GET /v1.44/images/json");
            }
        }
    }
}
