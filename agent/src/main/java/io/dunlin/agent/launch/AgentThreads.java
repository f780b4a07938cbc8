package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Creates the threads that start and stop the node. All other threads of the node inherit their group and class loader. */
final class AgentThreads {
    private static final long POLL_MILLIS = 100;

    /** The start loads classes in deep recursions, so it does not depend on the application's {@code -Xss}. */
    private static final long STACK_BYTES = 1 << 20;

    /** Bounds the exit if the node hangs. The data is delivered before, and leaving the cluster takes less. */
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    /** The limit of the delivery, which decides for itself when to give up on a peer. */
    static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

    /** The application neither counts nor interrupts the threads of this group as its own. */
    private final ThreadGroup group =
            new ThreadGroup(Thread.currentThread().getThreadGroup().getParent(), "dunlin") {
                @Override
                public void uncaughtException(Thread thread, Throwable failure) {
                    Console.log(Console.Level.ERROR, "thread " + thread.getName() + " failed", failure);
                }
            };

    Thread create(String name, Runnable task) {
        var thread = new Thread(group, task, name, STACK_BYTES, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(AgentThreads.class.getClassLoader());
        return thread;
    }

    <T> Future<T> submit(String name, Callable<T> task) {
        var future = new FutureTask<>(task);
        create(name, future).start();
        return future;
    }

    /** Runs a step of the exit on a thread of its own, because the exiting thread may be interrupted or hold any lock. */
    void runBounded(String activity, Runnable step, Duration limit) {
        Thread stopper = create("dunlin-stop", step);
        stopper.start();
        long deadline = System.nanoTime() + limit.toNanos();
        while (stopper.isAlive() && deadline - System.nanoTime() > 0) {
            try {
                stopper.join(POLL_MILLIS);
            } catch (InterruptedException _) {
                // The JVM halts when this method returns, so an interrupt must not cut the delivery of data short.
            }
        }
        if (stopper.isAlive()) {
            Console.warn("gave up " + activity + " after " + limit.toSeconds() + " s");
        }
    }
}
