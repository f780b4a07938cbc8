package io.dunlin.node.state.addresses;

import io.dunlin.common.host.LockFile;
import io.dunlin.common.log.PrintableLog;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a second node from using a state file. The lock is on a file beside it, because each write replaces the state
 * file. The operating system releases it when the process exits. Thread-safe.
 */
final class StateFileLock implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(StateFileLock.class);

    private final Path path;
    private final LockFile lock;

    private StateFileLock(Path path, LockFile lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Locks a state file. If the file system does not allow that, warns and returns null.
     *
     * @throws IOException if another node holds the lock
     */
    static @Nullable StateFileLock acquire(String node, Path file) throws IOException {
        return acquire(file, e -> {
            if (!(e instanceof NoSuchFileException)) { // Reading the state file reports a missing directory.
                LOG.warn(
                        "node {}: cannot lock {}, so make sure that no other node uses it: {}",
                        node,
                        file,
                        e.toString());
            }
        });
    }

    /** Throws if another node holds the lock. */
    static void requireFree(Path file) throws IOException {
        StateFileLock lock = acquire(file, e -> LOG.debug("cannot lock {}", file, e));
        if (lock != null) {
            lock.close();
        }
    }

    private static @Nullable StateFileLock acquire(Path file, Consumer<IOException> unsupported) throws IOException {
        Path path = file.resolveSibling(file.getFileName() + ".lock");
        try {
            return new StateFileLock(path, LockFile.acquire(path));
        } catch (LockFile.HeldException e) {
            throw new IOException(
                    "address pool state file " + file + ": another node " + e.getMessage()
                            + " uses it: stop that node, or give each node its own file",
                    e);
        } catch (IOException e) {
            unsupported.accept(e);
            return null;
        }
    }

    /** Releases the lock. Idempotent. */
    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            LOG.warn("cannot close {}: {}", path, e.toString());
        }
    }
}
