package io.dunlin.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests how relative paths in the configuration file are resolved. */
class NamedFilesTest {
    @TempDir
    private Path directory;

    private Path etc = Path.of("");
    private Path home = Path.of("");

    @BeforeEach
    void makeDirectories() throws IOException {
        etc = Files.createDirectory(directory.resolve("etc"));
        home = Files.createDirectory(directory.resolve("home"));
    }

    private PathResolver files() {
        return new PathResolver("node.yaml", etc, home);
    }

    @Test
    void relativePathsResolveAgainstTheConfigurationFile() {
        var files = files();
        assertThat(files.generatedFile("s.sock")).isEqualTo(etc.resolve("s.sock"));
        assertThat(files.secret("keys/a")).isEqualTo(etc.resolve("keys/a"));
        assertThat(files.stateFile("pools")).isEqualTo(etc.resolve("pools"));
        assertThat(files.stateFile("/var/lib/pools")).isEqualTo(Path.of("/var/lib/pools"));
        assertThat(files.warnings()).isEmpty();
    }

    @Test
    void onlyStateFilesAreFoundInTheWorkingDirectory() throws IOException {
        Files.createFile(home.resolve("keys"));
        Files.createFile(home.resolve("pools"));
        var files = files();

        assertThat(files.secret("keys")).isEqualTo(etc.resolve("keys"));
        assertThat(files.stateFile("pools")).isEqualTo(home.resolve("pools"));
        assertThat(files.warnings())
                .containsExactly("node.yaml: \"pools\" resolved to " + home.resolve("pools")
                        + ", in the working directory. Move it to " + etc.resolve("pools")
                        + ": relative paths are resolved against the directory of the configuration file");

        Files.createFile(etc.resolve("keys"));
        assertThat(files().secret("keys")).isEqualTo(etc.resolve("keys"));
    }

    @Test
    void theMostRecentStateFileIsUsed() throws IOException {
        Path old = Files.createFile(home.resolve("pools"));
        Path today = Files.createFile(etc.resolve("pools"));

        Files.setLastModifiedTime(old, FileTime.fromMillis(1000));
        Files.setLastModifiedTime(today, FileTime.fromMillis(2000));
        assertThat(files().stateFile("pools")).isEqualTo(today);

        Files.setLastModifiedTime(old, FileTime.fromMillis(3000));
        assertThat(files().stateFile("pools")).isEqualTo(old);
    }

    @Test
    void aFileFromAPipeHasTheWorkingDirectory() {
        Path working = Path.of("").toAbsolutePath();
        assertThat(PathResolver.of("/dev/fd/63").generatedFile("keys")).isEqualTo(working.resolve("keys"));
        assertThat(PathResolver.of("node.yaml").generatedFile("keys")).isEqualTo(working.resolve("keys"));
        assertThat(PathResolver.of("../node.yaml").generatedFile("keys")).isEqualTo(working.resolveSibling("keys"));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
    void aNodesFileFindsAllItsFilesBesideItself() throws IOException {
        var rights = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        Files.writeString(Files.createFile(etc.resolve("gossip.keys"), rights), "AAECAwQFBgcICQoLDA0ODw==\n");
        Files.writeString(Files.createFile(etc.resolve("sa.key"), rights), "ab".repeat(20));
        Path file = Files.writeString(etc.resolve("node.yaml"), """
                node: host1
                dataPath: {address: 192.168.39.1}
                control: host1.sock
                gossip: {keyFile: gossip.keys}
                keys: {ringFile: ring}
                pools: {stateFile: state/pools}
                associations:
                  - {peer: 192.168.39.2, out: {spi: 0x1001, keyFile: sa.key}, in: {spi: 0x80000001, keyFile: ./sa.key}}
                """);

        NodePlan plan = NodeFile.read(file);
        plan.associations().wipe();

        assertThat(plan.control()).contains(etc.resolve("host1.sock"));
        assertThat(plan.node().keys().ringFile()).isEqualTo(etc.resolve("ring"));
        assertThat(plan.node().pools().stateFile()).isEqualTo(etc.resolve("state/pools"));
        assertThat(plan.warnings()).isEmpty();
    }
}
