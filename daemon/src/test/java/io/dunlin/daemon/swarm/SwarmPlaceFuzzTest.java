package io.dunlin.daemon.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads arbitrary bytes as place.json. They must either be rejected with a reason, or yield a value that survives a
 * round trip.
 */
class SwarmPlaceFuzzTest {
    @TempDir
    static Path directory;

    @FuzzTest
    void readsAnyFile(byte[] file) throws IOException {
        Files.write(directory.resolve(SwarmAddresses.FILE), file);
        SwarmAddresses place;
        try {
            place = SwarmAddresses.read(directory);
        } catch (IOException e) {
            assertThat(e.getMessage()).contains(SwarmAddresses.FILE);
            return;
        }
        assertThat(place.currentAdvertiseAddress()).isNotNull();
        assertThat(HostPort.parse(place.listen(), SwarmAddresses.PORT)).isNotNull();
        assertThat(place.dataPathSetting()).isNotNull();
        place.write(directory);
        assertThat(SwarmAddresses.read(directory)).isEqualTo(place);
    }
}
