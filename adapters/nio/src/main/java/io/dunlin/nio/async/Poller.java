package io.dunlin.nio.async;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.nio.select.Timeout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the overlay channels and the timeouts of one group. Thread-safe.
 *
 * <p>The I/O is done in a thread of this class, and not in the group's. A future therefore completes even if all of the
 * group's threads are waiting for futures. The threads are started on demand, and end when they have been idle for a
 * minute.
 */
final class Poller {
    private static final long IDLE_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final Consumer<SelectionKey> dispatcher = Poller::dispatch;
    private final SelectorProvider provider;
    private final Supervisor supervisor;
    private final ScheduledThreadPoolExecutor timers;

    // Guarded by this object's monitor.
    private @Nullable Selector selector;
    private long lastUse;
    private boolean isClosed;

    Poller(SelectorProvider provider, Supervisor supervisor) {
        this.provider = provider;
        this.supervisor = supervisor;
        this.timers = supervisor.timer("dunlin-nio-timer");
        ThreadFactory supervised = timers.getThreadFactory();
        timers.setThreadFactory(worker -> {
            Thread thread = supervised.newThread(worker);
            return thread == null ? null : HandlerThreads.withSystemLoader(thread);
        });
        timers.setKeepAliveTime(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        timers.allowCoreThreadTimeOut(true);
    }

    /** A channel that is registered when one of its operations first has to wait. */
    final class Watch {
        private final SelectableChannel channel;
        private final IntConsumer onReady;
        private volatile @Nullable SelectionKey key;

        private Watch(SelectableChannel channel, IntConsumer onReady) {
            this.channel = channel;
            this.onReady = onReady;
        }

        /** Requests one notification for when the given operation is ready. */
        void arm(int op) throws IOException {
            SelectionKey current = key;
            if (current == null) {
                current = register(this);
            }
            try {
                current.interestOpsOr(op);
            } catch (CancelledKeyException e) {
                throw new ClosedChannelException();
            }
            current.selector().wakeup();
        }
    }

    /** Returns a watch that passes the ready operations to a listener, which runs in the polling thread. */
    Watch watch(SelectableChannel channel, IntConsumer onReady) {
        return new Watch(channel, onReady);
    }

    private synchronized SelectionKey register(Watch watch) throws IOException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
        SelectionKey key = watch.key;
        if (key == null) {
            key = watch.channel.register(selector(), 0, watch);
            watch.key = key;
            lastUse = Timeout.now();
        }
        return key;
    }

    private Selector selector() throws IOException {
        if (selector != null) {
            return selector;
        }
        Selector opened = provider.openSelector();
        try {
            Loop loop = supervisor
                    .loop("dunlin-nio-poller", Loop.OnFailure.RESTART, () -> step(opened))
                    .wakeWith(opened::wakeup)
                    .onExit(() -> release(opened));
            var _ = HandlerThreads.withSystemLoader(loop.thread());
            loop.start();
            selector = opened;
            return opened;
        } finally {
            if (selector == null) {
                opened.close();
            }
        }
    }

    private boolean step(Selector own) throws IOException {
        own.select(dispatcher, IDLE_MILLIS);
        return !retire(own);
    }

    private void release(Selector own) {
        try (own) {
            synchronized (this) {
                if (own.equals(selector)) { // The loop has ended without retiring, after its node.
                    selector = null;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the polling thread should end, in which case the next registration starts another. */
    private synchronized boolean retire(Selector own) {
        if (isClosed
                || (own.keys().isEmpty() && TimeUnit.NANOSECONDS.toMillis(Timeout.now() - lastUse) >= IDLE_MILLIS)) {
            selector = null;
            return true;
        }
        return false;
    }

    private static void dispatch(SelectionKey key) {
        int ready;
        try {
            ready = key.readyOps();
            key.interestOpsAnd(~ready);
        } catch (CancelledKeyException e) {
            return; // The thread that closed the channel completes its operations.
        }
        reportingFailure(((Watch) key.attachment()).onReady, ready);
    }

    /**
     * Passes the failure of an application's executor or handler to the uncaught exception handler, as the JDK does. It is
     * no fault of the node, and the other channels must not wait while the loop pauses.
     */
    private static void reportingFailure(IntConsumer action, int argument) {
        try {
            action.accept(argument);
        } catch (RuntimeException | Error e) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
        }
    }

    Future<?> schedule(Runnable timeout, long nanos) {
        return timers.schedule(() -> reportingFailure(_ -> timeout.run(), 0), nanos, TimeUnit.NANOSECONDS);
    }

    /** Stops the threads without waiting for them. */
    synchronized void close() {
        isClosed = true;
        timers.shutdown();
        if (selector != null) {
            selector.wakeup();
        }
    }
}
