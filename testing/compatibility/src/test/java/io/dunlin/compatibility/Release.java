package io.dunlin.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A release, as archived in {@code released/VERSION}. The files of a release never change ({@link ReleaseTest}).
 * <pre>
 * jars/         the library's modules
 * class-path/   the API of the artifacts that are not modules, since 0.3.0
 * state/        the state files of nodes without a swarm; state.txt and policies.txt list their contents
 * state/swarm/  the state files and backup of a swarm; swarm.txt lists their contents
 * typed.txt     the commands, keys and output fields that this release introduced
 * SHA256SUMS    the checksums of all other files
 * </pre>
 *
 * <p>For a release that runs tasks, {@code programs/VERSION} holds the rest of {@code overlay-node}.
 */
public record Release(Path folder) {
    private static final Path ALL = Path.of("released");
    private static final Path PROGRAMS = Path.of("programs");

    /** Returns all archived releases. The current build is compared with each of them. */
    public static List<Release> all() {
        return entries(ALL).stream().map(Release::new).toList();
    }

    public static Release named(String version) {
        return new Release(ALL.resolve(version));
    }

    /** Returns the folders that hold the archived command lines. */
    static List<Path> programs() {
        return entries(PROGRAMS);
    }

    /** Returns the class path of this release's {@code overlay-node}, without third-party libraries. */
    public List<Path> program() {
        return Stream.concat(Stream.of(PROGRAMS.resolve(name()).resolve("cli.jar")), jars().stream())
                .toList();
    }

    /** Returns the version, such as 0.2.0. */
    public String name() {
        return folder.getFileName().toString();
    }

    public List<Path> jars() {
        return entries(folder.resolve("jars"));
    }

    /** Returns the jars with the API that is outside modules. */
    public List<Path> classPathJars() {
        Path directory = folder.resolve("class-path");
        return Files.exists(directory) ? entries(directory) : List.of();
    }

    /** Returns this release's bill of materials. */
    public Path bom() {
        return Path.of("boms", name() + ".xml");
    }

    public Path state() {
        return folder.resolve("state");
    }

    static List<Path> entries(Path directory) {
        try (var entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name();
    }
}
