package io.dunlin.common.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX modes")
class StateDirectoryModeTest {
    @ParameterizedTest
    @CsvSource({
        ", false, rwx------",
        "rwxr-xr-x, false, rwx------",
        "rwxr-xr-x, true, rwxr-xr-x",
        "rwxrwxrwx, false, rwxrwxrwx"
    })
    void aDirectoryBecomesPrivateUnlessOthersUseIt(
            @Nullable String before, boolean hasFile, String after, @TempDir Path parent) throws IOException {
        Path directory = parent.resolve("state");
        if (before != null) {
            Files.setPosixFilePermissions(Files.createDirectory(directory), PosixFilePermissions.fromString(before));
        }
        if (hasFile) {
            Files.createFile(directory.resolve("notes.txt"));
        }

        PrivateFiles.claimDirectory(directory);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                .isEqualTo(after);
    }
}
