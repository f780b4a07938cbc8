package io.dunlin.node.sockets;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Records operations, each with its result or the exact class of its exception. */
final class Transcript {
    /** The timeout for events that must happen. It only keeps a failing test from hanging. */
    static final int LONG_MILLIS = 30_000;

    /** The timeout for events that cannot happen, where machine load has no effect on the outcome. */
    static final int SHORT_MILLIS = 1;

    private final List<String> lines = new ArrayList<>();

    interface Action {
        void run() throws Exception;
    }

    /** Records the outcome of an operation, and returns whether it succeeded. */
    boolean call(String operation, Callable<? extends @Nullable Object> code) {
        long start = System.nanoTime();
        try {
            lines.add(operation + " -> " + code.call());
            return true;
        } catch (Exception e) {
            lines.add(operation + " throws " + e.getClass().getSimpleName());
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) >= LONG_MILLIS) {
                throw new AssertionError("the last operation hangs:\n" + String.join("\n", lines), e);
            }
            return false;
        }
    }

    boolean run(String operation, Action code) {
        return call(operation, () -> {
            code.run();
            return "ok";
        });
    }

    /** Records an operation on a new thread whose interrupt status is set, and whether it is still set afterwards. */
    void callInterrupted(String operation, boolean isVirtual, Callable<? extends @Nullable Object> code) {
        var task = new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            var _ = call(operation + " on an interrupted " + (isVirtual ? "virtual" : "platform") + " thread", code);
            return Thread.interrupted();
        });
        var _ = (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform().daemon()).start(task);
        var _ = call("interrupt status", task::get);
    }

    List<String> lines() {
        return List.copyOf(lines);
    }
}
