package io.dunlin.overlay.join;

import io.dunlin.common.host.LockFile;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Resources;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.settings.Progress;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Keeps a second program from using the identity of a running swarm member, which would reset that member's connections.
 * The kernel releases the lock when its holder dies.
 */
final class StateLock {
    private static final PrintableLog LOG = PrintableLog.of(StateLock.class);

    private StateLock() {}

    /**
     * Blocks until no other program uses the directory, because a new instance may start before the previous one has exited.
     * A file system without space or locks causes only a warning.
     */
    static void acquire(Path directory, Progress progress, Resources resources)
            throws IOException, InterruptedException {
        while (!tryAcquire(directory, resources)) {
            progress.retryAfter("another program is using the state directory " + directory
                    + ": stop it, or give each program a directory of its own");
        }
    }

    /** Returns false if another program holds the lock. */
    private static boolean tryAcquire(Path directory, Resources resources) throws IOException {
        LockFile lock;
        try {
            lock = LockFile.acquire(directory.resolve("lock"));
        } catch (LockFile.HeldException _) {
            return false;
        } catch (IOException e) {
            LOG.warn("cannot lock the state directory {}: {}", directory, OneLine.reason(e));
            return true;
        }
        resources.add(lock);
        return true;
    }
}
