package io.dunlin.gossip.loop;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.common.threads.Uninterruptibly;
import io.dunlin.gossip.transport.internal.Clock.Timer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A supervised loop that serves channels, tasks and timers. Each iteration has four steps:
 *
 * <ol>
 *   <li>Wait until a channel is ready, a task is submitted or a timer is due.
 *   <li>Call the handler of each ready channel. A handler does a bounded amount of work, and is called again in the
 *       next iteration if more is left.
 *   <li>Run up to {@value #MAX_TASKS_PER_ITERATION} tasks, in the order in which they were submitted.
 *   <li>Run the timers that were due at the end of step 1. Channels come first so that, after a pause of the process,
 *       an acknowledgment that has already arrived is read before its timeout fires.
 * </ol>
 *
 * <p>Whatever a handler, task or timer throws is logged, and the loop continues. A periodic task is a timer that
 * schedules its successor, so a timer that runs out of memory before it has scheduled any other is run again later.
 * Methods are thread-safe unless they say otherwise.
 */
public final class EventLoop implements Executor {
    /** Keeps a stream of tasks from starving the channels and timers. */
    public static final int MAX_TASKS_PER_ITERATION = 64;

    /** The size of the I/O buffer, which holds the largest UDP datagram. */
    private static final int BUFFER_SIZE = 64 << 10;

    /** The delay after a timer has run out of memory, so that a lasting failure does not occupy a CPU or flood the log. */
    private static final long FAILURE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Longer delays, of more than a century, are shortened so that deadlines cannot overflow. */
    private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 2;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_SIZE);
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final TimerQueue timers = new TimerQueue();
    private final AtomicLong timerSequence = new AtomicLong();
    private final Queue<SelectionKey> readyKeys = new ArrayDeque<>();
    private final Consumer<SelectionKey> addReadyKey = readyKeys::add;
    private final LongSupplier nanoTime;
    private final long origin;
    private final Selector selector;
    private final Supervisor supervisor;
    private final Loop loop;
    private volatile boolean isShutDown;

    /** Whether the running timer has scheduled another one. Confined to the loop. */
    private boolean hasScheduled;

    /** Serves one channel. */
    public interface Handler {
        /** Called on the event loop with the channel's key, which is valid. */
        void ready(SelectionKey key);
    }

    private EventLoop(String name, LongSupplier nanoTime, Supervisor supervisor) throws IOException {
        this.nanoTime = nanoTime;
        this.origin = nanoTime.getAsLong();
        this.selector = Selector.open();
        this.supervisor = supervisor;
        this.loop = supervisor
                .loop(name, Loop.OnFailure.RESTART, this::iterate)
                .wakeWith(selector::wakeup)
                .onExit(this::finish);
    }

    /**
     * Starts a loop on a new thread with the given name.
     *
     * @param nanoTime the source of monotonic time
     * @throws IOException if no selector can be opened, usually for lack of file descriptors
     */
    public static EventLoop start(String name, LongSupplier nanoTime, Supervisor supervisor) throws IOException {
        var started = new EventLoop(name, nanoTime, supervisor);
        try {
            started.loop.start();
        } catch (RejectedExecutionException e) { // No thread can start, so nothing else would close the selector.
            started.selector.close();
            throw e;
        }
        return started;
    }

    /** Returns the monotonic time in nanoseconds, from an arbitrary origin. */
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** Returns whether the caller is running on this loop. */
    public boolean inEventLoop() {
        return loop.thread().equals(Thread.currentThread());
    }

    /**
     * Runs a task on the loop, after the caller has returned if it is on the loop itself. An accepted task always runs.
     *
     * @throws RejectedExecutionException if the loop has been shut down
     */
    @Override
    public void execute(Runnable task) {
        if (!offer(task)) {
            throw new RejectedExecutionException("thread " + loop.name() + " has been shut down");
        }
    }

    /** Like {@link #execute}, but returns false if the loop has been shut down. */
    public boolean offer(Runnable task) {
        // The lock orders this check with shutdown(), so that no task is added after the last one has run.
        synchronized (tasks) {
            if (isShutDown) {
                return false;
            }
            tasks.add(task);
        }
        if (!inEventLoop()) {
            selector.wakeup();
        }
        return true;
    }

    /** Like {@link #execute}, but returns the task's result or failure in a future, which is completed on the loop. */
    public <T> CompletableFuture<T> submit(Callable<T> task) {
        var result = new CompletableFuture<T>();
        execute(() -> {
            try {
                result.complete(task.call());
            } catch (Throwable e) { // The caller may be waiting.
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    /** Runs a task on the loop after a delay, unless the timer is canceled or the loop is shut down first. */
    public Timer schedule(long delayNanos, Runnable task) {
        long deadline = elapsedNanos() + Math.clamp(delayNanos, 0, MAX_DELAY_NANOS);
        var entry = new TimerQueue.Entry(deadline, timerSequence.getAndIncrement(), task);
        Timer timer = () -> {
            entry.cancel();
            changeTimers(() -> timers.remove(entry));
        };
        changeTimers(() -> {
            timers.add(entry);
            hasScheduled = true;
        });
        return timer;
    }

    private void changeTimers(Runnable change) {
        if (inEventLoop()) {
            change.run();
        } else {
            var _ = offer(change); // a loop that has been shut down runs no timers
        }
    }

    /** Returns the provider of the channels that can be registered. */
    public SelectorProvider provider() {
        return selector.provider();
    }

    /** Makes a channel non-blocking, and serves it until it is closed. Must be called on the loop. */
    public SelectionKey register(SelectableChannel channel, int operations, Handler handler) throws IOException {
        return channel.configureBlocking(false).register(selector, operations, handler);
    }

    /**
     * Returns an empty direct buffer for one read or write. All handlers share it, so its content is valid only until
     * the next call. Must be called on the loop.
     */
    public ByteBuffer buffer() {
        return buffer.clear();
    }

    /**
     * Releases the descriptors and ports of closed channels, which the JDK otherwise keeps until the next iteration.
     * Must be called on the loop.
     */
    public void releaseClosedChannels() throws IOException {
        selector.selectNow(_ -> {}); // channels that are ready are reported again in the next iteration
    }

    /** Rejects further tasks. The loop runs those that it has accepted, closes its channels, and ends. Idempotent. */
    public void shutdown() {
        synchronized (tasks) {
            isShutDown = true;
        }
        loop.stop();
    }

    /** Waits for the thread to end after {@link #shutdown}, even if the caller is interrupted. */
    public void awaitTermination() {
        if (inEventLoop()) {
            throw new IllegalStateException(
                    "thread " + loop.name() + " cannot wait for itself to end: close it from another thread");
        }
        Uninterruptibly.join(loop.thread());
    }

    private void finish() {
        shutdown();
        runTasks(Integer.MAX_VALUE);
        timers.clear();
        closeChannels();
    }

    private boolean iterate() throws IOException {
        select();
        long now = elapsedNanos();
        for (SelectionKey key = readyKeys.poll(); key != null; key = readyKeys.poll()) {
            serve(key);
        }
        runTasks(MAX_TASKS_PER_ITERATION);
        for (TimerQueue.Entry timer = timers.pollDue(now); timer != null; timer = timers.pollDue(now)) {
            runTimer(timer);
        }
        return true;
    }

    private void runTimer(TimerQueue.Entry timer) {
        hasScheduled = false;
        try {
            timer.run();
        } catch (Throwable e) {
            // A periodic task would end for good without a successor.
            if (!hasScheduled && Supervisor.isOutOfMemory(e)) {
                timers.retry(timer, elapsedNanos() + FAILURE_PAUSE_NANOS);
            }
            report(e);
        }
    }

    private void select() throws IOException {
        long waitNanos = timers.nextDeadline() - elapsedNanos();
        // releaseClosedChannels() may have consumed the wake-up for a task or for the shutdown.
        if (waitNanos <= 0 || !tasks.isEmpty() || isShutDown) {
            selector.selectNow(addReadyKey);
        } else {
            selector.select(addReadyKey, Math.ceilDiv(waitNanos, 1_000_000));
        }
    }

    private void serve(SelectionKey key) {
        try {
            if (key.isValid()) { // an earlier handler may have closed the channel
                ((Handler) key.attachment()).ready(key);
            }
        } catch (Throwable e) { // One channel must not make the others, or the timers, wait for the loop's pause.
            report(e);
        }
    }

    private void runTasks(int limit) {
        for (int i = 0; i < limit; i++) {
            Runnable task = tasks.poll();
            if (task == null) {
                return;
            }
            runGuarded(task);
        }
    }

    private void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) { // The tasks behind it must run, even after a shutdown.
            report(e);
        }
    }

    private void closeChannels() {
        try (selector) {
            for (SelectionKey key : List.copyOf(selector.keys())) {
                key.channel().close();
            }
        } catch (IOException e) {
            report(e);
        }
    }

    /** Passes a failure that the caller has handled to the supervisor. Never throws. */
    public void report(Throwable failure) {
        supervisor.reportTask(loop.name(), failure);
    }

    private long elapsedNanos() {
        return nanoTime.getAsLong() - origin;
    }
}
