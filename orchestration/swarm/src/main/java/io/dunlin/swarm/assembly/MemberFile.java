package io.dunlin.swarm.assembly;

import io.dunlin.cluster.raft.DiskFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An auxiliary file in the swarm's state directory. It has the same durability guarantees and permissions as the node's
 * swarm membership files.
 *
 * @param directory the state directory, which is created if it is missing
 */
public record MemberFile(Path directory, String name) {
    /** Returns the content, or empty if the file does not exist. */
    public Optional<byte[]> read() throws IOException {
        try (var files = new DiskFiles(directory)) {
            return files.read(name);
        }
    }

    /** Replaces the content atomically. */
    public void write(byte[] content) throws IOException {
        try (var files = new DiskFiles(directory)) {
            files.replace(name, content);
        }
    }

    public void delete() throws IOException {
        try (var files = new DiskFiles(directory)) {
            files.remove(name);
        }
    }
}
