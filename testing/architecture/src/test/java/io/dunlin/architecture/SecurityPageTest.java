package io.dunlin.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps SECURITY.md from citing a test that was renamed or deleted. */
class SecurityPageTest {
    private static final Path PROJECT = Path.of("../..");
    private static final Pattern CITATION = Pattern.compile("`(\\w+Test)(?:#(\\w+))?`");

    private static List<Path> testSources() throws IOException {
        var sources = new ArrayList<Path>();
        try (Stream<Path> folders = Files.find(PROJECT, 4, (path, _) -> path.endsWith("src/test"))) {
            for (Path folder : folders.toList()) {
                try (Stream<Path> files = Files.walk(folder)) {
                    sources.addAll(files.toList());
                }
            }
        }
        return sources;
    }

    @Test
    void everyTestThatThePageNamesExists() throws IOException {
        List<Path> sources = testSources();
        List<MatchResult> citations = CITATION.matcher(Files.readString(PROJECT.resolve("SECURITY.md")))
                .results()
                .toList();
        var missing = new ArrayList<String>();
        for (MatchResult citation : citations) {
            String declaration = citation.group(2) == null ? "@Test" : "void " + citation.group(2) + "(";
            boolean exists = false;
            for (Path source : sources) {
                exists |= source.endsWith(citation.group(1) + ".java")
                        && Files.readString(source).contains(declaration);
            }
            if (!exists) {
                missing.add(citation.group());
            }
        }
        assertThat(citations).isNotEmpty();
        assertThat(missing).isEmpty();
    }
}
