package io.dunlin.compatibility;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The code in the user docs of a release: the READMEs, the manual, the reference, the OpenAPI description, the chart's
 * values and the examples. Prose, Javadoc, the internals and the decision records promise nothing.
 */
public final class UserDocs {
    private static final List<String> PAGES = List.of(
            ":(top,glob)README.md",
            ":(top,glob)*/README.md",
            ":(top,glob)docs/**/*.md",
            ":(top,exclude)benchmarks",
            ":(top,exclude)packaging/README.md",
            ":(top,exclude)testing",
            ":(top,exclude)docs/adr",
            ":(top,exclude)docs/internals",
            ":(top,exclude)docs/reference/compatibility.md");

    private static final List<String> PROGRAMS = List.of(":(top,glob)examples/**/*.java");
    private static final List<String> SCHEMAS =
            List.of(":(top)docs/openapi.yaml", ":(top,glob)packaging/helm/**/values.yaml");

    /** A fenced block, an indented line or a code span. */
    private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```$|^ {4}[^\n]*|`[^`]+`");

    private static final Pattern WORD = Pattern.compile("\\w+");

    private final String code;
    private final String schemas;
    private final Set<String> identifiers;

    /**
     * Extracts the code from the docs.
     *
     * @param pages Markdown
     * @param programs Java sources
     * @param schemas the descriptions of JSON and YAML documents
     */
    public UserDocs(String pages, String programs, String schemas) {
        this.code = CODE.matcher(pages).results().map(MatchResult::group).collect(joining("\n", "", "\n")) + programs;
        this.schemas = schemas;
        this.identifiers = WORD.matcher(code).results().map(MatchResult::group).collect(toSet());
    }

    /** Reads the docs from the release's commit, which needs the Git history. */
    public static UserDocs of(Release release) throws IOException {
        return new UserDocs(read(release, PAGES), read(release, PROGRAMS), read(release, SCHEMAS));
    }

    /** Returns the concatenated text of the release's files that match Git's pathspecs. */
    public static String read(Release release, List<String> pathspecs) throws IOException {
        String commit = Files.readString(release.folder().resolve("commit")).strip();
        var command =
                new ArrayList<>(List.of("git", "grep", "-h", "--no-line-number", "--no-color", "-e", "", commit, "--"));
        command.addAll(pathspecs);
        return Program.run(Duration.ofMinutes(1), command).orFail().output();
    }

    /** Returns whether the code has this Java identifier. */
    public boolean hasIdentifier(String name) {
        return identifiers.contains(name);
    }

    /** Returns whether a part of the code matches the regular expression. */
    public boolean matches(String regex) {
        return Pattern.compile(regex).matcher(code).find();
    }

    /** Returns whether the code or a schema has this name of a flag, key, field or artifact. */
    public boolean hasName(String name) {
        Pattern whole = Pattern.compile("(?<![\\w-])" + Pattern.quote(name) + "(?![\\w-])");
        return (code.contains(name) && whole.matcher(code).find())
                || whole.matcher(schemas).find();
    }
}
