package io.dunlin.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArgumentsTest {
    @Test
    void measuresEverythingShortlyIfNothingIsAsked() {
        assertThat(Arguments.of()).satisfies(arguments -> {
            assertThat(arguments.runLength()).isEqualTo(Arguments.RunLength.SHORT);
            assertThat(arguments.json()).isNull();
            assertThat(arguments.benchmarks()).isEmpty();
        });
    }

    @Test
    void takesOptionsInAnyOrderAndTheLastOfTwo(@TempDir Path directory) {
        Path file = directory.resolve("b.json");
        Arguments arguments = Arguments.of(
                "Path",
                "--json",
                directory.resolve("a.json").toString(),
                "--jvm",
                "-Xint",
                "--long",
                "Header",
                "--json",
                file.toString());
        assertThat(arguments.runLength()).isEqualTo(Arguments.RunLength.LONG);
        assertThat(arguments.json()).isEqualTo(file);
        assertThat(arguments.jvm()).containsExactly("-Xint");
        assertThat(arguments.benchmarks()).containsExactly("Path", "Header");
    }

    @Test
    void saysInOneLineWhatIsWrong(@TempDir Path directory) {
        refuses("--fast").hasMessage("unknown option --fast (see --help)");
        refuses("--json").hasMessage("--json requires a value");
        refuses("--json", directory.toString()).hasMessage("--json " + directory + ": cannot write to this path");
        refuses("[").hasMessage("not a regular expression: [ (Unclosed character class)");
    }

    private static org.assertj.core.api.AbstractThrowableAssert<?, ?> refuses(String... args) {
        return assertThatThrownBy(() -> Arguments.of(args)).isInstanceOf(IllegalArgumentException.class);
    }
}
