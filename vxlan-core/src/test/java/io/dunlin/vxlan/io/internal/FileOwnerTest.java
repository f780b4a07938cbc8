package io.dunlin.vxlan.io.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FileOwnerTest {
    private static final int OTHER_UID = 54_321;

    @TempDir
    private Path directory;

    @Test
    void trustsRootAndTheProcessUser() throws IOException {
        assertThat(FileOwner.stranger(Files.createFile(directory.resolve("own"))))
                .isEmpty();
        assertThat(FileOwner.stranger(Path.of("/"))).isEmpty();
        assertThat(FileOwner.stranger(directory.resolve("none"))).isEmpty();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the user from /proc")
    void reportsAnyOtherOwner() throws IOException {
        Path file = Files.createFile(directory.resolve("theirs"));
        try {
            Files.setAttribute(file, "unix:uid", OTHER_UID);
        } catch (IOException e) {
            assumeThat(e).as("only root gives files away").isNull();
        }
        assertThat(FileOwner.stranger(file)).contains("" + OTHER_UID);
    }
}
