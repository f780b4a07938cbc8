package io.dunlin.overlay.join;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.settings.Progress;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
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
        FileChannel file;
        try {
            file = FileChannel.open(directory.resolve("lock"), CREATE, WRITE);
        } catch (IOException e) {
            warn(directory, e);
            return;
        }
        resources.add(file);
        while (isHeldByAnother(file, directory)) {
            progress.retryAfter("another program is using the state directory " + directory
                    + ": stop it, or give each program a directory of its own");
        }
    }

    private static boolean isHeldByAnother(FileChannel file, Path directory) {
        try {
            return file.tryLock() == null;
        } catch (OverlappingFileLockException _) {
            return true; // The holder is in this JVM.
        } catch (IOException e) {
            warn(directory, e);
            return false;
        }
    }

    private static void warn(Path directory, IOException cause) {
        LOG.warn("cannot lock the state directory {}: {}", directory, OneLine.reason(cause));
    }
}
