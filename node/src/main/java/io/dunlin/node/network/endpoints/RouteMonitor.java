package io.dunlin.node.network.endpoints;

import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.io.IOException;
import java.time.Duration;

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
    private final Flag closed = new Flag();

    /** Re-adds any of the endpoint's routes that are missing. */
    @FunctionalInterface
    interface RouteRestorer {
        void restore() throws IOException;
    }

    private RouteMonitor(RouteRestorer restorer) {
        this.restorer = restorer;
    }

    static RouteMonitor start(Supervisor supervisor, String endpoint, RouteRestorer restorer) {
        var monitor = new RouteMonitor(restorer);
        supervisor
                .loop("dunlin-route-monitor-" + endpoint, Loop.OnFailure.RESTART, monitor::step)
                .start();
        return monitor;
    }

    private boolean step() throws InterruptedException {
        boolean isOpen = !closed.await(POLL_INTERVAL.toNanos());
        if (isOpen) {
            restoreRoutes();
        }
        return isOpen;
    }

    private void restoreRoutes() {
        try {
            restorer.restore();
        } catch (IOException e) {
            // The interface or its namespace was deleted, so the endpoint is about to be detached.
        }
    }

    void close() {
        closed.set();
    }
}
