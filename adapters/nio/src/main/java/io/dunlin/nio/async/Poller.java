package io.dunlin.nio.async;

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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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

    /** The pause after a failed selection, which keeps a lasting failure from occupying a core. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Consumer<SelectionKey> dispatcher = Poller::dispatch;
    private final SelectorProvider provider;
    private final ScheduledThreadPoolExecutor timers;

    // Guarded by this object's monitor.
    private @Nullable Selector selector;
    private long lastUse;
    private boolean isClosed;

    Poller(SelectorProvider provider) {
        this.provider = provider;
        this.timers = new ScheduledThreadPoolExecutor(1, HandlerThreads.daemons("dunlin-nio-timer-"));
        timers.setRemoveOnCancelPolicy(true);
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
        if (selector == null) {
            Selector opened = provider.openSelector();
            try {
                HandlerThreads.daemons("dunlin-nio-poller-")
                        .newThread(() -> run(opened))
                        .start();
            } catch (OutOfMemoryError | InternalError e) {
                opened.close();
                throw e;
            }
            selector = opened;
        }
        return selector;
    }

    private void run(Selector own) {
        boolean isFailing = false;
        try (own) {
            do {
                Thread.interrupted(); // An executor that runs handlers in its caller may leave the status set.
                try {
                    own.select(dispatcher, IDLE_MILLIS);
                    isFailing = false;
                } catch (IOException | RuntimeException | Error e) {
                    // The application may have exhausted the heap for a moment, and the channels must outlive that.
                    if (!isFailing) {
                        isFailing = true;
                        report(e);
                    }
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            } while (!retire(own));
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

    /** A failure of one channel's executor or handler must not stop the other channels. */
    private static void reportingFailure(IntConsumer action, int argument) {
        try {
            action.accept(argument);
        } catch (RuntimeException | Error e) {
            report(e);
        }
    }

    private static void report(Throwable failure) {
        try {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
        } catch (OutOfMemoryError | InternalError e) {
            // The report needs memory too, and the other channels matter more.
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
