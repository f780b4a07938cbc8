package io.dunlin.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The code of a release, which {@code build-release} builds from its commit. Only slow tests may use it, because it
 * needs the Git history.
 *
 * <p>A parameterized test declares a parameter of this type, and supplies a version. JUnit converts that with
 * {@link #of} before it starts the test's timeout.
 *
 * @param directory the release's directory in the cache
 */
public record BuiltRelease(Release archive, Path directory) {
    /** Stands for the version of the newest release. */
    public static final String NEWEST = "newest";

    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(30);

    /** Builds a release unless it is cached, and fails the test if that is impossible. */
    public static BuiltRelease of(String version) {
        Release release = version.equals(NEWEST) ? Release.newest() : Release.named(version);
        String output = Program.run(BUILD_TIMEOUT, List.of("./build-release", release.name()))
                .orFail()
                .output();
        // Program returns one character for each byte.
        String directory = new String(output.lines().toList().getLast().getBytes(ISO_8859_1), UTF_8);
        return new BuiltRelease(release, Path.of(directory));
    }

    /** Returns the library's modules. */
    public List<Path> jars() {
        return Release.entries(directory.resolve("jars"));
    }

    /** Returns the jar with the agent's API, which is outside the modules. */
    public Path agentApi() {
        return directory.resolve("class-path").resolve("agent.jar");
    }

    /** Returns the class path of {@code overlay-node}, without third-party libraries. */
    public List<Path> program() {
        return Stream.concat(Stream.of(directory.resolve("cli.jar")), jars().stream())
                .toList();
    }
}
