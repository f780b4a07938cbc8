package io.dunlin.compatibility.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.compatibility.ClassPath;
import io.dunlin.compatibility.Javac;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles every Java snippet in {@code README.md}, in the core modules' READMEs and under {@code docs}, except in ADRs,
 * against the exported API.
 *
 * <p>A snippet with a file name after its language is a complete program, and is compiled as printed. Any other snippet
 * is a class or a list of statements. It needs no imports, and its statements may use the {@link #VARIABLES}.
 */
class SnippetsTest {
    /** The variables that a snippet may use without declaring them. */
    private static final String VARIABLES = """
            Overlay overlay; OverlayNode node; OverlayNetwork network; Endpoint endpoint; NodeConfig config; Path directory; \
            TaskRunner runner; String token; io.netty.channel.ChannelHandler handler; \
            io.micrometer.core.instrument.MeterRegistry registry; io.grpc.BindableService service;""";

    private static final List<String> OTHER_PACKAGES = List.of(
            "java.io",
            "java.net",
            "java.nio.charset",
            "java.nio.file",
            "java.security",
            "java.time",
            "java.util",
            "java.util.concurrent",
            "java.util.concurrent.atomic",
            "java.util.function",
            "javax.net",
            "io.netty.bootstrap",
            "io.netty.channel");

    private static final Pattern PACKAGE_REFERENCE = Pattern.compile("\\bio\\.dunlin(\\.[a-z]\\w*)+");
    private static final Pattern CLASS = Pattern.compile("(?m)^public (?:final )?class (\\w+)");

    /** Matches a line that starts like a Java declaration, or ends like a Java method call. */
    private static final Pattern JAVA_LINE = Pattern.compile(
            "^\\s*(var \\w+ =|try \\(|import [\\w.*]+;|void main\\(|public (final )?class )|\\w\\(.*\\);\\s*(//.*)?$");

    @TempDir
    private Path classes;

    @Test
    void everySnippetCompiles() throws IOException {
        List<Page> pages = pages();
        assertThat(pages.stream().flatMap(page -> page.blocks("java").stream())).hasSizeGreaterThan(15);
        compile(pages);
    }

    @Test
    void allJavaCodeIsInJavaBlocks() throws IOException {
        for (Page page : pages()) {
            assertThat(strayJava(page)).as(page.name()).isEmpty();
        }
    }

    @Test
    void aCallOfAMissingMethodIsReportedWithItsPageAndLine() {
        var page = new Page("docs/bad.md", "# Bad\n\n```java\nnode.fly();\n```\n");

        assertThatThrownBy(() -> compile(List.of(page))).hasMessageContainingAll("docs_bad_md_3.java", "fly()");
    }

    @Test
    void aCompleteProgramNeedsItsImports() {
        var page = new Page("bad.md", "```java Bad.java\nvoid main() { NodeConfig.named(\"a\"); }\n```\n");

        assertThatThrownBy(() -> compile(List.of(page))).hasMessageContainingAll("Bad.java", "NodeConfig");
    }

    @Test
    void anInternalPackageIsRejected() {
        var page = new Page("bad.md", "```java\nio.dunlin.node.packet.path.OutboundPath path = null;\n```\n");

        assertThatThrownBy(() -> compile(List.of(page))).hasMessageContaining("bad.md:1 uses only exported packages");
    }

    @Test
    void javaInAnIndentedOrUnmarkedBlockIsFound() {
        var page = new Page("bad.md", "    node.close();\n\n```\nvar a = 1;\n```\n\n```java\nvar b = 2;\n```\n");

        assertThat(strayJava(page)).containsExactly("    node.close();", "var a = 1;");
    }

    private static List<Page> pages() throws IOException {
        try (Stream<Path> files = Files.walk(Page.PROJECT.resolve("docs"))) {
            Stream<String> docs = files.map(Page.PROJECT::relativize).map(Path::toString);
            Stream<String> modules = ModuleReadmesTest.MODULES.stream().map(module -> module + "/README.md");
            Stream<String> readmes = Stream.concat(Stream.of("README.md"), modules);
            return Stream.concat(readmes, docs.filter(name -> name.endsWith(".md")))
                    .filter(name -> !name.startsWith("docs/adr/"))
                    .map(Page::read)
                    .map(SnippetsTest::withoutRecipes)
                    .toList();
        }
    }

    /** Cuts off the recipes for frameworks, which need other libraries. {@code RecipesNamespaceTest} checks them. */
    private static Page withoutRecipes(Page page) {
        return new Page(page.name(), page.text().replaceFirst("(?ms)^## Frameworks and clients$.*", ""));
    }

    private static List<String> strayJava(Page page) {
        return page.without("java").lines().filter(JAVA_LINE.asPredicate()).toList();
    }

    private void compile(List<Page> pages) throws IOException {
        List<String> exported = exportedPackages();
        String imports = Stream.concat(exported.stream(), OTHER_PACKAGES.stream())
                .map(name -> "import " + name + ".*;")
                .collect(joining(
                        "", "import io.grpc.CallOptions; import java.time.Clock;", "")); // Gossip also has a Clock.
        Map<String, String> sources = new HashMap<>();
        for (Page page : pages) {
            for (Page.Block block : page.blocks("java")) {
                assertThat(PACKAGE_REFERENCE.matcher(block.code()).results().map(found -> found.group()))
                        .as("%s:%d uses only exported packages", page.name(), block.line())
                        .isSubsetOf(exported);
                String name = page.name().replaceAll("\\W", "_") + "_" + block.line();
                var declaredClass = CLASS.matcher(block.code());
                if (!block.label().isEmpty()) {
                    sources.put(name + "/" + block.label(), block.code());
                } else if (declaredClass.find()) {
                    sources.put(name + "/" + declaredClass.group(1) + ".java", imports + block.code());
                } else {
                    sources.put(
                            name + ".java",
                            imports + "class " + name + " {" + VARIABLES + " void run() throws Exception {\n"
                                    + block.code() + "}}");
                }
            }
        }
        Javac.compile(sources, ClassPath.all(), classes);
    }

    /** Returns the packages that the project's modules export to everyone. */
    private static List<String> exportedPackages() {
        return ModuleFinder.of(ClassPath.modules().toArray(Path[]::new)).findAll().stream()
                .flatMap(module -> module.descriptor().exports().stream())
                .filter(export -> !export.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .sorted()
                .toList();
    }
}
