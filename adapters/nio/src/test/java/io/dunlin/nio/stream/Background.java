package io.dunlin.nio.stream;

import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/** A call that runs on another thread. */
record Background<T>(Thread thread, FutureTask<T> result) {
    static <T> Background<T> start(Thread.Builder builder, Callable<T> call) {
        var result = new FutureTask<>(call);
        return new Background<>(builder.start(result), result);
    }

    static <T> Background<T> start(Callable<T> call) {
        return start(Thread.ofPlatform().daemon(), call);
    }

    /** Waits until the thread is parked or in a system call that blocks, or until the call has ended. */
    Background<T> blocked() {
        while (!result.isDone() && !isBlocked()) {
            LockSupport.parkNanos(100_000);
        }
        return this;
    }

    private boolean isBlocked() {
        Thread.State state = thread.getState();
        return state == Thread.State.WAITING
                || state == Thread.State.TIMED_WAITING
                || Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().endsWith(".EpollCalls")
                                || (frame.isNativeMethod()
                                        && frame.getClassName().startsWith("sun.nio.ch.")));
    }
}
