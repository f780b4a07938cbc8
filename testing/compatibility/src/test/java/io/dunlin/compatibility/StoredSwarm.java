package io.dunlin.compatibility;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files that a manager and a worker stored, with a backup of their swarm. There is one for each release that has
 * swarms, and one in {@code stored/swarm-N} for each version N of the format up to 8. Version 3 was never written
 * without version 4, and the swarm of 0.5.0 is in version 9. {@code stored/fresh-VERSION} is still in version 1,
 * the manager of {@code stored/snapshot-VERSION} has compacted its Raft log, and {@code stored/lagging-0.8.0} stays in
 * version 9 because its worker is down.
 */
public record StoredSwarm(Path folder) {
    /** Returns the swarms of all format versions and releases. */
    public static List<StoredSwarm> all() {
        return Stream.concat(
                        Release.entries(Path.of("stored")).stream(),
                        Release.all().stream().map(Release::folder))
                .map(StoredSwarm::new)
                .filter(swarm -> Files.exists(swarm.files()))
                .toList();
    }

    /** Returns the directory that holds the two state directories and the backup. */
    public Path files() {
        return folder.resolve("state").resolve("swarm");
    }

    /** Returns the file that lists the swarm's nodes, networks, services and tokens. */
    public Path contents() {
        return folder.resolve("swarm.txt");
    }

    @Override
    public String toString() {
        return folder.getFileName().toString();
    }
}
