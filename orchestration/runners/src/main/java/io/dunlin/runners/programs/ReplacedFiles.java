package io.dunlin.runners.programs;

import io.dunlin.node.background.RestartingLoop;
import io.dunlin.vxlan.threads.BlockingThreads;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells listeners when a file of the host may have been replaced. They share one inotify(7) instance, because a user has
 * only 128 by default. It exists while there is a listener. Thread-safe.
 */
final class ReplacedFiles {
    private final Set<Runnable> listeners = new HashSet<>();
    private final Set<Path> names = new HashSet<>();
    private @Nullable WatchService service;

    /**
     * Watches a file and, if it is a symbolic link, its current target. Call this again after each replacement.
     *
     * @param listener runs when any watched file is replaced, and must not block
     */
    synchronized void watch(Path file, Runnable listener) throws IOException {
        listeners.add(listener);
        WatchService current = service == null ? open(file) : service;
        service = current;
        register(current, file);
        if (Files.exists(file)) {
            register(current, file.toRealPath());
        }
    }

    private WatchService open(Path file) throws IOException {
        WatchService opened = file.getFileSystem().newWatchService();
        BlockingThreads.builder().name("dunlin-replaced-files").start(RestartingLoop.of(() -> run(opened)));
        return opened;
    }

    private void register(WatchService current, Path file) throws IOException {
        names.add(file.getFileName());
        var _ = file.resolveSibling(".").register(current, StandardWatchEventKinds.ENTRY_CREATE);
    }

    synchronized void remove(Runnable listener) throws IOException {
        listeners.remove(listener);
        WatchService current = service;
        if (listeners.isEmpty() && current != null) {
            service = null;
            names.clear();
            current.close();
        }
    }

    private void run(WatchService current) {
        try {
            while (true) {
                dispatch(current.take());
            }
        } catch (ClosedWatchServiceException | InterruptedException _) {
            // The last listener has been removed.
        }
    }

    private synchronized void dispatch(WatchKey key) {
        // An event without a name says that events were lost.
        boolean isRelevant = key.pollEvents().stream()
                .anyMatch(event -> !(event.context() instanceof Path name) || names.contains(name));
        if (!key.reset() || isRelevant) {
            listeners.forEach(Runnable::run);
        }
    }
}
