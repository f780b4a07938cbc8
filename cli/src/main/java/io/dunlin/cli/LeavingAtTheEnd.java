package io.dunlin.cli;

import io.dunlin.daemon.errors.OneLine;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Starts something that has to be closed when the program ends, also where a signal ends it, and also where that comes before the start is done.
 *
 * @param <T> what is started
 */
final class LeavingAtTheEnd<T extends Closeable> {
    private final Callable<T> begin;
    private final CompletableFuture<T> started = new CompletableFuture<>();
    private final CountDownLatch done = new CountDownLatch(1);
    private volatile boolean isEnding;

    /** @param begin leaves nothing behind where it fails, or is interrupted */
    LeavingAtTheEnd(Callable<T> begin) {
        this.begin = begin;
    }

    /** Returns when it has started. */
    T start() throws IOException, InterruptedException {
        Thread starter = Thread.ofPlatform().daemon().name("start").unstarted(this::run);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(starter)));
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
            started.complete(begin.call());
        } catch (Exception e) {
            if (!isEnding) { // else whoever waits is ended as well, and has nothing to say
                started.completeExceptionally(e);
            }
        } finally {
            done.countDown();
        }
    }

    private void end(Thread starter) {
        isEnding = true;
        try {
            if (!started.isDone()) {
                starter.interrupt();
            }
            done.await();
            @Nullable T here = started.isCompletedExceptionally() ? null : started.getNow(null);
            if (here != null) {
                here.close();
            }
        } catch (IOException e) {
            System.err.println(OneLine.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
