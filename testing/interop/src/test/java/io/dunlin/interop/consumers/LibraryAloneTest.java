package io.dunlin.interop.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import io.dunlin.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs a project that depends on {@code io.dunlin:overlay} alone, in each way that the manual describes. */
@Tag("slow")
class LibraryAloneTest {
    private static final String MAIN = "alone/com.example.Alone";
    private static final List<String> MODULES = List.of(
            "common", "vxlan-core", "gossip", "links", "ipam", "ipsec-gcm", "lb", "tcp", "node", "nio", "overlay");

    private static List<Path> entries = List.of();

    @RegisterExtension
    final Lab lab = new Lab();

    @TempDir
    private Path directory;

    @BeforeAll
    static void build() throws IOException {
        var repository = new PrivateRepository(Path.of("target/alone-repository"), MODULES);
        entries = MavenProject.classPath(
                "consumers/alone", repository.mavenArguments().toArray(String[]::new));
    }

    @Test
    void itsJarsTakeAtMostSevenMegabytes() {
        assertThat(entries.stream().mapToLong(entry -> entry.toFile().length()).sum())
                .isLessThan(7_000_000);
    }

    @Test
    void itRunsOnTheClassPathWithTheDocumentedFlag() throws IOException {
        assertThat(runAlone(Jdk.BUILD.tool("java"), flag("Class path"), "--class-path=" + path(), "com.example.Alone"))
                .contains("uses linux");
    }

    @Test
    void itRunsOnTheModulePathWithTheDocumentedFlag() throws IOException {
        assertThat(runAlone(Jdk.BUILD.tool("java"), flag("Module path"), "--module-path=" + path(), "--module=" + MAIN))
                .contains("uses linux");
    }

    @Test
    void itRunsFromAnImageWithoutFlags() throws IOException {
        Path image = directory.resolve("image");
        var _ = run(List.of(
                Jdk.BUILD.tool("jlink"), "--module-path=" + path(), "--add-modules=alone", "--output=" + image));

        assertThat(runAlone(image.resolve("bin/java").toString(), "--module=" + MAIN))
                .contains("uses portable");
    }

    private String runAlone(String... command) throws IOException {
        Path member = directory.resolve("member");
        Files.createFile(Files.createDirectories(member.resolve("node")).resolve("credentials.pem"));
        var words = new ArrayList<>(List.of(command));
        words.add(1, "-Ddunlin.ignoreHostRanges=true");
        words.addAll(
                List.of(lab.loopbackHost().address(), directory.resolve("state").toString(), member.toString()));

        String output = run(words);

        assertThat(output)
                .contains("received 42", "a join token needs the artifact io.dunlin:swarm")
                .contains("the membership in " + member + " needs the artifact io.dunlin:swarm")
                .doesNotContain("WARNING");
        return output;
    }

    private static String run(List<String> command) {
        Program.Result result = Program.run(Duration.ofMinutes(3), command);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private static String path() {
        return entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private static String flag(String row) throws IOException {
        return Pattern.compile("\\| " + row + " \\| `(.*)` \\|")
                .matcher(Files.readString(Path.of("../../docs/library/embedding.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
