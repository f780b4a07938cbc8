package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.OrdinaryUser;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that overlay sockets work in an unprivileged JVM without native access, as on operating systems other than
 * Linux.
 */
@Tag("slow")
class PortableSocketsTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void needNeitherNativeAccessNorPrivileges(@TempDir Path directory) throws IOException {
        boolean isRoot = System.getProperty("user.name").equals("root");
        var command = new ArrayList<String>();
        String classPath = System.getProperty("java.class.path");
        if (isRoot) {
            command.addAll(OrdinaryUser.prefix());
            classPath = OrdinaryUser.copyClassPath(directory);
        }
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--illegal-native-access=deny",
                "-cp",
                classPath,
                PortableSocketsProcess.class.getName(),
                "127.0.95.1",
                "127.0.95.2"));

        assertThat(Program.run(LIMIT, command).orFail().output())
                .contains("portable (one datagram per call): native access is not enabled")
                .contains("the same came back");
    }
}
