package io.dunlin.shortages;

import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes chosen allocations of one thread throw {@link OutOfMemoryError}, in a test that has the extension {@link
 * FailingAllocations}. A heap that is really full rarely fails the one allocation that matters, whereas this class fails
 * each in turn.
 */
public final class HeapShortage {
    private static final ThreadLocal<@Nullable HeapShortage> CURRENT = new ThreadLocal<>();

    private final IntPredicate fails;
    private @Nullable Throwable chosen;
    private int allocations;

    /** A JVM whose heap stays full also throws the same instance again and again. */
    private @Nullable Throwable error;

    /** Code that may allocate. */
    @FunctionalInterface
    public interface Action {
        void run() throws Exception;
    }

    /** A scenario, which passes the actions that may fail to the shortage. */
    @FunctionalInterface
    public interface Trial {
        void run(HeapShortage shortage) throws Exception;
    }

    private HeapShortage(IntPredicate fails) {
        this.fails = fails;
    }

    /**
     * Returns a shortage that throws an {@code OutOfMemoryError}, or a {@code RuntimeException} that stands for a bug.
     *
     * @param fails selects the allocations, which are counted from 0
     */
    public static HeapShortage of(IntPredicate fails, Throwable failure) {
        var shortage = new HeapShortage(fails);
        shortage.chosen = failure;
        return shortage;
    }

    public boolean hasStruck() {
        return error != null;
    }

    /**
     * Runs a trial for each allocation of its actions, with that allocation failing. If the action goes on to allocate, the
     * trial runs again with those allocations failing too.
     */
    public static void atEachAllocation(Trial trial) throws Exception {
        int count = 0;
        while (failsAt(count, trial)) {
            count++;
        }
        if (count == 0) {
            throw new AssertionError("no allocation has failed: the test needs the extension FailingAllocations");
        }
    }

    private static boolean failsAt(int index, Trial trial) throws Exception {
        var brief = new HeapShortage(each -> each == index);
        if (!brief.strikes(trial)) {
            return false;
        }
        if (brief.allocations > index + 1) {
            var _ = new HeapShortage(each -> each >= index).strikes(trial);
        }
        return true;
    }

    private boolean strikes(Trial trial) throws Exception {
        try {
            trial.run(this);
        } catch (Exception | AssertionError e) {
            if (error == null) {
                throw e;
            }
            var failure = new AssertionError("no recovery from the suppressed error: " + e.getMessage(), e);
            failure.addSuppressed(error);
            throw failure;
        }
        return error != null;
    }

    /** Runs an action, and returns false if it has run out of memory. The shortage ends with the first action that meets it. */
    public boolean allows(Action action) throws Exception {
        CURRENT.set(error == null ? this : null);
        try {
            action.run();
            return true;
        } catch (RuntimeException | OutOfMemoryError e) {
            if (error == null || !(error.equals(e) || error.equals(e.getCause()))) {
                throw e;
            }
            return false;
        } finally {
            CURRENT.remove();
        }
    }

    /** Runs an action, and repeats it if it has run out of memory. */
    public void retry(Action action) throws Exception {
        if (!allows(action)) {
            action.run();
        }
    }

    /** Instrumented code calls this wherever it may allocate. */
    public static void onAllocation() {
        HeapShortage shortage = CURRENT.get();
        if (shortage != null) {
            shortage.allocate();
        }
    }

    private void allocate() {
        if (!fails.test(allocations)) {
            allocations++;
        } else if (!isInitializingClass()) {
            allocations++;
            chosen = chosen == null ? new OutOfMemoryError("simulated by the test") : chosen;
            error = chosen;
            if (error instanceof RuntimeException bug) {
                throw bug;
            }
            throw (OutOfMemoryError) error;
        }
    }

    /** The JVM never repeats a class initializer that has failed. */
    private static boolean isInitializingClass() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
    }
}
