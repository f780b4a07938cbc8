package io.dunlin.classfiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SequencedSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent's {@code ReplacementsTest} runs code that was rewritten with the real replacements. */
class Java17TaskTest {
    private static final String MIXED = "io.dunlin.classfiles.Java17TaskTest.Mixed";

    private final Path directory;
    private final Path hidden;

    Java17TaskTest(@TempDir Path directory) {
        this.directory = directory;
        this.hidden = directory.resolve("META-INF/dunlin-agent");
    }

    static final class Plain {}

    static final class Renamed {
        int size(SequencedSet<String> names) {
            return names.size();
        }
    }

    static final class Mixed {
        static Object old() {
            return "old";
        }

        static Object recent() {
            return List.of("recent").getFirst();
        }
    }

    @Test
    void onlyClassesThatChangeAreCopied() throws IOException {
        Path plain = Fixtures.copy(Plain.class, hidden, ".class.data");
        Path renamed = Fixtures.copy(Renamed.class, hidden, ".class.data");
        byte[] original = Files.readAllBytes(renamed);
        run("");

        assertThat(Lowering.releaseOf(Files.readAllBytes(plain))).isEqualTo(17);
        assertThat(copyOf(plain)).doesNotExist();
        assertThat(renamed).hasBinaryContent(Lowering.withRelease(original, 17));
        assertThat(copyOf(renamed)).exists();
    }

    @Test
    void aMemberWithoutAReplacementFailsTheBuild() throws IOException {
        Fixtures.copy(Mixed.class, hidden, ".class.data");

        assertThatThrownBy(() -> run(MIXED + ".rec"))
                .hasMessageContainingAll("Java 17 lacks", "Mixed.recent, line ", "java.util.List.getFirst()");
    }

    @Test
    void aClassThatTheApplicationSeesIsNotRewritten() throws IOException {
        Fixtures.copy(Renamed.class, directory, ".class");

        assertThatThrownBy(() -> run("")).hasMessageContaining("Renamed.size: java.util.SequencedSet");
    }

    @Test
    void inUnreachableCodeOnlyTheMethodsThatCannotRunThrow() throws Exception {
        Path mixed = Fixtures.copy(Mixed.class, hidden, ".class.data");
        run("# A comment\n" + MIXED);
        Class<?> copy = MethodHandles.lookup()
                .defineHiddenClass(Files.readAllBytes(copyOf(mixed)), true)
                .lookupClass();

        assertThat(copy.getDeclaredMethod("old").invoke(null)).isEqualTo("old");
        assertThatThrownBy(() -> copy.getDeclaredMethod("recent").invoke(null))
                .cause()
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageEndingWith("Mixed.recent needs Java 21 or newer");
    }

    @Test
    void aLineThatExcusesNothingFailsTheBuild() throws IOException {
        Fixtures.copy(Mixed.class, hidden, ".class.data");

        assertThatThrownBy(() -> run(MIXED + ".recent\n" + MIXED + ".old"))
                .hasMessageContainingAll("[" + MIXED + ".old]", "remove it");
    }

    @Test
    void aLibraryForANewerJavaFailsTheBuild() throws IOException {
        Files.move(Fixtures.copy(Plain.class, hidden, ".class.data"), hidden.resolve("Library.class.data"));

        assertThatThrownBy(() -> run("")).hasMessageContaining("Library needs Java 25");
    }

    private Path copyOf(Path file) {
        return hidden.resolve("17").resolve(hidden.relativize(file));
    }

    private void run(String unreachable) throws IOException {
        var task = new Java17Task();
        task.setDirectory(directory.toFile());
        task.setSource(25);
        task.setUnreachable(
                Files.writeString(directory.resolve("list"), unreachable).toFile());
        task.execute();
    }
}
