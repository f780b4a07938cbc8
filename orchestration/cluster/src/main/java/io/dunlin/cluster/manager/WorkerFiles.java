package io.dunlin.cluster.manager;

import io.dunlin.cluster.raft.DiskFiles;
import io.dunlin.common.threads.Loop;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The files in a node's {@code node/} directory. A full disk must not prevent the node from receiving updates from its
 * managers, so a failed write is buffered in memory, reported, and retried until it succeeds. Thread-safe.
 */
final class WorkerFiles implements Closeable {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration WRITE_DELAY = Duration.ofSeconds(10);

    private final Path directory;

    /** The files on disk, or null if they exist only in memory. */
    private final @Nullable DiskFiles files;

    private final @Nullable RoomProbe room;
    private final Host host;

    // Guarded by this.
    private final Map<String, byte[]> stored = new HashMap<>();
    private final Map<String, byte[]> pending = new LinkedHashMap<>();
    private final Map<String, Supplier<byte[]>> deferred = new HashMap<>();
    private @Nullable Loop retrier;
    private @Nullable Loop delayer;
    private boolean isClosed;

    private volatile String problem = "";

    WorkerFiles(Path directory, Host host) throws IOException {
        this(directory, new DiskFiles(directory), host);
    }

    private WorkerFiles(Path directory, @Nullable DiskFiles files, Host host) {
        this.directory = directory;
        this.files = files;
        this.room = files == null ? null : new RoomProbe(directory, files);
        this.host = host;
    }

    /** Returns the files of a temporary node, which never touch a disk. */
    static WorkerFiles inMemory(Host host) {
        return new WorkerFiles(Path.of(""), null, host);
    }

    boolean isInMemory() {
        return files == null;
    }

    Path path(String name) {
        return directory.resolve(name);
    }

    /** Returns the latest content of a file, including a pending write that has not reached the disk yet. */
    synchronized Optional<byte[]> read(String name) throws IOException {
        byte[] known = pending.getOrDefault(name, stored.get(name));
        if (known != null || files == null) {
            return Optional.ofNullable(known);
        }
        Optional<byte[]> content = files.read(name);
        content.ifPresent(bytes -> stored.put(name, bytes));
        return content;
    }

    /** Replaces a file synchronously. Use this for content that must be durable before it is used. */
    synchronized void write(String name, byte[] content) throws IOException {
        if (!Arrays.equals(content, stored.get(name))) {
            try {
                if (files != null) {
                    files.replace(name, content);
                }
            } catch (IOException e) {
                throw new IOException("cannot write " + path(name) + ": " + e.getMessage(), e);
            }
            stored.put(name, content);
        }
        pending.remove(name);
    }

    /** Replaces a file, retrying in the background if the write fails. */
    synchronized void writeEventually(String name, byte[] content) {
        deferred.remove(name);
        pending.put(name, content);
        if (retrier == null && !isClosed && !flush()) {
            retrier = startLoop(RETRY_INTERVAL, () -> !flush());
        }
    }

    /**
     * Replaces a file within {@link #WRITE_DELAY}, or when this object is closed. Only the latest content is encoded
     * and written. Until then, {@link #read} returns the earlier content.
     */
    synchronized void writeLater(String name, Supplier<byte[]> content) {
        deferred.put(name, content);
        if (delayer == null && !isClosed) {
            delayer = startLoop(WRITE_DELAY, () -> {
                writeDeferred();
                return false;
            });
        }
    }

    private Loop startLoop(Duration delay, Loop.Step step) {
        Loop loop = host.supervisor().loop("dunlin-node-files", Loop.OnFailure.RESTART, () -> {
            host.pause(delay);
            return step.run();
        });
        loop.start();
        return loop;
    }

    private synchronized void writeDeferred() {
        if (!isClosed) {
            Map.copyOf(deferred).forEach((name, content) -> writeEventually(name, content.get()));
        }
        delayer = null;
    }

    /**
     * Deletes the outdated content of a file whose replacement is still pending, if that content must not be read after
     * a restart. Deleting works on a full disk.
     */
    synchronized void discardIfOutdated(String name, Predicate<byte[]> isUnsafe) {
        byte[] outdated = stored.get(name);
        if (files != null && outdated != null && pending.containsKey(name) && isUnsafe.test(outdated)) {
            try {
                files.remove(name);
                stored.remove(name);
            } catch (IOException e) {
                problem = "cannot replace or delete " + path(name) + ": " + e.getMessage();
            }
        }
    }

    /** Writes the pending files. Returns whether all of them were written. */
    private synchronized boolean flush() {
        String failure = "";
        for (Map.Entry<String, byte[]> each : List.copyOf(new LinkedHashMap<>(pending).entrySet())) {
            try {
                write(each.getKey(), each.getValue());
            } catch (IOException e) {
                failure = e.getMessage() + ". The node keeps running and retries; a restart loses the latest changes";
            }
        }
        problem = failure;
        if (pending.isEmpty()) {
            retrier = null;
        }
        return pending.isEmpty();
    }

    /**
     * Returns an error message with the path and cause of a failed write, or an empty string if all files are up to
     * date.
     */
    String problem() {
        return problem.isEmpty() && room != null ? room.problem() : problem;
    }

    /** Makes {@link #problem} cover a disk that has no room, although no write is pending. */
    void checkRoom() {
        if (room != null) {
            room.run();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (delayer != null) {
            delayer.stop();
        }
        writeDeferred();
        isClosed = true;
        if (retrier != null) {
            retrier.stop();
        }
        if (files != null) {
            files.close();
        }
    }
}
