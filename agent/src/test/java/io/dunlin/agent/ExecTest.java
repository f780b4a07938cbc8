package io.dunlin.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExecTest {
    @TempDir
    Path proc;

    private void write(String directory, String file, String text) throws IOException {
        Files.writeString(Files.createDirectories(proc.resolve(directory)).resolve(file), text);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "8, true", "1, false", "7, false", "5, false"})
    void aProcessFromExecDoesNotDescendFromTheFirst(int parent, boolean isFromExec) throws IOException {
        write("1", "stat", "1 (init) S 0 1");
        write("7", "stat", "7 (sh) S 1 1");
        write("8", "stat", "8 (a) S 1 (b) S 0 8");
        write("self", "stat", "9 (java) R " + parent + " 9");

        assertThat(Exec.hasStartedThis(proc.toFile())).isEqualTo(isFromExec);
    }

    @ParameterizedTest
    @CsvSource({
        "0100010A:1F0C 00000000:0000 0A, true",
        "0100010A:1F0C 0200010A:9C40 06, false",
        "0100010A:1F0D 00000000:0000 0A, false"
    })
    void onlyAListenerShowsAMember(String row, boolean isMember) throws IOException {
        write("net", "tcp", "heading\n   0: 00000000:1F90 00000000:0000 0A 0\n   1: " + row + " 0\n");

        assertThat(Exec.findsMember(proc.toFile())).isEqualTo(isMember);
    }
}
