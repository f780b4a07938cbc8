package io.dunlin.agent.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class SocketTableTest {
    private static final Path SELF = Path.of("/proc/self");

    @Test
    void findsThisProcessesListenerUnlessItIsConfinedToLoopback() throws IOException {
        try (var open = new ServerSocket(0);
                var confined = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<SocketTable.Row> rows = SocketTable.read(SELF.resolve("net")).stream()
                    .filter(row -> List.of(open.getLocalPort(), confined.getLocalPort())
                            .contains(row.local().getPort()))
                    .filter(SocketTable.Row::isListener)
                    .toList();

            assertThat(rows).extracting(row -> row.local().getPort()).containsExactly(open.getLocalPort());
            long inode = rows.getFirst().inode();
            var hidden = new JvmRoster.Entry(JvmRoster.Role.ASIDE, null, "too small");
            assertThat(new SocketOwners(SELF).of(List.of(inode, -1L), List.of(hidden)))
                    .containsEntry(inode, SocketOwners.Owner.SELF)
                    .containsEntry(-1L, new SocketOwners.Owner(SocketOwners.Kind.ASIDE, "too small"));
        }
    }

    @Test
    void anUnknownFormatIsAnError(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("tcp"), "heading\n0: nonsense\n");

        assertThatThrownBy(() -> SocketTable.read(directory)).hasMessageContaining("unknown format");
    }
}
