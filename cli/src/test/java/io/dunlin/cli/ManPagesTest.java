package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class ManPagesTest {
    private final Map<String, String> pages = new ManPages("test").of(new CommandLine(new OverlayNodeCommand()));

    @TempDir
    private Path directory;

    @Test
    void everyCommandHasAPage() {
        assertThat(CommandLineTest.commands())
                .isNotEmpty()
                .allSatisfy(command ->
                        assertThat(pages).containsKey(command.getCommandSpec().qualifiedName("-") + ".1"));
    }

    @Test
    void roffSyntaxIsEscaped() {
        assertThat(new Roff("page", "1", "test").line(".nf \\fB it's --all").toString())
                .endsWith("\n\\&.nf \\efB it\\(aqs \\-\\-all\n");
    }

    /** Renders a page with man, which must print no warning. */
    @Test
    void manShowsOptionsAsTheyAreTyped() throws IOException {
        Assumptions.assumeTrue(Program.isInstalled("man"), "needs man: apt-get install man-db");
        Path page = Files.writeString(directory.resolve("page.1"), pages.get("overlay-node-service-create.1"));

        String shown = Program.run(
                        Duration.ofSeconds(30),
                        List.of("sh", "-c", "MANWIDTH=100 man --warnings -P cat -l \"$1\"", "sh", page.toString()))
                .orFail()
                .output();

        assertThat(shown)
                .contains("--health tcp:PORT|udp:PORT", "overlay-node service create web --port 80:8080")
                .doesNotContain("warning");
    }
}
