package io.dunlin.node.network.endpoints;

import io.dunlin.node.background.RestartingLoop;
import io.dunlin.vxlan.threads.BlockingThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Restores an endpoint's routes after the kernel has deleted them, which happens when the workload brings its interface
 * down. Runs on a virtual thread until closed.
 */
final class RouteMonitor {
    /**
     * The interval between route checks. Each check makes a few system calls in the workload's network namespace.
     */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final RouteRestorer restorer;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Re-adds any of the endpoint's routes that are missing. */
    @FunctionalInterface
    interface RouteRestorer {
        void restore() throws IOException;
    }

    private RouteMonitor(RouteRestorer restorer) {
        this.restorer = restorer;
    }

    static RouteMonitor start(String endpoint, RouteRestorer restorer) {
        var monitor = new RouteMonitor(restorer);
        BlockingThreads.builder().name("dunlin-route-monitor-" + endpoint).start(RestartingLoop.of(monitor::run));
        return monitor;
    }

    private void run() {
        try {
            while (!closed.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                restoreRoutes();
            }
        } catch (InterruptedException e) {
            // Nothing interrupts this thread; if it happens, just stop.
        }
    }

    private void restoreRoutes() {
        try {
            restorer.restore();
        } catch (IOException e) {
            // The interface or its namespace was deleted, so the endpoint is about to be detached.
        }
    }

    void close() {
        closed.countDown();
    }
}
