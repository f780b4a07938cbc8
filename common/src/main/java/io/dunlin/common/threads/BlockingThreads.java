package io.dunlin.common.threads;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the threads that run blocking code.
 *
 * <p>They are platform threads in every entrance (docs/adr/0133). The JDK loses a virtual thread for good if it begins a timed
 * wait while the heap is full, and an application can keep all carriers busy.
 *
 * <p>An interrupt does not end a platform thread's call on a {@link java.net.Socket}. Close the socket instead.
 */
public final class BlockingThreads {
    private static final long IDLE_SECONDS = 10;

    private BlockingThreads() {}

    /** Returns a builder of daemon threads. */
    public static Thread.Builder builder() {
        return Thread.ofPlatform().daemon();
    }

    /** Any thread of the application may be the first to need a lasting thread, which must not retain its values. */
    static Thread.Builder detached() {
        return builder().inheritInheritableThreadLocals(false);
    }

    /** Returns an executor with a limited number of threads, which end when idle. Further tasks are queued. */
    public static ExecutorService pool(String name, int maxThreads) {
        var factory = detached().name(name).factory();
        var pool = new ThreadPoolExecutor(
                maxThreads, maxThreads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Returns an executor that starts a thread of {@link #builder} for each task. */
    public static ExecutorService executor() {
        return Executors.newThreadPerTaskExecutor(builder().factory());
    }
}
