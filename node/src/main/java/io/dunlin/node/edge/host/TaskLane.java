package io.dunlin.node.edge.host;

import io.dunlin.common.pacing.FairPool;
import io.dunlin.node.edge.shares.Contention;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * One network's tasks and {@linkplain WatchedSocket ready sockets} in an {@link EventLoop}. The lanes take turns, so a network
 * waits for one short turn of each other network, however much work those have. A lane that was idle goes ahead of those
 * that could not finish in their last turn. Thread-safe.
 */
public final class TaskLane {
    private static final int TASKS_PER_TURN = 64;

    /** The per-datagram overhead that counts toward the queue's byte limit, in bytes. */
    private static final int DATAGRAM_OVERHEAD = 64;

    private final EventLoop loop;
    private final LongSupplier nanoClock;
    private final Contention contention;
    private final int number;
    private final FairPool.Share queuedBytes;

    /** The tasks of other threads. */
    private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();

    /** Confined to the loop's thread. Adding a task to this queue does not allocate. */
    private final Queue<Runnable> local = new ArrayDeque<>();

    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Runnable turn = this::runTurn;
    private boolean prefersLocal; // confined to the loop's thread

    TaskLane(EventLoop loop, LongSupplier nanoClock, Contention contention, int number, FairPool.Share queuedBytes) {
        this.loop = loop;
        this.nanoClock = nanoClock;
        this.contention = contention;
        this.number = number;
        this.queuedBytes = queuedBytes;
    }

    /** Submits a task. The queue is unbounded, so the caller must limit its pending tasks. */
    public void execute(Runnable task) {
        (loop.isCurrentThread() ? local : submitted).add(task);
        schedule(/* isLast= */ false);
    }

    /** Returns how many tasks of the loop's own thread are waiting. Must be called on that thread. */
    int length() {
        return local.size();
    }

    /**
     * Submits a task that processes a datagram, whose size counts toward the network's share until the task runs. The
     * network's senders divide that share by the same rule.
     *
     * @param ofSender the sender's counter of queued bytes
     * @return false if too many bytes are already queued
     */
    public boolean execute(AtomicInteger ofSender, int bytes, Runnable task) {
        int cost = bytes + DATAGRAM_OVERHEAD;
        int held = ofSender.get();
        if (held + cost > FairPool.limit(queuedBytes.limit(), queuedBytes.held() - held)) {
            return false;
        }
        submitted.add(() -> {
            queuedBytes.release(cost);
            ofSender.addAndGet(-cost);
            task.run();
        });
        queuedBytes.take(cost); // This follows the allocations, so that their failure leaks nothing.
        ofSender.addAndGet(cost);
        schedule(/* isLast= */ false);
        return true;
    }

    private void schedule(boolean isLast) {
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            try {
                if (isLast) {
                    loop.executeLast(turn);
                } else {
                    loop.execute(turn);
                }
            } catch (Error e) {
                isScheduled.set(false); // The next task tries again.
                throw e;
            }
        }
    }

    private void runTurn() {
        long began = nanoClock.getAsLong();
        contention.onTurn(number, began);
        long turnNanos = contention.turnNanos(began);
        for (int i = 0; i == 0 || (i < TASKS_PER_TURN && nanoClock.getAsLong() - began < turnNanos); i++) {
            // The queues alternate, so that neither starves the other.
            Runnable task = ((prefersLocal && !local.isEmpty()) || submitted.isEmpty() ? local : submitted).poll();
            prefersLocal = !prefersLocal;
            if (task == null) {
                break;
            }
            loop.runSafely(task);
        }
        isScheduled.set(false); // Clear the flag first, so that a task submitted meanwhile is not missed.
        if (!local.isEmpty() || !submitted.isEmpty()) {
            schedule(/* isLast= */ true);
        }
    }
}
