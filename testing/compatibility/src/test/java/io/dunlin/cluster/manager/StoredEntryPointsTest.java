package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.StoredSwarm;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A worker ignores an entry-points file that it cannot read, so resuming a stored swarm does not test the format. */
class StoredEntryPointsTest {
    static List<Path> files() {
        return StoredSwarm.all().stream()
                .map(swarm -> swarm.files().resolve("host2/node/entry-points"))
                .filter(Files::exists)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("files")
    void theAddressThatWasGivenAtTheJoinIsRead(Path file, @TempDir Path directory) throws IOException {
        Files.copy(file, directory.resolve(file.getFileName()));
        try (var files = new WorkerFiles(directory, Host.of(Clock.systemUTC(), new SecureRandom()))) {
            assertThat(new EntryPoints(files).unresolved())
                    .containsExactly(InetSocketAddress.createUnresolved("127.0.77.9", 443));
        }
    }
}
