package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.local.LineChannel;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code service logs} against the replies of a node that still runs version 0.2.0. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class ServiceLogsCommandTest {
    private static final String UNKNOWN = """
            {"error":"a request is {\\"ask\\":\\"swarm-init\\"}, {\\"ask\\":\\"swarm-leave\\"}"}""";
    private static final String OUTPUT = """
            {"tasks":[{"id":"a","name":"web.1","node":"h1","text":"one\\n","position":"4"}]}""";

    @Test
    void aNodeOfTheEarlierVersionIsAskedWithItsOwnRequest(@TempDir Path directory) throws IOException {
        String socket = directory.resolve("s").toString();
        try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            Thread.ofVirtual().start(() -> serve(server));
            var text = new StringWriter();
            var out = new PrintWriter(text, true);

            assertThat(Main.run(out, out, "service", "logs", "--control", socket, "web"))
                    .isZero();
            assertThat(Main.run(out, out, "service", "logs", "--control", socket, "--raw", "web"))
                    .isEqualTo(2);
            assertThat(text.toString().lines())
                    .satisfiesExactly(
                            line -> assertThat(line).isEqualTo("web.1@h1 | one"),
                            line -> assertThat(line).startsWith("the node runs version 0.2.0"));
        }
    }

    private static void serve(ServerSocketChannel server) {
        while (true) {
            try (var client = new LineChannel(server.accept(), 1000)) {
                client.write(client.read().orElse("").contains("task-output") ? OUTPUT : UNKNOWN);
            } catch (IOException e) {
                return; // The test has closed the server.
            }
        }
    }
}
