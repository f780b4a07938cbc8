package io.dunlin.shortages;

import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/** Starts virtual threads that block, for tests of what happens when they keep their carriers, as they do on Java 21. */
public final class Carriers {
    /** The number of platform threads that run virtual threads. */
    public static final int COUNT = Integer.getInteger(
            "jdk.virtualThreadScheduler.parallelism", Runtime.getRuntime().availableProcessors());

    private Carriers() {}

    /** Runs a call on a virtual thread, and returns once it waits. */
    public static <T> Future<T> startWaiting(Callable<T> call) {
        var task = new FutureTask<>(call);
        Thread thread = Thread.startVirtualThread(task);
        while (thread.getState() != Thread.State.WAITING && thread.getState() != Thread.State.TIMED_WAITING) {
            if (!thread.isAlive() || Thread.interrupted()) { // A test's timeout interrupts it.
                throw new AssertionError("the virtual thread is " + thread.getState());
            }
            LockSupport.parkNanos(100_000);
        }
        return task;
    }

    /** Does the same inside a monitor, as many JDBC drivers do. */
    public static <T> Future<T> startWaitingInMonitor(Callable<T> call) {
        return startWaiting(new Callable<>() {
            @Override
            public synchronized T call() throws Exception {
                return call.call();
            }
        });
    }
}
