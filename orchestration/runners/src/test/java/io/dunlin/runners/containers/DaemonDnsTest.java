package io.dunlin.runners.containers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DaemonDnsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dockerd                                | {"dns": ["192.0.2.53"]} | true
            dockerd                                | {"dns": []}             | false
            dockerd                                | {"dns-search": ["a"]}   | false
            dockerd                                | ''                      | false
            dockerd                                | {"dns":                 | true
            dockerd --dns 192.0.2.53               | {}                      | true
            dockerd --dns=192.0.2.53               | {}                      | true
            dockerd --dns-search a                 | {}                      | false
            dockerd --config-file=DIR/other.json   | {}                      | true
            dockerd --config-file DIR/missing.json | {"dns": ["192.0.2.53"]} | false
            another --dns 192.0.2.53               | {}                      | false
            another                                | {"dns": ["192.0.2.53"]} | true
            """)
    void readsTheCommandLineAndTheFile(String command, String json, boolean expected, @TempDir Path directory)
            throws IOException {
        Files.writeString(directory.resolve("docker.pid"), "7");
        Files.writeString(directory.resolve("other.json"), "\uFEFF{\"dns\": [\"192.0.2.54\"]}\r\n");
        Files.writeString(
                Files.createDirectory(directory.resolve("7")).resolve("cmdline"),
                command.replace(' ', '\0').replace("DIR", directory.toString()));
        Path file = Files.writeString(directory.resolve("daemon.json"), json);

        assertThat(new DaemonDns(directory, directory, file).isConfigured()).isEqualTo(expected);
    }
}
