package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class FlagsPageTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "flags.md");
    private static final Path GENERATED = Path.of("target", "flags.md");

    @Test
    void thePageMatchesTheHelpTexts() throws IOException {
        Files.writeString(GENERATED, FlagsPage.of(new CommandLine(new OverlayNodeCommand()).getCommandSpec()));

        assertThat(PAGE)
                .as("the page is out of date; to update it, run: cp cli/target/flags.md docs/reference/flags.md")
                .hasSameTextualContentAs(GENERATED);
    }
}
