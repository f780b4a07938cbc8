package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CreateKeyCommandTest {
    private static String create(Path file) {
        var output = new StringWriter();
        var command = new CreateKeyCommand();
        new CommandLine(command).setOut(new PrintWriter(output)).parseArgs(file.toString());
        command.run();
        return output.toString();
    }

    @Test
    void createsAKeyThatNodesAcceptAndNeverReplacesIt(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("cluster.key");

        String created = create(file);
        String key = Files.readString(file).strip();

        assertThat(created).startsWith("created").doesNotContain(key);
        assertThat(KeyFileReader.read(file).keys()).hasSize(1);
        assertThat(create(file)).startsWith("kept");
        assertThat(file).hasContent(key);
        create(directory.resolve("other.key"));
        assertThat(directory.resolve("other.key")).content().doesNotContain(key);
    }

    @Test
    void leavesOtherFilesAlone(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("notes"), "not a key");

        assertThatThrownBy(() -> create(file)).isInstanceOf(BadInput.class).hasMessageContaining("invalid base64");
        assertThat(file).hasContent("not a key");
        assertThatThrownBy(() -> create(directory.resolve("missing/cluster.key")))
                .hasMessageEndingWith("its directory does not exist");
    }
}
