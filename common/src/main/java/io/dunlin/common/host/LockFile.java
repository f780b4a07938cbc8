package io.dunlin.common.host;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** An exclusive lock on a file, which the operating system releases when the process exits. Thread-safe. */
public final class LockFile implements Closeable {
    /**
     * The open lock files, guarded by the class. Under POSIX, closing any descriptor of a file releases all of the process's
     * locks on it. A file is therefore opened once, and stays open if the lock's holder is in this JVM, even in another class
     * loader.
     */
    private static final Map<Path, FileChannel> CHANNELS = new HashMap<>();

    private final Path path;
    private final FileLock lock;

    /** Says that somebody else holds the lock. The message is "in this JVM" or "in another process". */
    public static final class HeldException extends Exception {
        private static final long serialVersionUID = 1;

        private HeldException(String where) {
            super(where);
        }
    }

    private LockFile(Path path, FileLock lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Locks a file without waiting, and creates it if necessary.
     *
     * @throws IOException if the file cannot be opened, or its file system has no locks
     */
    public static synchronized LockFile acquire(Path file) throws HeldException, IOException {
        Path path = file.toAbsolutePath().resolveSibling(".").toRealPath().resolve(file.getFileName());
        FileChannel channel = CHANNELS.get(path);
        if (channel == null) {
            channel = PrivateFiles.open(path, CREATE, WRITE, NOFOLLOW_LINKS);
            CHANNELS.put(path, channel);
        }
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException _) {
            throw new HeldException("in this JVM");
        } catch (IOException e) {
            closeChannel(path);
            throw e;
        }
        if (lock == null) {
            closeChannel(path);
            throw new HeldException("in another process");
        }
        return new LockFile(path, lock);
    }

    private static void closeChannel(Path path) throws IOException {
        FileChannel channel = CHANNELS.remove(path);
        if (channel != null) {
            channel.close();
        }
    }

    /** Releases the lock. The file remains, because another process may be about to lock it. Idempotent. */
    @Override
    public void close() throws IOException {
        synchronized (LockFile.class) {
            if (lock.isValid()) {
                closeChannel(path);
            }
        }
    }
}
