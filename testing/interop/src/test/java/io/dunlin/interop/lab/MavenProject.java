package io.dunlin.interop.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dunlin.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Builds a stand-alone Maven project, whose dependencies would conflict with those of this build. The output is in the
 * project's own {@code target} directory.
 */
public final class MavenProject {
    /** The first build downloads the dependencies. */
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(8);

    private static final String CLASS_PATH_GOAL =
            "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath";

    private MavenProject() {}

    /**
     * Returns the project's classes and run-time dependencies. Maven runs only if the project's files or the arguments
     * have changed since the last build, so a project that depends on a snapshot passes a checksum of it as a property.
     *
     * @param project the project's directory, relative to this module, such as {@code programs/kafka}
     * @param arguments more arguments for Maven
     */
    public static synchronized List<Path> classPath(String project, String... arguments) {
        Path directory = Path.of(project).toAbsolutePath();
        Path target = directory.resolve("target");
        Path stamp = target.resolve("inputs.crc");
        // The lock keeps test classes in other JVMs from building the same project at the same time.
        try (var lock = FileChannel.open(Files.createDirectories(target).resolve("lock"), CREATE, WRITE)) {
            lock.lock();
            String inputs = checksum(directory, arguments);
            if (!Files.exists(stamp)
                    || !Files.readString(stamp).equals(inputs)
                    || !readClassPath(target).stream().allMatch(Files::exists)) {
                Files.deleteIfExists(stamp);
                build(directory, arguments);
                Files.writeString(stamp, inputs);
            }
            return readClassPath(target);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void build(Path directory, String... arguments) {
        String home = System.getProperty("maven.home");
        var command = new ArrayList<>(List.of(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC "
                        + System.getenv().getOrDefault("MAVEN_OPTS", ""),
                home == null ? "mvn" : home + "/bin/mvn",
                "--batch-mode",
                "--quiet",
                "--file=" + directory.resolve("pom.xml"),
                "-Dmdep.outputFile=target/class-path.txt",
                "-DincludeScope=runtime"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("compile", CLASS_PATH_GOAL));
        Program.run(BUILD_TIMEOUT, command).orFail();
    }

    private static List<Path> readClassPath(Path target) throws IOException {
        String[] jars =
                Files.readString(target.resolve("class-path.txt")).strip().split(File.pathSeparator, -1);
        return Stream.concat(
                        Stream.of(target.resolve("classes")).filter(Files::exists),
                        Stream.of(jars).filter(jar -> !jar.isEmpty()).map(Path::of))
                .toList();
    }

    private static String checksum(Path directory, String... arguments) throws IOException {
        var checksum = new CRC32C();
        checksum.update(String.join("\n", arguments).getBytes(UTF_8));
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted().toList()) {
                if (Files.isRegularFile(file) && !file.startsWith(directory.resolve("target"))) {
                    checksum.update(file.toString().getBytes(UTF_8));
                    checksum.update(Files.readAllBytes(file));
                }
            }
        }
        return Long.toHexString(checksum.getValue());
    }
}
