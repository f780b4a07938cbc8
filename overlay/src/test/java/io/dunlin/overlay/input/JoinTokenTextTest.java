package io.dunlin.overlay.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class JoinTokenTextTest {
    private static final String TOKEN = "SWMTKN-1-" + "a".repeat(50) + "-" + "s".repeat(25);
    private static final String OTHER = TOKEN.replace('s', 't');

    @TempDir
    private Path directory;

    private String read(String text) throws IOException {
        return JoinTokenText.read(Files.writeString(directory.resolve("token"), text));
    }

    @Test
    void findsTheTokenHoweverItWasSaved() throws IOException {
        for (String text : List.of(
                TOKEN,
                "\r\n  " + TOKEN + " \u00a0\r\n\r\n",
                "\"" + TOKEN + "\"\n",
                "TOKEN='" + TOKEN + "'\n",
                "# before: " + OTHER + "\n" + TOKEN + "\n",
                "To add a worker to this swarm, run the following command:\n\n    overlay-node swarm join --token "
                        + TOKEN + " 192.0.2.1:2377\n")) {
            assertThat(read(text)).isEqualTo(TOKEN);
            assertThat(read("\uFEFF" + text)).isEqualTo(TOKEN);
        }
    }

    @Test
    void aFileInUtf16IsRefusedByName() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), TOKEN, StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> JoinTokenText.read(file))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("token file " + file + ", line 1: invalid UTF-8 text");
    }

    @Test
    void refusesNoneOrSeveralWithoutShowingThem() {
        assertThatThrownBy(() -> read(TOKEN + "\n" + OTHER))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining("2 different join tokens")
                .hasMessageNotContaining("sss");
        assertThatThrownBy(() -> read("hunter2"))
                .hasMessageContaining("contains none")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void doesNotCutADamagedTokenToFit() throws IOException {
        assertThat(read(TOKEN + "X")).isEqualTo(TOKEN + "X");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void warnsAboutAFileThatAllUsersCanRead() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), TOKEN);

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(JoinTokenText.warning(file).orElseThrow()).endsWith("chmod 600 " + file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertThat(JoinTokenText.warning(file)).isEmpty();
    }
}
