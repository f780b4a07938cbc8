package io.dunlin.interop.lab;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The jars of a release. A parameterized test declares a parameter of this type, and supplies a version or {@code newest}.
 * JUnit converts that with {@link #build} before it starts the test's timeout.
 *
 * @param directory the release's directory in the cache
 */
public record ReleasedJars(Path directory) {
    /** Builds a release unless it is cached. */
    public static ReleasedJars build(String version) {
        String output = Program.run(Duration.ofMinutes(30), List.of("../compatibility/build-release", version))
                .orFail()
                .output();
        // Program returns one character for each byte.
        return new ReleasedJars(
                Path.of(new String(output.lines().toList().getLast().getBytes(ISO_8859_1), UTF_8)));
    }

    /** Returns the library's modules. */
    public List<Path> library() throws IOException {
        try (Stream<Path> jars = Files.list(directory.resolve("jars"))) {
            return jars.toList();
        }
    }

    /** Returns the agent. */
    public Path agent() {
        return directory.resolve("dunlin-agent.jar");
    }
}
