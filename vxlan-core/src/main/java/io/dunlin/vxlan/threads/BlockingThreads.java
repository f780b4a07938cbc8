package io.dunlin.vxlan.threads;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Creates the threads that run blocking code. They are virtual, unless the JDK pins virtual threads.
 *
 * <p>Before Java 24 (JEP 491), a virtual thread that blocks inside a monitor keeps its carrier. The application shares
 * the carriers, and can pin them all, for example with a JDBC driver that reads from an overlay socket. If the reply
 * needed one of our virtual threads, it would never arrive. There, these threads are therefore platform threads.
 *
 * <p>An interrupt does not end a platform thread's call on a {@link java.net.Socket}. Close the socket instead.
 */
public final class BlockingThreads {
    /** Whether a virtual thread that blocks inside a monitor keeps its carrier. */
    public static final boolean MONITORS_PIN = Runtime.version().feature() < 24;

    private BlockingThreads() {}

    /** Returns a builder of daemon threads. */
    public static Thread.Builder builder() {
        return MONITORS_PIN ? Thread.ofPlatform().daemon() : Thread.ofVirtual();
    }

    /** Returns an executor that starts such a thread for each task. */
    public static ExecutorService executor() {
        return Executors.newThreadPerTaskExecutor(builder().factory());
    }
}
