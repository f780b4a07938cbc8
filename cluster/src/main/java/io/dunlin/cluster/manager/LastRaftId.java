package io.dunlin.cluster.manager;

import io.dunlin.cluster.raft.DiskFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Stores, outside the manager's directory, the Raft ID under which this node last voted. Without it, a manager that has
 * lost its directory would look like a newly promoted one, and would vote again with an empty log.
 *
 * @param directory the worker's directory
 */
record LastRaftId(Path directory) {
    private static final String FILE = "seat";

    /** Returns the stored Raft ID; 0 if there is none or the file is damaged. */
    int read() throws IOException {
        try (var files = new DiskFiles(directory)) {
            return files.read(FILE)
                    .filter(bytes -> bytes.length == Integer.BYTES)
                    .map(bytes -> ByteBuffer.wrap(bytes).getInt())
                    .orElse(0);
        }
    }

    void write(int raftId) throws IOException {
        try (var files = new DiskFiles(directory)) {
            files.replace(
                    FILE, ByteBuffer.allocate(Integer.BYTES).putInt(raftId).array());
        }
    }

    void remove() throws IOException {
        try (var files = new DiskFiles(directory)) {
            files.remove(FILE);
        }
    }
}
