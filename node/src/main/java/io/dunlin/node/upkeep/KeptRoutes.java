package io.dunlin.node.upkeep;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Restores an endpoint's routes, which the kernel deletes when the workload sets its interface down. Runs on a virtual
 * thread until closed.
 */
public final class KeptRoutes implements AutoCloseable {
    /** The interval between checks. Each costs a thread and a few system calls in the workload's namespace. */
    private static final Duration LOOK = Duration.ofSeconds(2);

    private final Restoring restoring;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Adds the routes that are missing. */
    @FunctionalInterface
    public interface Restoring {
        void restore() throws IOException;
    }

    private KeptRoutes(Restoring restoring) {
        this.restoring = restoring;
    }

    /**
     * Starts monitoring an endpoint's routes.
     *
     * @param endpoint the name of the endpoint
     */
    public static KeptRoutes start(String endpoint, Restoring restoring) {
        var kept = new KeptRoutes(restoring);
        Thread.ofVirtual().name("routes of " + endpoint).start(kept::run);
        return kept;
    }

    private void run() {
        try {
            while (!closed.await(LOOK.toMillis(), TimeUnit.MILLISECONDS)) {
                look();
            }
        } catch (InterruptedException e) {
            // Nothing interrupts this thread; if it happens, just stop.
        }
    }

    private void look() {
        try {
            restoring.restore();
        } catch (IOException e) {
            // The interface or its namespace was deleted, so the endpoint is about to be detached.
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
