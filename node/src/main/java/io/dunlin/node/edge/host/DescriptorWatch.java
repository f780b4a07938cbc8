package io.dunlin.node.edge.host;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Uninterruptibly;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.internal.Poller;
import io.dunlin.vxlan.io.linux.internal.EpollPoller;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Polls sockets for which the JDK has no selectable channel. A dedicated thread only waits for readiness. Ready sockets
 * are handled on the {@link HostSockets} thread, which also calls all methods of this class.
 */
final class DescriptorWatch {
    private static final int NO_TIMEOUT = -1;

    private final HostSockets sockets;
    private final ErrorLog errors;
    private final Poller poller;
    private final Map<Pollable, EventLoop.Handler> handlers = new LinkedHashMap<>();

    /** Pending socket registrations and removals, which the polling thread applies. */
    private final Queue<Change> changes = new ConcurrentLinkedQueue<>();

    private final Loop loop;
    private volatile boolean isClosed;

    /** A change to the set of sockets that the poller watches. */
    private interface Change {
        void run() throws IOException;
    }

    private DescriptorWatch(HostSockets sockets, ErrorLog errors, Poller poller) {
        this.sockets = sockets;
        this.errors = errors;
        this.poller = poller;
        this.loop = errors.supervisor()
                .loop("dunlin-host-descriptors", Loop.OnFailure.RESTART, this::step)
                .wakeWith(poller::raise)
                .onExit(poller::close);
    }

    static DescriptorWatch start(HostSockets sockets, ErrorLog errors) throws IOException {
        var started = new DescriptorWatch(sockets, errors, EpollPoller.open());
        boolean isStarted = false;
        try {
            started.loop.start();
            isStarted = true;
            return started;
        } finally {
            if (!isStarted) {
                started.poller.close();
            }
        }
    }

    void add(Pollable socket, EventLoop.Handler handler) {
        handlers.put(socket, handler);
        change(() -> poller.add(socket, _ -> dispatch(handler)));
    }

    /**
     * Stops watching a socket.
     *
     * @param close runs once the poller has stopped watching the socket
     */
    void remove(Pollable socket, Runnable close) {
        if (handlers.remove(socket) != null) {
            change(() -> {
                try {
                    poller.remove(socket);
                } finally {
                    close.run();
                }
            });
        }
    }

    private void change(Change change) {
        changes.add(change);
        poller.raise();
    }

    List<EventLoop.Handler> handlers() {
        return List.copyOf(handlers.values());
    }

    /**
     * Runs the socket's handler on the event loop and waits for it to finish. Polling is level-triggered, so without
     * the wait the socket would immediately be reported as ready again.
     */
    private int dispatch(EventLoop.Handler handler) throws IOException {
        return sockets.call(() -> {
            handler.ready();
            return 1;
        });
    }

    private boolean step() {
        for (Change next = changes.poll(); next != null; next = changes.poll()) {
            runSafely(next);
        }
        runSafely(() -> {
            int ready = isClosed ? 0 : poller.poll(NO_TIMEOUT);
            for (int i = 0; i < ready; i++) {
                int _ = poller.ready(i).run(sockets.now());
            }
        });
        return !isClosed || !changes.isEmpty();
    }

    private void runSafely(Change change) {
        try {
            change.run();
        } catch (IOException | RuntimeException e) {
            errors.record("host descriptors", e);
        }
    }

    /** Makes the polling thread exit after it has closed the removed sockets. */
    void close() {
        isClosed = true;
        poller.raise();
    }

    /** Waits for the polling thread to exit. Thread-safe. */
    void join() {
        if (!Thread.currentThread().equals(loop.thread())) {
            Uninterruptibly.join(loop.thread());
        }
    }
}
