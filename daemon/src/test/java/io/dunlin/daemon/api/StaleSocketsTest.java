package io.dunlin.daemon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that only a socket counts as the leftover of a killed node. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "Linux refuses a connection to any file that is not a socket")
class StaleSocketsTest {
    @TempDir
    private Path directory;

    @Test
    void theSearchForNodesDeletesOnlySockets() throws IOException {
        Path stale = directory.resolve("killed.sock");
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(stale))
                .close();
        Path file = Files.writeString(directory.resolve("notes.sock"), "text");

        assertThat(ControlPath.live(directory)).isEmpty();

        assertThat(stale).doesNotExist();
        assertThat(file).exists();
    }

    @Test
    void aNodeDoesNotReplaceAPipe() throws IOException, InterruptedException {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();

        assertThatThrownBy(() -> ControlServer.start(Supervisor.standalone(), new RouteTable(List::of), pipe))
                .hasMessageContaining("is occupied by a file");
    }
}
