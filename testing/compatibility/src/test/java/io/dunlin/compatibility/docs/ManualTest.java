package io.dunlin.compatibility.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the documentation linked together, and short. */
class ManualTest {
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?!\\w+:)([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
    private static final Pattern WORD = Pattern.compile("\\S+");

    @Test
    void everyRelativeLinkResolves() {
        assertThat(pagesIn("").map(Page::name)).contains("README.md", "benchmarks/RESULTS.md", "docs/adr/README.md");
        assertThat(pagesIn("").flatMap(ManualTest::brokenLinks)).isEmpty();
    }

    @Test
    void aMissingFileOrHeadingIsABrokenLink() {
        var page = new Page("docs/bad.md", """
                ## The `node.yaml` file
                [a](#the-nodeyaml-file) [b](README.md#library) [c](../LICENSE) [d](https://example.com/gone.md)
                [e](gone.md) [f](README.md#gone) [g](#comment)
                ```yaml
                # comment
                ```
                """);

        assertThat(brokenLinks(page))
                .containsExactly("docs/bad.md: gone.md", "docs/bad.md: README.md#gone", "docs/bad.md: #comment");
    }

    @Test
    void theIndexListsEveryPage() {
        Page index = Page.read("docs/README.md");
        List<String> listed = links(index).map(link -> target(index, link)).toList();
        Stream<String> unlisted = pagesIn("docs")
                .map(Page::name)
                .filter(name -> !name.startsWith("docs/adr/")) // Decision records have their own index.
                .filter(name -> !listed.contains(name) && !name.equals(index.name()));

        assertThat(unlisted).as("pages that docs/README.md lacks").isEmpty();
    }

    @Test
    void theReadmeHasAtMost1000Words() {
        assertThat(words(Page.read("README.md"))).isLessThanOrEqualTo(1_000);
    }

    @Test
    void eachPageOfTheManualHasAtMost1500Words() {
        assertThat(manual().filter(page -> words(page) > 1_500).map(Page::name)).isEmpty();
    }

    @Test
    void contributingHasAtMost1200Words() {
        assertThat(words(Page.read("CONTRIBUTING.md"))).isLessThanOrEqualTo(1_200);
    }

    @Test
    void theResultsHaveAtMost6000Words() {
        assertThat(words(Page.read("benchmarks/RESULTS.md"))).isLessThanOrEqualTo(6_000);
    }

    private static Stream<Page> manual() {
        return Stream.of("docs/library", "docs/networks", "docs/swarm", "docs/operations")
                .flatMap(ManualTest::pagesIn);
    }

    /** Returns the pages in a folder and below it. It never enters build output, which other modules are changing. */
    private static Stream<Page> pagesIn(String folder) {
        File directory = Page.PROJECT.resolve(folder).toFile();
        return Stream.of(Objects.requireNonNull(directory.list(), folder))
                .filter(entry -> !entry.equals("target") && !entry.equals(".git"))
                .map(entry -> Path.of(folder, entry).toString())
                .flatMap(name -> {
                    if (name.endsWith(".md")) {
                        return Stream.of(Page.read(name));
                    }
                    return Files.isDirectory(Page.PROJECT.resolve(name)) ? pagesIn(name) : Stream.empty();
                });
    }

    private static Stream<String> links(Page page) {
        return RELATIVE_LINK.matcher(page.prose()).results().map(link -> link.group(1));
    }

    private static Stream<String> brokenLinks(Page page) {
        return links(page).filter(link -> !resolves(page, link)).map(link -> page.name() + ": " + link);
    }

    private static boolean resolves(Page page, String link) {
        if (link.startsWith("#")) {
            return hasAnchor(page, link);
        }
        String target = target(page, link);
        int hash = link.indexOf('#');
        return Files.exists(Page.PROJECT.resolve(target))
                && (hash < 0 || hasAnchor(Page.read(target), link.substring(hash)));
    }

    /** Returns the file that a link names, relative to the project's root. */
    private static String target(Page page, String link) {
        Path file = Path.of(page.name()).resolveSibling(link.replaceFirst("#.*", ""));
        return file.normalize().toString();
    }

    /** Derives anchors from headings as GitHub does: in lower case, without punctuation, and with hyphens for spaces. */
    private static boolean hasAnchor(Page page, String anchor) {
        return HEADING.matcher(page.prose())
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(title -> "#" + title.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .anyMatch(anchor::equals);
    }

    /** Counts words as {@code wc -w} does. */
    private static long words(Page page) {
        return WORD.matcher(page.text()).results().count();
    }
}
