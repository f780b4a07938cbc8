package io.dunlin.cli.demo;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Owns the processes, namespaces and files of one demo run. {@link #close} removes them all; it is thread-safe and
 * idempotent.
 */
final class Lab implements AutoCloseable {
    private static final Path RUNNING = Path.of("/run/dunlin/demos");
    private static final Path FILES = Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
    private static final String PREFIX = "dlnd-";

    private final Programs programs = new Programs();
    private final LockedDirectory state;
    private final LockedDirectory files;
    private final Namespaces namespaces;
    private volatile boolean closed;
    private volatile boolean stopped;

    private Lab(LockedDirectory state, LockedDirectory files) {
        this.state = state;
        this.files = files;
        this.namespaces = new Namespaces(programs, state.name());
    }

    static Lab open() throws IOException {
        String name = PREFIX + ProcessHandle.current().pid();
        var state = LockedDirectory.create(RUNNING, name);
        try {
            return new Lab(state, LockedDirectory.create(FILES, name));
        } catch (IOException e) {
            state.close();
            throw e;
        }
    }

    /**
     * Removes the namespaces and files left behind by demo runs that were killed. Running demos are not affected.
     *
     * @return the number of killed demo runs that were cleaned up
     */
    static int removeAbandoned() throws IOException {
        int count = 0;
        try (var programs = new Programs()) {
            for (Path path : LockedDirectory.abandoned(RUNNING, PREFIX)) {
                new Namespaces(programs, path.getFileName().toString()).removeAll();
                LockedDirectory.delete(path);
                count++;
            }
        }
        for (Path path : LockedDirectory.abandoned(FILES, PREFIX)) {
            LockedDirectory.delete(path);
        }
        return count;
    }

    Programs programs() {
        return programs;
    }

    Namespaces namespaces() {
        return namespaces;
    }

    /** Returns the directory for small files such as configurations and control sockets. */
    Path state() {
        return state.path();
    }

    /** Returns the directory for the large files that the demo transfers. */
    Path files() {
        return files.path();
    }

    /**
     * Shuts down the demo environment in response to a signal. Also sets the {@code stopped} flag, so that later
     * failures are attributed to the shutdown.
     */
    void stop() throws IOException {
        stopped = true;
        close();
    }

    boolean isClosed() {
        return closed;
    }

    boolean isStopped() {
        return stopped;
    }

    /**
     * Stops all processes, then removes all namespaces and files. Processes are stopped first, because a namespace
     * exists as long as a process runs in it.
     */
    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        programs.close();
        try (state;
                files;
                var tools = new Programs()) {
            new Namespaces(tools, state.name()).removeAll();
        }
    }
}
