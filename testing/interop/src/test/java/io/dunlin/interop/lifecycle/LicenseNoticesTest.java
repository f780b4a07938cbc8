package io.dunlin.interop.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.raft.RaftLoggers;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that each distributed jar with the code of others has their notices. A new library fails until it is listed. */
class LicenseNoticesTest {
    /** The texts that a jar's licenses and notices must contain, by the prefix of the classes that require them. */
    private static final Map<String, List<String>> REQUIRED = Map.ofEntries(
            entry("io/dunlin/", List.of("The Dunlin authors", "TERMS AND CONDITIONS FOR USE")),
            entry("io/dunlin/cluster/microraft/", List.of("code originating from\n  the Hazelcast IMDG project")),
            entry("com/fasterxml/jackson/", List.of("Tatu Saloranta", "Werner Randelshofer", "Raffaello Giulietti")),
            entry("com/github/benmanes/caffeine/", List.of("Caffeine")),
            entry("com/google/errorprone/", List.of("Error Prone")),
            entry("io/netty/", List.of("Copyright The Netty Project", "JCTools")),
            entry("org/bouncycastle/", List.of("The Legion of the Bouncy Castle")),
            entry("org/jspecify/", List.of("JSpecify")),
            entry("org/pcollections/", List.of("Harold Cooper")),
            entry("org/slf4j/", List.of("QOS.ch")),
            entry("org/yaml/snakeyaml/", List.of("SnakeYAML")),
            entry("picocli/", List.of("picocli")));

    /** Matches the folders of a multi-release jar, and those in which the agent hides its classes. */
    private static final Pattern CLASS_ROOT = Pattern.compile("^META-INF/[^/]+/([a-z-]*\\d+/)?");

    static List<Path> jars() throws URISyntaxException {
        return List.of(
                Path.of(RaftLoggers.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI()),
                Path.of("../../agent/target/dunlin-agent.jar"),
                Path.of("../../cli/target/overlay-node.jar"));
    }

    @ParameterizedTest
    @MethodSource("jars")
    void aJarHasTheNoticesOfAllItsClasses(Path file) throws IOException {
        assertThat(missingNotices(file)).isEmpty();
    }

    @Test
    void aMissingNoticeAndAnUnknownLibraryAreReported(@TempDir Path directory) throws IOException, URISyntaxException {
        Path withoutNotice = directory.resolve("cluster.jar");
        try (var jar = new ZipOutputStream(Files.newOutputStream(withoutNotice))) {
            jar.putNextEntry(new ZipEntry("io/dunlin/cluster/microraft/RaftNode.class"));
        }
        assertThat(missingNotices(withoutNotice)).anyMatch(text -> text.contains("Hazelcast"));
        assertThat(missingNotices(Path.of(Test.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())))
                .contains("the license of org/junit/jupiter/api");
    }

    private static List<String> missingNotices(Path file) throws IOException {
        var notices = new StringBuilder();
        var required = new TreeSet<String>();
        try (var jar = new ZipFile(file.toFile())) {
            for (ZipEntry each : jar.stream().toList()) {
                String name = CLASS_ROOT.matcher(each.getName()).replaceFirst("");
                if (name.contains(".class") && name.contains("/")) {
                    required.addAll(requiredBy(name));
                } else if (name.contains("LICENSE") || name.contains("NOTICE")) {
                    notices.append(new String(jar.getInputStream(each).readAllBytes(), UTF_8));
                }
            }
        }
        return required.stream().filter(text -> notices.indexOf(text) < 0).toList();
    }

    private static List<String> requiredBy(String classFile) {
        List<String> texts = REQUIRED.entrySet().stream()
                .filter(each -> classFile.startsWith(each.getKey()))
                .flatMap(each -> each.getValue().stream())
                .toList();
        return texts.isEmpty()
                ? List.of("the license of " + classFile.substring(0, classFile.lastIndexOf('/')))
                : texts;
    }
}
