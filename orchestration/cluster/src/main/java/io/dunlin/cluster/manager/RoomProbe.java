package io.dunlin.cluster.manager;

import io.dunlin.cluster.raft.DiskFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Finds out whether a node could store a task, before it is given one. Only a write proves that, because root may use a file
 * system's reserved blocks. A disk that has plenty of room gets no write. Thread-safe.
 */
final class RoomProbe {
    private static final String FILE = "probe";
    private static final long PLENTY_BYTES = 16 << 20;

    /** Several times what the files of a task take, without its output. */
    private static final int PROBE_BYTES = 128 << 10;

    private final Path directory;
    private final DiskFiles files;
    private volatile String problem = "";

    RoomProbe(Path directory, DiskFiles files) {
        this.directory = directory;
        this.files = files;
    }

    /** Updates {@link #problem}. Blocks for as long as the disk does. */
    synchronized void run() {
        if (problem.isEmpty() && directory.toFile().getUsableSpace() >= PLENTY_BYTES && Files.isWritable(directory)) {
            return;
        }
        try {
            files.replace(FILE, new byte[PROBE_BYTES]);
            files.remove(FILE);
            problem = "";
        } catch (IOException e) {
            problem = "cannot write to " + directory + ": " + e.getMessage();
        }
    }

    /** Returns why the last probe has failed, or an empty string. */
    String problem() {
        return problem;
    }
}
