package io.dunlin.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A release, as archived in {@code released/VERSION}. The files of a release never change ({@link ReleaseTest}).
 *
 * <pre>
 * jars/         the library's modules
 * state/        what two of its nodes stored
 * state/swarm/  what the nodes of a swarm stored, and its backup; swarm.txt says what is in there
 * typed.txt     what people type and scripts read, as far as no earlier release had it
 * SHA256SUMS    of all the others
 * </pre>
 */
public record Release(Path folder) {
    private static final Path ALL = Path.of("released");

    /** All releases, each of which today's build is compared with. */
    public static List<Release> all() {
        return entries(ALL).stream().map(Release::new).toList();
    }

    /** Returns the version, such as 0.2.0. */
    public String name() {
        return folder.getFileName().toString();
    }

    public List<Path> jars() {
        return entries(folder.resolve("jars"));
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
