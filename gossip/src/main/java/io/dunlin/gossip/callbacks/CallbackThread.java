package io.dunlin.gossip.callbacks;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.callbacks.Backlog.Entry;
import io.dunlin.gossip.transport.internal.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The thread that runs the application's code for the members of one event loop. It starts with the first call.
 *
 * <ol>
 *   <li>The event loop appends events and the answers to requests to the {@link Backlog}, and never waits.
 *   <li>This thread runs them in order, so a future completes after the events that its request has caused.
 *   <li>While it is busy, a timer on the event loop watches it. A call that blocks may be waiting for one of those
 *       futures, so they are then completed on other threads. A long call is logged.
 *   <li>A closing member waits for its remaining calls for a limited time, and discards the rest.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class CallbackThread {
    /** How long a call may take before futures overtake it. */
    private static final long BLOCKED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String name;
    private final Clock clock;
    private final Supervisor supervisor;
    private final long timeoutNanos;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile @Nullable Thread thread;

    // Guarded by the lock.
    private final Backlog backlog;
    private final Map<Entry, Long> answeredNanos = new LinkedHashMap<>();
    private @Nullable Entry running;
    private long runningSinceNanos;
    private boolean isWatched;
    private boolean isShutDown;

    /**
     * Prepares a thread.
     *
     * @param clock the event loop
     * @param budget the memory for each class of waiting {@link Callback}, in bytes
     * @param timeout the longest time for which a future, or a starting or closing member, waits for listeners
     */
    public CallbackThread(String name, Clock clock, Supervisor supervisor, long budget, Duration timeout) {
        this.name = name;
        this.clock = clock;
        this.supervisor = supervisor;
        this.backlog = new Backlog(budget);
        this.timeoutNanos = timeout.toNanos();
    }

    Backlog.Outcome offer(Callbacks owner, Callback call) {
        lock.lock();
        try {
            Backlog.Outcome outcome = backlog.offer(owner, call);
            try {
                wake();
            } catch (OutOfMemoryError | RejectedExecutionException e) {
                // The call is queued, so its sender must not repeat it. The timer or the next call wakes the thread.
                owner.reportNotWoken(name, e);
            }
            return outcome;
        } finally {
            lock.unlock();
        }
    }

    void answer(Callbacks owner, Answer<?> answer) {
        lock.lock();
        try {
            answeredNanos.put(backlog.append(owner, answer), clock.nanoTime());
            wake();
        } finally {
            lock.unlock();
        }
    }

    private void wake() {
        changed.signalAll();
        if (!isWatched) {
            clock.schedule(BLOCKED_NANOS / 4, this::watch);
            isWatched = true;
        }
        if (thread == null) {
            Loop loop = supervisor.loop(name, Loop.OnFailure.RESTART, this::runNext);
            loop.start();
            thread = loop.thread();
        }
    }

    private void watch() {
        var overdue = new ArrayList<Entry>();
        Entry slow;
        lock.lock();
        try {
            long now = clock.nanoTime();
            long runningNanos = running == null ? 0 : now - runningSinceNanos;
            slow = runningNanos >= timeoutNanos ? running : null;
            isWatched = false;
            if (running != null || !backlog.isEmpty()) {
                wake();
            }
            for (Map.Entry<Entry, Long> each : answeredNanos.entrySet()) {
                if (runningNanos < BLOCKED_NANOS && now - each.getValue() < timeoutNanos) {
                    break;
                }
                overdue.add(each.getKey());
            }
            overdue.forEach(this::remove);
        } finally {
            lock.unlock();
        }
        Answer.detachAll(answersOf(overdue));
        if (slow != null) {
            slow.owner.reportBlocked(name);
        }
    }

    private void remove(Entry entry) {
        backlog.remove(entry);
        answeredNanos.remove(entry);
    }

    private static List<Answer<?>> answersOf(List<Entry> entries) {
        var answers = new ArrayList<Answer<?>>();
        for (Entry entry : entries) {
            if (entry.call instanceof Answer<?> answer) {
                answers.add(answer);
            }
        }
        return answers;
    }

    private boolean runNext() {
        Entry next = take();
        if (next == null) {
            return false;
        }
        var _ = Thread.interrupted(); // One call's interrupt must not fail the next.
        try {
            next.call.run();
        } catch (Throwable e) { // A listener that fails must not delay the calls behind it.
            next.owner.reportFailure(e);
        }
        return true;
    }

    private @Nullable Entry take() {
        lock.lock();
        try {
            running = null;
            changed.signalAll();
            while (backlog.isEmpty()) {
                if (isShutDown) {
                    return null;
                }
                changed.awaitUninterruptibly();
            }
            Entry next = backlog.oldest();
            remove(next);
            runningSinceNanos = clock.nanoTime();
            running = next;
            return next;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until a member's calls so far have returned, or for the timeout. A listener does not wait for itself. */
    void flush(Callbacks owner) {
        if (Thread.currentThread().equals(thread)) {
            return;
        }
        boolean isInterrupted = false;
        lock.lock();
        try {
            if (backlog.of(owner).isEmpty() && (running == null || !running.owner.equals(owner))) {
                return;
            }
            Entry marker = backlog.append(owner, () -> {});
            long leftNanos = timeoutNanos;
            while (leftNanos > 0 && backlog.contains(marker)) {
                try {
                    leftNanos = changed.awaitNanos(leftNanos);
                } catch (InterruptedException _) {
                    isInterrupted = true;
                }
            }
        } finally {
            lock.unlock();
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Completes a member's waiting futures, discards its waiting events, and returns the number of those. */
    long discard(Callbacks owner) {
        List<Entry> waiting;
        lock.lock();
        try {
            waiting = backlog.of(owner);
            waiting.forEach(this::remove);
        } finally {
            lock.unlock();
        }
        Answer.detachAll(answersOf(waiting));
        return waiting.stream().filter(entry -> entry.call instanceof Callback).count();
    }

    /** Lets the thread end once it has no more calls. Idempotent. */
    public void shutdown() {
        lock.lock();
        try {
            isShutDown = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
