package io.dunlin.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.ProfilerConfig;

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
    void jmhsOptionsTakePrecedenceOverTheSuitesSettings(@TempDir Path directory) {
        String json = directory.resolve("a.json").toString();
        Options options =
                plain("--json", json, "--long", "-f", "2", "Header", "-wi", "7", "-prof", "gc", "-p", "cipher=x");

        assertThat(options.getIncludes()).containsExactly("Header");
        assertThat(options.getForkCount().get()).isEqualTo(2);
        assertThat(options.getWarmupIterations().get()).isEqualTo(7);
        assertThat(options.getProfilers()).map(ProfilerConfig::getKlass).containsExactly("gc");
        assertThat(options.getParameter("cipher").get()).containsExactly("x");
        assertThat(options.getMeasurementIterations().get()).isEqualTo(Arguments.RunLength.LONG.iterations);
        assertThat(options.getJvmArgs().get()).contains("--enable-native-access=ALL-UNNAMED");
        assertThat(options.getResult().get()).isEqualTo(json);
        assertThat(plain("--json", json, "-rf", "csv").getResultFormat().get()).isEqualTo(ResultFormatType.CSV);
    }

    private static Options plain(String... args) {
        Arguments arguments = Arguments.of(args);
        return new PlainJmh(arguments, Objects.requireNonNull(arguments.jmh())).options();
    }

    @Test
    void saysInOneLineWhatIsWrong(@TempDir Path directory) {
        refuses("--fast").hasMessage("unknown option --fast (see --help)");
        refuses("-f", "many").hasMessageContainingAll("invalid JMH option", "many");
        refuses("-l", "[").hasMessageStartingWith("not a regular expression");
        refuses("--json").hasMessage("--json requires a value");
        refuses("--json", directory.toString()).hasMessage("--json " + directory + ": cannot write to this path");
        refuses("[").hasMessage("not a regular expression: [ (Unclosed character class)");
    }

    private static org.assertj.core.api.AbstractThrowableAssert<?, ?> refuses(String... args) {
        return assertThatThrownBy(() -> Arguments.of(args)).isInstanceOf(IllegalArgumentException.class);
    }
}
