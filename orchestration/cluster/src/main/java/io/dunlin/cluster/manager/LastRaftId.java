package io.dunlin.cluster.manager;

import io.dunlin.cluster.raft.DiskFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Persists the Raft ID that this node last voted with. The file is kept outside the manager's data directory. Without
 * it, a manager that has lost its data directory would look newly promoted, and would vote again with an empty log.
 *
 * @param directory the worker's data directory
 */
record LastRaftId(Path directory) {
    private static final String FILE = "seat";

    /** Returns the stored Raft ID; 0 if there is none or the file is corrupt. */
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
