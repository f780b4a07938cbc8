package io.dunlin.common.threads;

import io.dunlin.common.log.LogOnce;
import io.dunlin.common.log.PrintableLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates a node's threads, and knows which of them are failing (docs/adr/0101). Thread-safe.
 *
 * <p>It has no thread of its own: each {@link Loop} recovers on the thread that has failed, and {@link #faults} is
 * computed on request. It does not watch how long a step takes, because a CPU quota or a pause is no fault.
 */
public final class Supervisor {
    private static final PrintableLog LOG = PrintableLog.of(Supervisor.class);

    private final LongSupplier nanoClock;
    private final BiConsumer<String, Throwable> log;
    private final ThreadFactory threads;
    private final Set<Loop> loops = ConcurrentHashMap.newKeySet();
    private final List<Supervisor> included = new CopyOnWriteArrayList<>();
    private final CopyOnWriteArrayList<SupervisedTimer> deferredTimers = new CopyOnWriteArrayList<>();
    private volatile @Nullable Consumer<Fault> fatalHandler;
    private volatile BiConsumer<String, Throwable> taskLog;
    private volatile boolean isClosed;

    /**
     * A loop that keeps failing, or has ended because of a fatal failure.
     *
     * @param cause the latest failure
     * @param count the number of failures since the loop last recovered
     */
    public record Fault(String thread, Throwable cause, int count, boolean isFatal) {}

    /**
     * Creates a supervisor without loops.
     *
     * @param log receives each failure with the name of its thread. It may throw while the heap is full
     */
    public Supervisor(LongSupplier nanoClock, BiConsumer<String, Throwable> log) {
        this(nanoClock, log, BlockingThreads.detached().factory());
    }

    /** Creates a supervisor whose threads come from a simulation's factory. */
    public Supervisor(LongSupplier nanoClock, BiConsumer<String, Throwable> log, ThreadFactory threads) {
        this.threads = threads;
        this.nanoClock = nanoClock;
        this.log = log;
        this.taskLog = log;
        var _ = now(); // Linking this call can need memory, which the failure path may not have.
    }

    /** Returns a supervisor for threads that have no node, or outlive it. It logs each distinct failure once. */
    public static Supervisor standalone() {
        var logged = new LogOnce();
        return new Supervisor(System::nanoTime, (thread, failure) -> {
            synchronized (logged) {
                if (!logged.isNew(thread + ": " + failure)) {
                    return;
                }
            }
            if (failure instanceof IOException || isOutOfMemory(failure)) { // These are no bugs.
                LOG.warn("thread {} has failed: {}", thread, failure.toString());
                LOG.debug("thread {} has failed", thread, failure);
            } else {
                LOG.warn("thread {} has failed", thread, failure);
            }
        });
    }

    /** Returns the supervisor of a {@link Supervised} object, or a {@link #standalone} one for any other. */
    public static Supervisor of(Object owner) {
        return owner instanceof Supervised supervised ? supervised.supervisor() : standalone();
    }

    /** Returns whether a failure is an {@link OutOfMemoryError}, or directly wraps one, as the JDK's own errors may. */
    public static boolean isOutOfMemory(Throwable failure) {
        return failure instanceof OutOfMemoryError || failure.getCause() instanceof OutOfMemoryError;
    }

    /** Returns an unstarted loop on a thread of {@link BlockingThreads}. */
    public Loop loop(String name, Loop.OnFailure policy, Loop.Step step) {
        return new Loop(this, threads, name, policy, step);
    }

    /** Returns an executor with one thread, which starts with the first task and is replaced if it fails. */
    public ScheduledThreadPoolExecutor timer(String name) {
        return new SupervisedTimer(this, name);
    }

    /**
     * Runs a task once on a new thread of {@link BlockingThreads}, and logs its failure.
     *
     * @throws RejectedExecutionException if the thread cannot start
     */
    public Thread spawn(String name, Runnable task) {
        Thread thread = threads.newThread(task);
        thread.setName(name);
        thread.setUncaughtExceptionHandler((_, failure) -> tryToLog(name, failure));
        start(thread);
        return thread;
    }

    /**
     * Runs a task on a new thread of {@link BlockingThreads}, and again after each failure until it returns.
     *
     * @throws RejectedExecutionException if the thread cannot start
     */
    public void complete(String name, Runnable task) {
        Loop.Step once = () -> {
            task.run();
            return false;
        };
        loop(name, Loop.OnFailure.RESTART, once).start();
    }

    /** Logs the failure of one task, after which its loop continues with the next. That is no {@link Fault}. Never throws. */
    public void reportTask(String thread, Throwable failure) {
        var _ = tryToLog(taskLog, thread, failure);
    }

    /** Gives {@link #reportTask} its own log, so that the owner can report as a problem what {@link #faults} omits. */
    public void logTasksTo(BiConsumer<String, Throwable> log) {
        taskLog = log;
    }

    /** Adds the loops of a supervisor that is older than this one, or outlives it, to {@link #loops} and {@link #faults}. */
    public void include(Supervisor other) {
        included.add(other);
    }

    /** Returns the loops that are running, and those that have failed fatally. */
    public List<Loop> loops() {
        var all = new ArrayList<>(loops);
        included.forEach(other -> all.addAll(other.loops()));
        return all;
    }

    /** Returns the current faults. One that is not fatal disappears when its loop has recovered. */
    public List<Fault> faults() {
        var faults = new ArrayList<Fault>();
        loops.forEach(loop -> loop.fault().ifPresent(faults::add));
        deferredTimers.forEach(timer -> timer.fault().ifPresent(faults::add));
        included.forEach(other -> faults.addAll(other.faults()));
        return faults;
    }

    /**
     * Sets the reaction to a fatal failure of any loop, including an earlier one, here and in the supervisors that have
     * been included so far. The handler runs on the failed thread, and again if it runs out of memory, so it must be
     * idempotent.
     */
    public void onFatal(Consumer<Fault> handler) {
        fatalHandler = handler;
        loops.forEach(loop -> loop.fault().filter(Fault::isFatal).ifPresent(handler));
        included.forEach(other -> other.onFatal(handler));
    }

    /** Makes each loop end at its next failure, which is then not fatal. The loops' owners stop them. */
    public void close() {
        isClosed = true;
    }

    /** Returns whether the node has closed. A loop that has no owner to stop it ends then. */
    public boolean isClosed() {
        return isClosed;
    }

    long now() {
        return nanoClock.getAsLong();
    }

    void add(Loop loop) {
        loops.add(loop);
    }

    void remove(Loop loop) {
        loops.remove(loop);
    }

    void defer(SupervisedTimer timer) {
        deferredTimers.addIfAbsent(timer);
    }

    /** Retries the timers whose thread could not start. It does not allocate while there are none. */
    void startDeferredTimers() {
        if (!deferredTimers.isEmpty()) {
            deferredTimers.forEach(SupervisedTimer::tryToStart);
            deferredTimers.removeIf(SupervisedTimer::hasStarted);
        }
        for (int i = 0; i < included.size(); i++) {
            included.get(i).startDeferredTimers();
        }
    }

    /** Starts a thread. Its refusal becomes an exception, because callers release their resources after those. */
    void start(Thread thread) {
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            throw new RejectedExecutionException("cannot start thread " + thread.getName() + ": " + e.getMessage(), e);
        }
    }

    /** Returns false if the failure could not be logged, usually for lack of memory. */
    boolean tryToLog(String thread, Throwable failure) {
        return tryToLog(log, thread, failure);
    }

    private static boolean tryToLog(BiConsumer<String, Throwable> log, String thread, Throwable failure) {
        try {
            log.accept(thread, failure);
            return true;
        } catch (RuntimeException | Error _) {
            return false;
        }
    }

    /** Returns false if the handler has run out of memory. */
    boolean tryToEscalate(Loop failed) {
        try {
            Consumer<Fault> handler = fatalHandler;
            if (handler != null) {
                failed.fault().ifPresent(handler);
            }
            return true;
        } catch (RuntimeException | Error e) {
            var _ = tryToLog(failed.name(), e);
            return !isOutOfMemory(e);
        }
    }
}
