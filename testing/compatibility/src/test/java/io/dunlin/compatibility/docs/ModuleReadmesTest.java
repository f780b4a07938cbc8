package io.dunlin.compatibility.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.compatibility.ClassPath;
import io.dunlin.compatibility.Javac;
import io.dunlin.testkit.Program;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.w3c.dom.Document;

/** Compiles and runs the programs in each core module's README with only that module and its dependencies. */
class ModuleReadmesTest {
    static final List<String> MODULES = List.of("vxlan-core", "gossip", "ipsec-gcm", "ipam", "lb");

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Selects the dependencies that Maven passes on to the users of an artifact. */
    private static final String TRANSITIVE =
            "/project/dependencies/dependency[not(optional='true' or scope='test' or scope='provided')]";

    private final XPath xpath = XPathFactory.newInstance().newXPath();

    @TempDir
    private Path classes;

    @ParameterizedTest
    @FieldSource("MODULES")
    void eachProgramPrintsWhatThePageShows(String module) throws Exception {
        Page page = Page.read(module + "/README.md");
        List<Page.Block> programs = page.blocks("java").stream()
                .filter(block -> !block.label().equals(TunnelReadmeNamespaceTest.PROGRAM))
                .toList();
        List<Page.Block> outputs = page.blocks("text");
        assertThat(programs).isNotEmpty().hasSameSizeAs(outputs);
        for (int i = 0; i < programs.size(); i++) {
            assertThat(run(programs.get(i), module)).isEqualTo(outputs.get(i).code());
        }
    }

    @ParameterizedTest
    @FieldSource("MODULES")
    void theDependencyNamesTheModuleAndItsCurrentVersion(String module) throws Exception {
        String version = xpath.evaluate("/project/parent/version", pom(module));

        assertThat(block(module, "xml").code()).isEqualTo("""
                <dependency>
                  <groupId>io.dunlin</groupId>
                  <artifactId>%s</artifactId>
                  <version>%s</version>
                </dependency>
                """.formatted(module, version));
    }

    @Test
    void aProgramThatImportsAnotherModuleDoesNotCompile() {
        assertThatThrownBy(() -> run(Page.read("ipam/README.md").blocks("java").getFirst(), "lb"))
                .hasMessageContaining("package io.dunlin.ipam does not exist");
    }

    @Test
    void aProgramThatLoadsATestDependencyFailsAtRunTime() {
        var program = new Page.Block("java", "Load.java", """
                void main() throws Exception {
                    Class.forName("io.dunlin.testkit.Program");
                }
                """, 1);

        assertThatThrownBy(() -> run(program, "lb"))
                .hasMessageContaining("ClassNotFoundException: io.dunlin.testkit.Program");
    }

    private static Page.Block block(String module, String language) {
        List<Page.Block> blocks = Page.read(module + "/README.md").blocks(language);
        assertThat(blocks).as("%s blocks in %s/README.md", language, module).hasSize(1);
        return blocks.getFirst();
    }

    /** Returns the program's output. It includes standard error, so that a warning fails the comparison. */
    private String run(Page.Block program, String module) throws Exception {
        Set<Path> classPath = classPath(module);
        Javac.compile(Map.of(program.label(), program.code()), classPath, classes);
        classPath.add(classes);
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dslf4j.internal.verbosity=ERROR", // SLF4J would warn that it has no provider.
                "-cp",
                classPath.stream().map(Path::toString).collect(joining(File.pathSeparator)),
                program.label().replace(".java", ""));
        String output = Program.run(TIMEOUT, command).orFail().output();
        return output.replaceAll("(?m)^.*Picked up \\w+_OPTIONS: .*\n", ""); // The JVM echoes these variables.
    }

    /** Returns a module and its dependencies. Third-party POMs are not followed, because they add only annotations. */
    private Set<Path> classPath(String module) throws Exception {
        var entries = new LinkedHashSet<Path>();
        entries.add(entry(module));
        for (var dependency : xpath.evaluateExpression(TRANSITIVE, pom(module), XPathNodes.class)) {
            String artifact = xpath.evaluate("artifactId", dependency);
            if (xpath.evaluate("groupId", dependency).equals("io.dunlin")) {
                entries.addAll(classPath(artifact));
            } else {
                entries.add(entry(artifact));
            }
        }
        return entries;
    }

    /** Finds an artifact in {@code ARTIFACT/target} of this build, or in {@code ARTIFACT/VERSION} of a repository. */
    private static Path entry(String artifact) {
        List<Path> found = ClassPath.all().stream()
                .filter(entry -> entry.resolve("../..").normalize().endsWith(artifact))
                .toList();
        assertThat(found).as("%s on the class path", artifact).hasSize(1);
        return found.getFirst();
    }

    private static Document pom(String module) throws Exception {
        File file = entry(module).resolve("../../pom.xml").normalize().toFile();
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file);
    }
}
