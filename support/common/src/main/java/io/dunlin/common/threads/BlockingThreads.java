package io.dunlin.common.threads;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the threads that run blocking code.
 *
 * <p>A virtual thread keeps its carrier while it computes and, before Java 24 (JEP 491), while it blocks inside a monitor.
 * A small container has only one carrier. These threads are therefore platform threads, unless the program
 * {@linkplain #VIRTUAL_PROPERTY allows} virtual ones and runs on Java 24 or later.
 *
 * <p>An interrupt does not end a platform thread's call on a {@link java.net.Socket}. Close the socket instead.
 */
public final class BlockingThreads {
    /** Whether a virtual thread that blocks inside a monitor keeps its carrier. */
    public static final boolean MONITORS_PIN = Runtime.version().feature() < 24;

    /** The system property with which a program that runs nothing but nodes lets them use virtual threads. */
    public static final String VIRTUAL_PROPERTY = "io.dunlin.virtualThreads";

    private static final long IDLE_SECONDS = 10;

    private static final boolean AVOIDS_CARRIERS = MONITORS_PIN || !Boolean.getBoolean(VIRTUAL_PROPERTY);

    private BlockingThreads() {}

    /** Returns whether a node must keep working while no virtual thread can run. */
    public static boolean avoidsCarriers() {
        return AVOIDS_CARRIERS;
    }

    /** Returns a builder of daemon threads. */
    public static Thread.Builder builder() {
        return AVOIDS_CARRIERS ? Thread.ofPlatform().daemon() : Thread.ofVirtual();
    }

    /** Returns an executor with a limited number of platform threads, which end when idle. Further tasks are queued. */
    public static ExecutorService pool(String name, int maxThreads) {
        var factory = Thread.ofPlatform()
                .daemon()
                .name(name)
                .inheritInheritableThreadLocals(false)
                .factory();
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
