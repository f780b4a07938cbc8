package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the page about TCP accounts for every requirement of RFC 9293, and names only tests that exist. */
class RequirementsTest {
    private static final Path PAGE = Path.of("../../docs/internals/tcp.md");

    private static List<String> find(String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(PAGE))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static Stream<String> numbered(String prefix, int last) {
        return IntStream.rangeClosed(1, last).mapToObj(number -> prefix + number);
    }

    @Test
    void everyMustAndShouldOfAppendixBIsListed() throws IOException {
        assertThat(find("(MUST|SHLD)-\\d+"))
                .containsAll(Stream.concat(numbered("MUST-", 69), numbered("SHLD-", 31))
                        .toList());
    }

    @Test
    void everyNamedTestExists() throws IOException {
        var sources = new ArrayList<String>();
        try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sources.add(Files.readString(file));
            }
        }
        assertThat(find("(?<=`)[a-z]+[A-Z\\d]\\w+(?=`)"))
                .isNotEmpty()
                .allMatch(name -> sources.stream().anyMatch(source -> source.contains("void " + name + "(")));
    }
}
