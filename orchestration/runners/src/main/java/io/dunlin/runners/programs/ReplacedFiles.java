package io.dunlin.runners.programs;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Tells listeners when a file of the host may have been replaced. They share one inotify(7) instance, because a user has
 * only 128 by default. It exists while there is a listener. Thread-safe.
 */
final class ReplacedFiles {
    private final Set<Runnable> listeners = new HashSet<>();
    private final Set<Path> names = new HashSet<>();
    private @Nullable WatchService service;

    /** The supervisor of the thread that reads the service. */
    private @Nullable Supervisor owner;

    /**
     * Watches a file and, if it is a symbolic link, its current target. Call this again after each replacement.
     *
     * @param supervisor supplies the thread, unless a node that is still open has done so
     * @param listener runs when any watched file is replaced, and must not block
     */
    synchronized void watch(Supervisor supervisor, Path file, Runnable listener) throws IOException {
        if (owner != null && owner.isClosed()) {
            close();
            listeners.forEach(Runnable::run); // They watch their files again.
        }
        listeners.add(listener);
        WatchService current = service == null ? open(supervisor, file) : service;
        service = current;
        register(current, file);
        if (Files.exists(file)) {
            register(current, file.toRealPath());
        }
    }

    private WatchService open(Supervisor supervisor, Path file) throws IOException {
        WatchService opened = file.getFileSystem().newWatchService();
        try {
            supervisor
                    .loop("dunlin-replaced-files", Loop.OnFailure.RESTART, () -> dispatchNext(opened))
                    .start();
        } catch (RejectedExecutionException e) {
            opened.close();
            throw new IOException(e.getMessage(), e);
        }
        owner = supervisor;
        return opened;
    }

    private void register(WatchService current, Path file) throws IOException {
        names.add(file.getFileName());
        var _ = file.resolveSibling(".").register(current, StandardWatchEventKinds.ENTRY_CREATE);
    }

    synchronized void remove(Runnable listener) throws IOException {
        listeners.remove(listener);
        if (listeners.isEmpty()) {
            close();
        }
    }

    private void close() throws IOException {
        WatchService current = service;
        if (current != null) {
            service = null;
            owner = null;
            names.clear();
            current.close();
        }
    }

    private boolean dispatchNext(WatchService current) throws InterruptedException {
        try {
            dispatch(current.take());
            return true;
        } catch (ClosedWatchServiceException _) {
            return false;
        }
    }

    private synchronized void dispatch(WatchKey key) {
        boolean isRelevant = true;
        try {
            // An event without a name says that events were lost.
            isRelevant = key.pollEvents().stream()
                    .anyMatch(event -> !(event.context() instanceof Path name) || names.contains(name));
        } finally {
            // A key that is not reset reports nothing more.
            if (!key.reset() || isRelevant) {
                listeners.forEach(Runnable::run);
            }
        }
    }
}
