package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The JVM silently ignores a compile command for a method that does not exist, as happens after a rename. */
class JvmOptionsTest {
    private static final String DONT_INLINE = "-XX:CompileCommand=dontinline,";

    @Test
    void everyCompileCommandMatchesAMethod() throws IOException {
        List<String> methods = new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages(
                                "io.dunlin.node.packet.path", "io.dunlin.lb", "io.dunlin.tcp", "io.dunlin.vxlan")
                        .stream()
                        .flatMap(type -> type.getMethods().stream())
                        .map(method -> method.getOwner().getName() + "::" + method.getName())
                        .toList();
        List<String> patterns = Files.readAllLines(Path.of("jvm.options")).stream()
                .filter(line -> line.startsWith(DONT_INLINE))
                .map(line -> line.substring(DONT_INLINE.length()))
                .toList();

        assertThat(patterns).isNotEmpty();
        assertThat(patterns)
                .filteredOn(pattern -> methods.stream().noneMatch(glob(pattern).asMatchPredicate()))
                .as("compile commands in jvm.options that match no method")
                .isEmpty();
    }

    private static Pattern glob(String pattern) {
        return Pattern.compile(pattern.replace(".", "\\.").replace("*", ".*"));
    }
}
