package io.dunlin.node.network.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.threads.Loop;
import io.dunlin.node.ClusterListener;
import io.dunlin.node.background.ErrorLog;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One listener, with its queue and its thread. Thread-safe. */
final class Subscription {
    /** The number of changes that may wait for a listener before further ones are coalesced. */
    static final int MAX_QUEUED = 4096;

    private final ClusterListener listener;
    private final ErrorLog errors;
    private final Loop loop;

    @GuardedBy("this")
    private final DiffQueue queue = new DiffQueue(MAX_QUEUED);

    // Confined to the loop, which continues with them after it has run out of memory.
    private @Nullable ClusterDiff taken;
    private Queue<Consumer<ClusterListener>> calls = new ArrayDeque<>();
    private boolean isInitial = true;

    private volatile boolean isClosed;

    Subscription(ClusterListener listener, ClusterDiff initial, String thread, ErrorLog errors) {
        this.listener = listener;
        this.taken = initial;
        this.errors = errors;
        this.loop = errors.supervisor().loop(thread, Loop.OnFailure.RESTART, this::step);
    }

    void start() {
        loop.start();
    }

    /** Queues a difference. Never waits for the listener. */
    synchronized void add(ClusterDiff diff) {
        if (!isClosed) {
            queue.add(diff);
            notifyAll();
        }
    }

    private boolean step() throws InterruptedException {
        while (!calls.isEmpty()) {
            call(calls.remove());
        }
        if (taken == null) {
            taken = take();
        }
        if (taken != null) {
            var described = new ArrayDeque<Consumer<ClusterListener>>();
            taken.describe(described::add);
            if (isInitial) {
                described.add(ClusterListener::initialized);
            }
            calls = described;
            taken = null;
            isInitial = false;
        }
        return !isClosed;
    }

    /** Waits for the next difference. Returns null if the subscription has been closed. */
    private synchronized @Nullable ClusterDiff take() throws InterruptedException {
        while (queue.size() == 0 && !isClosed) {
            wait();
        }
        return queue.poll();
    }

    private void call(Consumer<ClusterListener> event) {
        if (isClosed) {
            return;
        }
        var _ = Thread.interrupted(); // An interrupt that one call has left behind must not fail the next.
        try {
            event.accept(listener);
        } catch (Throwable e) {
            // The rest of the difference must still be delivered. Other JVM languages throw undeclared checked
            // exceptions.
            errors.record("a cluster listener failed", e);
        }
    }

    /** Discards the queue, and lets the thread exit. Neither waits for a call in progress nor interrupts it. */
    synchronized void close() {
        isClosed = true;
        queue.clear();
        notifyAll();
    }
}
