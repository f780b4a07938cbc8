package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a membership deletes all of its own files, and no others. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class MembershipFilesTest {
    private static final String NETWORK = "127.78.136";

    @TempDir
    private Path directory;

    private Path write(String name) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, "text");
    }

    private List<Path> files(String host) throws IOException {
        try (Stream<Path> all = Files.walk(directory.resolve(host))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    void aUsersFileKeepsAHostFromInitializingAndJoining() throws IOException {
        try (var hosts = new LocalHosts(directory, NETWORK)) {
            Membership first = hosts.init("first", 1);
            JoinToken token = first.requireManager().token(Role.WORKER);
            for (String name : List.of("node/server.js", "node/log", "manager/list.txt", "manager/log.1")) {
                Path file = write("host/" + name);

                assertThatThrownBy(() -> hosts.init("host", 2)).hasMessageContainingAll(file.toString(), "move");
                assertThatThrownBy(() -> hosts.join("host", 2, token, first))
                        .isInstanceOf(JoinAbortedException.class)
                        .hasMessageContainingAll(file.toString(), "move");

                assertThat(files("host")).containsExactly(file);
                Files.delete(file);
            }
        }
    }

    @Test
    void theLeftoversOfAKilledAttemptAreReplacedAndLeavingKeepsOnlyAUsersFiles() throws IOException {
        for (String name : List.of("node/probe.new", "manager/root.pem", "manager/log", "manager/vote.new")) {
            write("host/" + name);
        }
        try (var hosts = new LocalHosts(directory, NETWORK)) {
            Membership member = hosts.init("host", 1);
            List<Path> others = List.of(write("host/notes.txt"), write("host/manager/log.bak"));

            member.leave(true);

            assertThat(files("host")).containsExactlyInAnyOrderElementsOf(others);
            assertThat(directory.resolve("host/node")).doesNotExist();
        }
    }

    @Test
    void anEmptyStateDirectoryBecomesPrivate() throws IOException {
        Path state = Files.createDirectory(directory.resolve("host"));
        Files.setPosixFilePermissions(state, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (var hosts = new LocalHosts(directory, NETWORK)) {
            hosts.init("host", 1);
        }

        assertThat(Files.getPosixFilePermissions(state)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }
}
