package io.dunlin.cluster.manager;

import io.dunlin.cluster.raft.DiskFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Remembers, outside the manager's directory, the seat that this node has voted from. Without it a manager whose directory is gone could not be told from one that was
 * just promoted, and it would vote again with an empty log.
 *
 * @param directory the worker's
 */
record UsedSeat(Path directory) {
    private static final String FILE = "seat";

    /** Returns 0 if there is none, or if the file is damaged. */
    int read() throws IOException {
        try (var files = new DiskFiles(directory)) {
            return files.read(FILE)
                    .filter(bytes -> bytes.length == Integer.BYTES)
                    .map(bytes -> ByteBuffer.wrap(bytes).getInt())
                    .orElse(0);
        }
    }

    void write(int seat) throws IOException {
        try (var files = new DiskFiles(directory)) {
            files.replace(FILE, ByteBuffer.allocate(Integer.BYTES).putInt(seat).array());
        }
    }

    void remove() throws IOException {
        try (var files = new DiskFiles(directory)) {
            files.remove(FILE);
        }
    }
}
