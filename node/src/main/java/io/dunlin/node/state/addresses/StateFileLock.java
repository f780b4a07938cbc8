package io.dunlin.node.state.addresses;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.host.PrivateFiles;
import io.dunlin.common.log.PrintableLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a second node from using a state file. The lock is on a file beside it, because each write replaces the state
 * file. The operating system releases it when the process exits. Thread-safe.
 */
final class StateFileLock implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(StateFileLock.class);

    /**
     * The open lock files. Under POSIX, closing any descriptor of a file releases all of the process's locks on it. A file is
     * therefore opened once, and stays open if the lock's holder is in this JVM, even in another class loader.
     */
    @GuardedBy("StateFileLock.class")
    private static final Map<Path, FileChannel> CHANNELS = new HashMap<>();

    private final Path path;
    private final FileLock lock;

    private StateFileLock(Path path, FileLock lock) {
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

    private static synchronized @Nullable StateFileLock acquire(Path file, Consumer<IOException> unsupported)
            throws IOException {
        Path path = file.toAbsolutePath();
        try {
            path = path.resolveSibling(".").toRealPath().resolve(path.getFileName() + ".lock");
            FileChannel channel = CHANNELS.get(path);
            if (channel == null) {
                channel = PrivateFiles.open(path, CREATE, WRITE, NOFOLLOW_LINKS);
                CHANNELS.put(path, channel);
            }
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return new StateFileLock(path, lock);
            }
        } catch (OverlappingFileLockException e) {
            throw new IOException(inUse(file, "in this JVM"), e);
        } catch (IOException e) {
            closeChannel(path);
            unsupported.accept(e);
            return null;
        }
        closeChannel(path);
        throw new IOException(inUse(file, "in another process"));
    }

    private static String inUse(Path file, String where) {
        return "address pool state file " + file + ": another node " + where
                + " uses it: stop that node, or give each node its own file";
    }

    private static synchronized void closeChannel(Path path) {
        FileChannel channel = CHANNELS.remove(path);
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.warn("cannot close {}: {}", path, e.toString());
        }
    }

    /** Releases the lock. The file remains, because another process may be about to lock it. Idempotent. */
    @Override
    public void close() {
        synchronized (StateFileLock.class) {
            if (lock.isValid()) {
                closeChannel(path);
            }
        }
    }
}
