package io.dunlin.agent.launch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CipherLibraryTest {
    @Test
    void acceptsARealLibraryButNoTruncatedCopy(@TempDir Path directory) throws IOException {
        Path library = Path.of(System.getProperty("java.home"), "lib", "libnet.so");
        assumeTrue(Files.exists(library), "needs Linux");
        byte[] bytes = Files.readAllBytes(library);
        CipherLibrary.requireComplete(library);

        for (int length : new int[] {0, 63, 64, 4096, bytes.length / 2}) {
            Path copy = Files.write(directory.resolve("copy.so"), Arrays.copyOf(bytes, length));
            assertThatThrownBy(() -> CipherLibrary.requireComplete(copy)).hasMessageContaining("copy it again");
        }
    }
}
