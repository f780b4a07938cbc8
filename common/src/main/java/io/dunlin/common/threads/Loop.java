package io.dunlin.common.threads;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a {@link Supervisor}, which repeats a step. Thread-safe once it has started.
 *
 * <ol>
 *   <li>It runs the step until that returns false, or the loop is {@linkplain #stop stopped}. An interrupt alone never
 *       ends it, because an application may interrupt all threads of its JVM.
 *   <li>If the step throws, the loop records the failure in its {@link FailureSeries} and pauses. This allocates nothing,
 *       because the application may have filled the heap.
 *   <li>It logs the failure, or tries that again after the next step.
 *   <li>It returns to step 1, unless the failure is fatal. A loop that has failed fatally stays among the supervisor's faults.
 * </ol>
 */
public final class Loop {
    /** What a failure of a step leads to. */
    public enum OnFailure {
        /**
         * The step runs again after a pause. It must leave consistent state wherever it throws. As a last resort, a loop
         * that has thrown nothing but {@link LinkageError} for a minute fails fatally, because the JVM never links again.
         */
        RESTART,

        /**
         * The loop ends, and only a restart of the node helps. A full heap is the exception, and restarts the loop: it is
         * the application's doing, and passes. Nothing that a peer does may make such a step throw.
         */
        FATAL
    }

    /** One round of a loop, which may block. */
    @FunctionalInterface
    public interface Step {
        /** Returns false if the loop has finished. */
        boolean run() throws IOException, InterruptedException;
    }

    static {
        // Resolving a class can need memory, so the failure path resolves its classes now.
        LockSupport.parkNanos(0);
        var sample = new IllegalStateException(new IllegalStateException());
        var _ = Supervisor.isOutOfMemory(sample);
        new FailureSeries().add(sample, 0);
    }

    private final Supervisor supervisor;
    private final boolean isFatalOnFailure;
    private final Step step;
    private final Thread thread;
    private final FailureSeries failures = new FailureSeries();
    private Runnable waker;
    private @Nullable Runnable cleanUp;
    private volatile boolean isStopped;
    private volatile boolean hasFailedFatally;
    private volatile @Nullable Error injected;

    /** The failure that has yet to be logged. Confined to the loop's thread. */
    private @Nullable Throwable unlogged;

    Loop(Supervisor supervisor, ThreadFactory threads, String name, OnFailure policy, Step step) {
        this.supervisor = supervisor;
        this.isFatalOnFailure = policy == OnFailure.FATAL;
        this.step = step;
        this.thread = threads.newThread(this::run);
        thread.setName(name);
        this.waker = thread::interrupt;
    }

    /** Replaces the interrupt as the way to make a blocked step return. Call this before {@link #start}. */
    public Loop wakeWith(Runnable action) {
        waker = action;
        return this;
    }

    /** Sets a task that runs on the loop's thread when it ends, for whatever reason. Call this before {@link #start}. */
    public Loop onExit(Runnable task) {
        cleanUp = task;
        return this;
    }

    /**
     * Starts the thread.
     *
     * @throws RejectedExecutionException if the process has reached its limit of threads
     */
    public void start() {
        supervisor.add(this);
        boolean isStarted = false;
        try {
            supervisor.start(thread);
            isStarted = true;
        } finally {
            if (!isStarted) {
                supervisor.remove(this);
            }
        }
    }

    public String name() {
        return thread.getName();
    }

    public Thread thread() {
        return thread;
    }

    public boolean hasFailedFatally() {
        return hasFailedFatally;
    }

    /** Ends the loop after its current step, and wakes that step. Does not wait. Idempotent. */
    public void stop() {
        isStopped = true;
        wake();
    }

    /** Wakes the current step, and makes it fail. This lets a test fail any loop without knowing what it does. */
    public void inject(Error failure) {
        injected = failure;
        wake();
    }

    private void wake() {
        waker.run();
        LockSupport.unpark(thread);
    }

    Optional<Supervisor.Fault> fault() {
        return failures.fault(name(), hasFailedFatally, supervisor.now());
    }

    void throwIfInjected() {
        Error failure = injected;
        if (failure != null) {
            injected = null;
            throw failure;
        }
    }

    private void run() {
        boolean isRunning = true;
        while (isRunning) {
            try {
                isRunning = runStep();
            } catch (Throwable failure) {
                isRunning = recover(failure);
            }
        }
        exit();
    }

    private boolean runStep() throws IOException {
        var _ = Thread.interrupted(); // This precedes the checks below, so that no wake-up is lost.
        boolean continues = !isStopped;
        try {
            continues = continues && (injected != null || step.run());
        } catch (InterruptedException _) {
            // The next round checks whether the interrupt came from stop().
        } catch (InterruptedIOException e) {
            if (!Thread.currentThread().isInterrupted()) {
                throw e; // A socket's timeout has this type too.
            }
        }
        throwIfInjected();
        failures.onSuccess();
        supervisor.startDeferredTimers();
        log();
        return continues;
    }

    /** Returns whether the loop continues. */
    private boolean recover(Throwable failure) {
        unlogged = failure;
        if (isStopped || supervisor.isClosed()) {
            return false;
        }
        failures.add(failure, supervisor.now());
        if (isFatalOnFailure ? !Supervisor.isOutOfMemory(failure) : failures.isIncurable()) {
            hasFailedFatally = true;
            return false;
        }
        pause();
        log();
        return true;
    }

    private void pause() {
        var _ = Thread.interrupted(); // An interrupted thread would not park.
        if (!isStopped) {
            LockSupport.parkNanos(failures.pauseNanos());
        }
    }

    private void log() {
        if (unlogged != null && supervisor.tryToLog(name(), unlogged)) {
            unlogged = null;
        }
    }

    private void exit() {
        try {
            log();
            if (cleanUp != null) {
                cleanUp.run();
            }
        } finally {
            if (hasFailedFatally) {
                while (!supervisor.tryToEscalate(this)) {
                    LockSupport.parkNanos(FailureSeries.MAX_PAUSE_NANOS);
                }
            } else {
                supervisor.remove(this);
            }
        }
    }
}
