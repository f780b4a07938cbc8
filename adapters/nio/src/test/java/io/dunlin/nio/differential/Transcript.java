package io.dunlin.nio.differential;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Records operations, each with its result or the exact class of its exception. It fails at the first line that differs
 * from the expected ones, because a scenario that went on could wait for something that never happens.
 */
final class Transcript {
    private static final int CONTEXT_LINES = 40;
    private static final long POLL_NANOS = 50_000;

    private final List<String> expected;
    private final List<String> lines = new ArrayList<>();
    private @Nullable Exception lastException;

    interface Action {
        void run() throws Exception;
    }

    interface Disturbance {
        void apply(Thread blocked) throws Exception;
    }

    /** @param expected the lines of the JDK, or no lines for the run on the JDK itself */
    Transcript(List<String> expected) {
        this.expected = expected;
    }

    /** Records the outcome of an operation, and returns whether it succeeded. */
    boolean call(String operation, Callable<? extends @Nullable Object> code) {
        String outcome;
        lastException = null;
        try {
            outcome = " -> " + code.call();
        } catch (Exception e) {
            lastException = e;
            outcome = " throws " + e.getClass().getSimpleName();
        }
        String line = operation + outcome;
        if (lines.size() < expected.size() && !line.equals(expected.get(lines.size()))) {
            throw new AssertionError("expected: " + expected.get(lines.size()) + "\nbut was:  " + line, lastException);
        }
        lines.add(line);
        return lastException == null;
    }

    boolean run(String operation, Action code) {
        return call(operation, () -> {
            code.run();
            return "ok";
        });
    }

    /** Records an operation on a new thread whose interrupt status is set, and whether it is still set afterwards. */
    boolean callInterrupted(String operation, boolean isVirtual, Callable<? extends @Nullable Object> code) {
        Callable<?> interrupted = () -> {
            Thread.currentThread().interrupt();
            return code.call();
        };
        return callOnThread(operation + " while interrupted", isVirtual, interrupted, null);
    }

    /** Records an operation on a new thread, which is disturbed once it blocks, and the thread's interrupt status. */
    boolean callOnThread(String operation, boolean isVirtual, Callable<?> code, @Nullable Disturbance disturbance) {
        var isInterrupted = new boolean[1];
        var task = new FutureTask<>(() -> {
            try {
                return code.call();
            } finally {
                isInterrupted[0] = Thread.interrupted();
            }
        });
        boolean hasSucceeded = call(operation + (isVirtual ? " on a virtual thread" : " on a platform thread"), () -> {
            Thread thread =
                    (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform().daemon()).start(task);
            if (disturbance != null) {
                while (!task.isDone() && !isBlocked(thread)) {
                    LockSupport.parkNanos(POLL_NANOS);
                }
                disturbance.apply(thread);
            }
            try {
                return task.get();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            }
        });
        call("interrupt status", () -> isInterrupted[0]);
        return hasSucceeded;
    }

    /** Returns whether a thread waits in a system call or is parked, but not merely for a lock. */
    private static boolean isBlocked(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        if (Arrays.stream(stack).anyMatch(frame -> frame.getClassName().endsWith(".EpollCalls"))) {
            return true;
        }
        return stack.length > 0
                && (stack[0].isNativeMethod() || stack[0].getClassName().equals("java.lang.VirtualThread"))
                && List.of("park", "parkNanos", "read0", "receive0", "accept", "poll", "wait")
                        .contains(stack[0].getMethodName())
                && Arrays.stream(stack).noneMatch(frame -> frame.getMethodName().equals("lock"));
    }

    List<String> lines() {
        return List.copyOf(lines);
    }

    String lastLines() {
        return String.join("\n", lines.subList(Math.max(0, lines.size() - CONTEXT_LINES), lines.size()));
    }
}
