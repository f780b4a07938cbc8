package io.dunlin.daemon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.NodeRequests.GetStats;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the control socket's file, its permissions, and its handling of malformed requests. */
class ControlServerTest extends NodeUnderControl {
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void isItsOwnersAlone() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path.getParent())))
                .isEqualTo("rwx------");
        try (var files = Files.list(path.getParent())) {
            assertThat(files).containsExactly(path);
        }
    }

    @Test
    void isRemovedWhenTheNodeStops() throws IOException {
        server.close();

        assertThat(path).doesNotExist();
        assertThatThrownBy(() -> ControlClient.connect(path))
                .isInstanceOf(BadInput.class)
                .hasMessage(
                        "the node is not running: there is no control socket " + path
                                + " (start one with overlay-node run, or select one with --node or --control). The Java agent of another user may have its socket in /tmp/dunlin-UID: pass that socket with --control");
    }

    @Test
    void refusesToTakeALiveNodesSocket() {
        assertThatThrownBy(() -> ControlServer.start(Supervisor.standalone(), requests(node, false), path))
                .isInstanceOf(BadInput.class)
                .hasMessage("a running node listens on the control socket " + path
                        + ": stop it, or give this one another name or \"control\" path");
        assertThat(ask("{\"ask\":\"stats\"}\n")).contains("\"node\":\"n\"");
    }

    @Test
    void replacesADeadNodesSocket() throws IOException {
        Path left = directory.resolve("left.sock");
        try (var dead = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            dead.bind(UnixDomainSocketAddress.of(left));
        }
        assertThatThrownBy(() -> ControlClient.connect(left))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("no node listens on the control socket " + left);

        try (var _ = ControlServer.start(Supervisor.standalone(), requests(node, false), left);
                var client = ControlClient.connect(left)) {
            assertThat(client.send(new GetStats()).node()).isEqualTo("n");
        }
        assertThat(left).doesNotExist();
    }

    @Test
    void discoveryRemovesStaleSockets() throws IOException {
        Path left = directory.resolve("left.sock");
        Path live = directory.resolve("live.sock");
        Path file = Files.writeString(directory.resolve("notes"), "mine");
        try (var dead = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            dead.bind(UnixDomainSocketAddress.of(left));
        }
        try (var _ = ControlServer.start(Supervisor.standalone(), requests(node, false), live)) {
            assertThat(ControlPath.live(directory)).containsExactly(live);
        }
        assertThat(left).doesNotExist();
        assertThat(file).exists();
        assertThat(ControlPath.live(directory.resolve("none"))).isEmpty();
    }

    @Test
    void keepsAFileThatIsNotASocket() throws IOException {
        Path file = Files.writeString(directory.resolve("precious"), "data");

        assertThatThrownBy(() -> ControlServer.start(Supervisor.standalone(), requests(node, false), file))
                .isInstanceOf(BadInput.class)
                .hasMessage(
                        "control socket path " + file + " is occupied by a file: remove it, or specify another path");
        assertThat(file).hasContent("data");
    }

    @Test
    void rejectsGarbageAndContinues() {
        assertThat(ask("GET /\r\n")).startsWith("{\"error\":\"not JSON");
        assertThat(ask("GET / HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 400 Bad Request\r\n");
        assertThat(ask("[]\n")).startsWith("{\"error\":\"unknown request ");
        assertThat(ask("null\n")).startsWith("{\"error\":\"unknown request ");
        assertThat(ask("\n")).startsWith("{\"error\":");
        assertThat(ask("{\"ask\":\"stop\"}\n"))
                .startsWith("{\"error\":\"unknown request ")
                .contains("stats", "trace", "keys", "rotate", "reveal", "pools", "reclaim")
                .contains("services", "create-service", "inspect-service", "remove-service", "drain");
        assertThat(ask("{\"ask\":\"trace\",\"packets\":99999999999}\n"))
                .startsWith("{\"error\":\"invalid packet count 99999999999: expected");
        assertThat(ask("{\"ask\":\"trace\",\"packets\":-1}\n"))
                .startsWith("{\"error\":\"invalid packet count -1: expected");
        assertThat(ask("[".repeat(1000) + "\n")).startsWith("{\"error\":\"not JSON");
        assertThat(ask("\u0000\u0001\n")).startsWith("{\"error\":\"not JSON");
        assertThat(ask("{\"ask\":\"stats\"}\n")).contains("\"node\":\"n\"");
    }

    @Test
    void refusesALineThatIsTooLong() {
        assertThat(ask("x".repeat(ControlServer.MAX_REQUEST_BYTES)))
                .startsWith("{\"error\":\"the request is too large: the maximum is 65536 bytes");
    }

    @Test
    void refusesHalfALine() throws IOException {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            channel.write(ByteBuffer.wrap("{\"ask\"".getBytes(StandardCharsets.UTF_8)));
            channel.shutdownOutput();
            assertThat(everything(channel))
                    .isEqualTo("{\"error\":\"the connection was closed in the middle of a line\"}\n");
        }
    }

    @Test
    void closesAnIdleConnection() throws IOException {
        Path other = directory.resolve("impatient.sock");
        try (var _ = ControlServer.start(Supervisor.standalone(), requests(node, false), other, Duration.ofMillis(50));
                var channel = SocketChannel.open(UnixDomainSocketAddress.of(other))) {
            assertThat(everything(channel)).isEmpty();
        }
    }

    @Test
    void rejectsAPathAboveTheKernelsLimit() {
        Path path = Path.of("/run", "x".repeat(120));

        assertThatThrownBy(() -> ControlPath.checked(path))
                .isInstanceOf(BadInput.class)
                .hasMessage(
                        "control socket path " + path
                                + " is too long: it has 125 bytes, and the maximum is 97 (set a shorter one with \"control\" in the configuration file)");
    }
}
