package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the responses to unknown commands and options, and to requests for help. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class UsageErrorTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String arguments) {
        return Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stat                         | unknown command "stat": did you mean "stats"? (see overlay-node --help
            service version              | unknown command "version": did you mean "--version"? (see overlay-node service --help
            fly                          | unknown command "fly" (see overlay-node --help
            service creat web            | unknown command "creat": did you mean "create"? (see overlay-node service --help
            service help                 | unknown command "help": did you mean "--help"? (see overlay-node service --help
            help servise                 | unknown command "servise": did you mean "service"? (see overlay-node --help
            help run fast                | unexpected argument "fast" (see overlay-node run --help
            --debgu info                 | unknown option "--debgu": did you mean "--debug"? (see overlay-node --help
            run --confg node.yaml        | unknown option "--confg": did you mean "--config"? (see overlay-node run --help
            run --confg=node.yaml        | unknown option "--confg=node.yaml": did you mean "--config"? (see overlay-node run --help
            run config node.yaml         | unexpected argument "config": did you mean "--config"? (see overlay-node run --help
            run -c node.yaml --chek      | unknown option "--chek": did you mean "--check"? (see overlay-node run --help
            run -c node.yaml other.yaml  | unexpected argument "other.yaml" (see overlay-node run --help
            run node.yaml                | unexpected argument "node.yaml" (see overlay-node run --help
            """)
    void namesTheUnknownWordAndSuggestsAnother(String arguments, String message) {
        assertThat(run(arguments)).isEqualTo(2);

        assertThat(err.toString()).isEqualToNormalizingNewlines(message + ")\n");
        assertThat(out.toString()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"help, --help", "help run, run --help", "help service create, service create --help"})
    void helpIsACommandToo(String command, String option) {
        assertThat(run(option)).isZero();
        String expected = out.toString();
        out.getBuffer().setLength(0);

        assertThat(run(command)).isZero();
        assertThat(out.toString()).isEqualTo(expected).contains("Usage: overlay-node");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void theConfigurationFileMayFollowAShortOption(@TempDir Path directory) throws Exception {
        Path file =
                Files.writeString(directory.resolve("node.yaml"), "node: host1\ndataPath: {address: 203.0.113.1}\n");

        assertThat(run("run --check -c " + file)).isZero();
        assertThat(out.toString()).isEqualToIgnoringNewLines(file + ": the configuration of node host1 is valid");
    }
}
