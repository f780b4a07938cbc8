package io.dunlin.daemon.lifecycle;

import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs something whenever a file has become another. It looks at the file's directory, as many editors write a new file and give it the old one's name,
 * and at that of the file behind a symbolic link. Writes that follow each other closely are one change.
 */
public final class FileWatch implements AutoCloseable {
    /** Without a write for so long, a change is over. */
    private static final Duration QUIET = Duration.ofMillis(200);

    /** Some file systems tell nobody of changes, such as those that other hosts make. */
    private static final Duration LOOK = Duration.ofSeconds(5);

    private final Path file;
    private final WatchService events = FileSystems.getDefault().newWatchService();
    private final Thread thread = Thread.ofVirtual().name("file-watch").unstarted(this::run);
    private Runnable onChange = () -> {};
    private Optional<State> seen;

    /** What tells one state of a file from the next. */
    private record State(Path real, Object key, long size, long modified) {}

    /** Remembers the file as it is now: read it afterwards, and no change is missed. */
    public FileWatch(Path file) throws IOException {
        this.file = file.toAbsolutePath();
        this.seen = state();
        followLink();
    }

    /** Starts watching. The callback runs on the watcher's own thread, so calls never overlap. */
    public void start(Runnable onChange) {
        this.onChange = onChange;
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                await(LOOK);
                Optional<State> now = state();
                if (now.isEmpty() || now.equals(seen)) {
                    continue; // gone for a moment, or another file of the directory
                }
                while (await(QUIET)) {
                    // more is written
                }
                seen = state();
                onChange.run();
                followLink();
            }
        } catch (InterruptedException | ClosedWatchServiceException e) {
            // closed
        }
    }

    /** Returns whether anything happened in time. */
    private boolean await(Duration time) throws InterruptedException {
        WatchKey key = events.poll(time.toMillis(), TimeUnit.MILLISECONDS);
        if (key == null) {
            return false;
        }
        key.pollEvents();
        key.reset();
        return true;
    }

    /** A link may lead elsewhere now. Without events of that directory, {@link #LOOK} still finds changes. */
    private void followLink() {
        try {
            register();
        } catch (IOException e) {
            // the file or its directory is gone, perhaps for a moment
        }
    }

    /** Registering a directory again changes nothing. */
    private void register() throws IOException {
        for (Path each : List.of(file, Files.exists(file) ? file.toRealPath() : file)) {
            Path directory = each.getParent();
            if (directory != null) {
                directory.register(
                        events,
                        StandardWatchEventKinds.ENTRY_CREATE,
                        StandardWatchEventKinds.ENTRY_MODIFY,
                        StandardWatchEventKinds.ENTRY_DELETE);
            }
        }
    }

    /** Empty while there is no such file. */
    private Optional<State> state() {
        try {
            Path real = file.toRealPath();
            var now = Files.readAttributes(real, BasicFileAttributes.class);
            return Optional.of(new State(
                    real,
                    String.valueOf(now.fileKey()),
                    now.size(),
                    now.lastModifiedTime().to(TimeUnit.NANOSECONDS)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() throws IOException {
        thread.interrupt();
        events.close();
    }
}
