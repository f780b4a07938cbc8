package io.dunlin.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * A release, as archived in {@code released/VERSION}. The files of a release never change ({@link ReleaseTest}).
 * <pre>
 * commit              the commit from which {@link BuiltRelease} gets the release's code
 * state/              the state files of nodes without a swarm; state.txt and policies.txt list their contents
 * state/swarm/        the state files and backup of a swarm; swarm.txt lists their contents
 * state/pod/view      the view of its cluster that a pod saves, in the release that introduced its format
 * SHA256SUMS          the checksums of all other files
 * </pre>
 */
public record Release(Path folder) {
    private static final Path ALL = Path.of("released");

    /** Returns all archived releases, oldest first. */
    public static List<Release> all() {
        return entries(ALL).stream()
                .map(Release::new)
                .sorted(Comparator.comparing(release -> Version.parse(release.name())))
                .toList();
    }

    public static Release newest() {
        return all().getLast();
    }

    public static Release named(String version) {
        return new Release(ALL.resolve(version));
    }

    /** Returns the version, such as 0.2.0. */
    public String name() {
        return folder.getFileName().toString();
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
