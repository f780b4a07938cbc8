package io.dunlin.cli;

import io.dunlin.overlay.input.OneLine;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Starts a resource and closes it when the JVM exits, even if a signal arrives while the resource is still starting.
 *
 * @param <T> the type of the resource
 */
final class CloseOnExit<T extends Closeable> {
    private final Callable<T> factory;
    private final CompletableFuture<T> started = new CompletableFuture<>();
    private final CountDownLatch done = new CountDownLatch(1);
    private volatile boolean isShuttingDown;

    /**
     * Creates an instance without starting the resource. Call {@link #start} to start it.
     *
     * @param factory starts the resource, and must clean up after itself if it fails or is interrupted
     */
    CloseOnExit(Callable<T> factory) {
        this.factory = factory;
    }

    /** Starts the resource, blocks until startup completes, and returns the resource. */
    T start() throws IOException, InterruptedException {
        Thread starter = Thread.ofPlatform().daemon().name("start").unstarted(this::run);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(starter)));
        starter.start();
        try {
            return started.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case null, default -> throw new IllegalStateException(e);
            }
        }
    }

    private void run() {
        try {
            started.complete(factory.call());
        } catch (Exception e) {
            // Suppress startup failures during JVM shutdown, so that the command exits without printing an error.
            if (!isShuttingDown) {
                started.completeExceptionally(e);
            }
        } finally {
            done.countDown();
        }
    }

    private void shutDown(Thread starter) {
        isShuttingDown = true;
        try {
            if (!started.isDone()) {
                starter.interrupt();
            }
            done.await();
            @Nullable T resource = started.isCompletedExceptionally() ? null : started.getNow(null);
            if (resource != null) {
                resource.close();
            }
        } catch (IOException e) {
            System.err.println(OneLine.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
