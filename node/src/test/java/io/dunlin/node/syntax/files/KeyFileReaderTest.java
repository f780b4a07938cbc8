package io.dunlin.node.syntax.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.dunlin.gossip.wire.KeyRing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
class KeyFileReaderTest {
    private static final String KEY_16 =
            Base64.getEncoder().encodeToString("k".repeat(16).getBytes(UTF_8));
    private static final String KEY_32 =
            Base64.getEncoder().encodeToString("k".repeat(32).getBytes(UTF_8));

    @TempDir
    private Path directory;

    private Path file(String text, String permissions) throws IOException {
        Path file = Files.writeString(directory.resolve("keys"), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }

    @Test
    void theFirstKeyIsThePrimary() throws IOException {
        KeyRing ring = KeyFileReader.read(file("# ours\n\n" + KEY_32 + "\n  " + KEY_16 + "  \n", "rw-------"));

        assertThat(ring.keys()).hasSize(2);
        assertThat(ring.primary().getEncoded()).isEqualTo("k".repeat(32).getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-r-----", "rw----r--", "rw--w----", "rwx--x---", "rwx------", "rw-rw-rw-"})
    void aFileAccessibleToOthersIsRejected(String permissions) throws IOException {
        Path file = file(KEY_32, permissions);

        assertThatThrownBy(() -> KeyFileReader.read(file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(permissions)
                .hasMessageContaining("chmod 600 " + file);
    }

    /** The error must not advise chmod 600 for these files, because that would lock other users out of them. */
    @Test
    void chmodIsNotAdvisedForAFileWithoutAKey() throws IOException {
        Path text = file("root:x:0:0\n", "rw-r--r--");
        for (Path file : List.of(directory, text, Path.of("/dev/null"))) {
            assertThatThrownBy(() -> KeyFileReader.read(file))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("key file " + file)
                    .hasMessageNotContaining("chmod");
        }
        assertThatThrownBy(() -> KeyFileReader.read(directory))
                .hasMessage("key file " + directory + " is a directory: specify the file that contains the key");
    }

    @Test
    void readsAFileAsEditorsSaveIt() throws IOException {
        Path file = file("", "rw-------");
        for (String mark : List.of("", "\uFEFF")) {
            Files.writeString(file, mark + KEY_32 + "\r\n\r\n" + KEY_16 + "\r\n");

            KeyRing ring = KeyFileReader.read(file);
            assertThat(ring.keys()).hasSize(2);
            assertThat(ring.primary().getEncoded()).isEqualTo("k".repeat(32).getBytes(UTF_8));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"r--------", "rw-------"})
    void anOwnerOnlyFileIsRead(String permissions) throws IOException {
        assertThat(KeyFileReader.read(file(KEY_32, permissions)).keys()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|contains no key",
                "# nothing|contains no key",
                "c2VjcmV0IQ==|line 1: invalid key length of 7 bytes: expected 16, 24 or 32",
                "secret secret secret|line 1: invalid base64",
            })
    void anInvalidKeyIsReportedWithoutBeingShown(String text, String why) throws IOException {
        Path file = file(text, "rw-------");

        assertThatThrownBy(() -> KeyFileReader.read(file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining(why)
                .hasNoCause()
                .message()
                .doesNotContain("secret", "c2VjcmV0");
    }

    @ParameterizedTest
    @CsvSource({"32, ''", "32, ' '", "32, ','", "32, \\n", "32, ' # old: '", "16, ''", "24, ' '"})
    void twoKeysOnOneLineAreReportedWithoutBeingShown(int length, String separator) throws IOException {
        String key = Base64.getEncoder().encodeToString("k".repeat(length).getBytes(StandardCharsets.UTF_8));
        Path file = file("# keys\n" + key + separator + key, "rw-------");

        assertThatThrownBy(() -> KeyFileReader.read(file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("line 2: a second key", "put each key on a line of its own")
                .hasMessageNotContaining(key.substring(0, 4))
                .hasNoCause();
    }

    @Test
    void aMissingOrOversizedFileIsReported() throws IOException {
        assertThatThrownBy(() -> KeyFileReader.read(directory.resolve("none"))).hasMessageContaining("does not exist");
        Path file = file(("#" + "x".repeat(80) + "\n").repeat(80), "rw-------");
        assertThatThrownBy(() -> KeyFileReader.read(file)).hasMessageContaining("the limit is 4096");
    }

    /** This happens when the node runs as root and an administrator created the file under their own account. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "reads the user from /proc")
    void aFileOfAnotherUserIsReadWithAWarning() throws IOException {
        Path file = file(KEY_32, "rw-------");
        assertThat(SecretFileReader.warning(file)).isEmpty();
        try {
            Files.setAttribute(file, "unix:uid", 54_321);
        } catch (IOException e) {
            assumeThat(e).as("only root gives files away").isNull();
        }
        assertThat(KeyFileReader.read(file).keys()).hasSize(1);
        assertThat(SecretFileReader.warning(file))
                .hasValueSatisfying(warning -> assertThat(warning)
                        .startsWith("key file " + file + " belongs to user 54321, who can read and change the key"));
    }
}
