package io.dunlin.vxlan.threads;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the threads that run blocking code. They are virtual, unless an application can take all carriers away.
 *
 * <p>A virtual thread keeps its carrier while it computes and, before Java 24 (JEP 491), while it blocks inside a monitor.
 * A small container has only one carrier. These threads are therefore platform threads before Java 24, and in a JVM that
 * is {@linkplain #shareJvmWithApplication shared with an application}.
 *
 * <p>An interrupt does not end a platform thread's call on a {@link java.net.Socket}. Close the socket instead.
 */
public final class BlockingThreads {
    /** Whether a virtual thread that blocks inside a monitor keeps its carrier. */
    public static final boolean MONITORS_PIN = Runtime.version().feature() < 24;

    private static final long IDLE_SECONDS = 10;

    private static volatile boolean avoidsCarriers = MONITORS_PIN;

    private BlockingThreads() {}

    /** Makes all later threads platform threads. The carriers belong to the whole JVM, and so does this setting. */
    public static void shareJvmWithApplication() {
        avoidsCarriers = true;
    }

    /** Returns whether a node must keep working while no virtual thread can run. */
    public static boolean avoidsCarriers() {
        return avoidsCarriers;
    }

    /** Returns a builder of daemon threads. */
    public static Thread.Builder builder() {
        return avoidsCarriers ? Thread.ofPlatform().daemon() : Thread.ofVirtual();
    }

    /** Returns an executor with a limited number of platform threads, which end when idle. Further tasks are queued. */
    public static ExecutorService pool(String name, int maxThreads) {
        var factory = Thread.ofPlatform().daemon().name(name).inheritInheritableThreadLocals(false).factory();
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
