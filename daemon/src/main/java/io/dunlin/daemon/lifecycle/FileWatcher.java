package io.dunlin.daemon.lifecycle;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs a callback whenever a file changes. The parent directory is watched, because many editors save by renaming a new
 * file over the old one. If the file is a symbolic link, the target's directory is watched too. Writes in quick
 * succession count as one change.
 */
public final class FileWatcher implements AutoCloseable {
    /** The debounce interval: a change is reported once no further write has occurred for this long. */
    private static final Duration DEBOUNCE = Duration.ofMillis(200);

    /**
     * The fallback poll interval. Polling detects changes that raise no file system event, such as writes by another
     * host to a network file system.
     */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final Path file;
    private final WatchService events = FileSystems.getDefault().newWatchService();
    private final Loop loop;
    private Runnable onChange = () -> {};
    private Optional<FileVersion> seen;

    /** The attributes that distinguish one version of a file from the next. */
    private record FileVersion(Path real, Object key, long size, long modified) {}

    /** Records the file's current state. Read the file after this call, so that no change is missed. */
    public FileWatcher(Supervisor supervisor, Path file) throws IOException {
        this.loop = supervisor.loop("file-watch", Loop.OnFailure.RESTART, this::step);
        this.file = file.toAbsolutePath();
        this.seen = state();
        followLink();
    }

    /** Starts watching. The callback runs on the watcher's own thread, so calls never overlap. */
    public void start(Runnable onChange) {
        this.onChange = onChange;
        loop.start();
    }

    private boolean step() throws InterruptedException {
        try {
            await(POLL_INTERVAL);
            Optional<FileVersion> current = state();
            if (current.isEmpty() || current.equals(seen)) {
                return true; // the file is briefly missing, or another file in the directory changed
            }
            while (await(DEBOUNCE)) {
                // Wait until the writes stop.
            }
            seen = state();
            onChange.run();
            followLink();
            return true;
        } catch (ClosedWatchServiceException _) {
            return false;
        }
    }

    /** Waits for an event, and returns whether one arrived in time. */
    private boolean await(Duration timeout) throws InterruptedException {
        WatchKey key = events.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (key == null) {
            return false;
        }
        key.pollEvents();
        key.reset();
        return true;
    }

    /**
     * Watches the file's directory and, for a symbolic link, the current target's directory. If registration fails,
     * changes are still detected by polling every {@link #POLL_INTERVAL}.
     */
    private void followLink() {
        try {
            for (Path each : List.of(file, Files.exists(file) ? file.toRealPath() : file)) {
                Path directory = each.getParent();
                if (directory != null) {
                    directory.register(events, ENTRY_CREATE, ENTRY_MODIFY, ENTRY_DELETE);
                }
            }
        } catch (IOException e) {
            // The file or its directory is missing, possibly only briefly.
        }
    }

    /** Returns the file's current state, or empty if it does not exist. */
    private Optional<FileVersion> state() {
        try {
            Path real = file.toRealPath();
            var current = Files.readAttributes(real, BasicFileAttributes.class);
            return Optional.of(new FileVersion(
                    real,
                    String.valueOf(current.fileKey()),
                    current.size(),
                    current.lastModifiedTime().to(TimeUnit.NANOSECONDS)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        loop.stop();
        events.close();
    }
}
