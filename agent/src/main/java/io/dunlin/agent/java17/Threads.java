package io.dunlin.agent.java17;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;

/** The additions to threads and executors. */
public final class Threads {
    private Threads() {}

    @Replaces(Thread.class)
    public static ThreadBuilder ofPlatform() {
        return new ThreadBuilder();
    }

    /** Builds daemon threads. Unlike a virtual thread, such a thread ignores interrupts in calls on a socket. */
    @Replaces(Thread.class)
    public static ThreadBuilder ofVirtual() {
        return new ThreadBuilder().daemon();
    }

    @Replaces(Thread.class)
    public static Thread startVirtualThread(Runnable task) {
        return ofVirtual().start(task);
    }

    @Replaces(Thread.class)
    public static boolean isVirtual(Thread thread) {
        return false;
    }

    @Replaces(Thread.class)
    public static void sleep(Duration duration) throws InterruptedException {
        long nanos = NANOSECONDS.convert(duration);
        if (nanos >= 0) {
            Thread.sleep(nanos / 1_000_000, (int) (nanos % 1_000_000));
        }
    }

    @Replaces(Thread.class)
    public static boolean join(Thread thread, Duration duration) throws InterruptedException {
        if (thread.getState() == Thread.State.NEW) {
            throw new IllegalThreadStateException("Thread not started");
        }
        NANOSECONDS.timedJoin(thread, NANOSECONDS.convert(duration));
        return !thread.isAlive();
    }

    /** A thread exits after its task, unless another task arrives at that very moment. */
    @Replaces(Executors.class)
    public static ExecutorService newThreadPerTaskExecutor(ThreadFactory threads) {
        return new ThreadPoolExecutor(0, Integer.MAX_VALUE, 0, NANOSECONDS, new SynchronousQueue<>(), threads);
    }

    @Replaces(Executors.class)
    public static ExecutorService newVirtualThreadPerTaskExecutor() {
        return newThreadPerTaskExecutor(ofVirtual().factory());
    }

    @Replaces(ExecutorService.class)
    public static void close(ExecutorService executor) {
        executor.shutdown();
        boolean wasInterrupted = false;
        while (!executor.isTerminated()) {
            try {
                executor.awaitTermination(Long.MAX_VALUE, NANOSECONDS);
            } catch (InterruptedException _) {
                wasInterrupted = true;
                executor.shutdownNow();
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
