package io.dunlin.node.network.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.node.ClusterListener;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.threads.Loop;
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

    /** The state at the time of subscription, until the thread takes it. */
    @GuardedBy("this")
    private @Nullable ClusterDiff initial;

    private volatile boolean isClosed;

    Subscription(ClusterListener listener, ClusterDiff initial, String thread, ErrorLog errors) {
        this.listener = listener;
        this.initial = initial;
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
        ClusterDiff state = takeInitial();
        if (state != null) {
            try {
                state.describe(this::call);
            } finally {
                call(ClusterListener::initialized); // The application may be waiting for it.
            }
        }
        ClusterDiff diff = take();
        if (diff != null) {
            diff.describe(this::call);
        }
        return !isClosed;
    }

    private synchronized @Nullable ClusterDiff takeInitial() {
        ClusterDiff state = initial;
        initial = null;
        return state;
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
