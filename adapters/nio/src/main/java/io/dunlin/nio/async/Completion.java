package io.dunlin.nio.async;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channel;
import java.nio.channels.CompletionHandler;
import java.nio.channels.ShutdownChannelGroupException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one operation, and the handler or future that receives it. One thread sets the outcome and then
 * delivers it, without holding a lock.
 */
abstract class Completion<V extends @Nullable Object> {
    @Nullable
    V result;

    @Nullable
    Throwable failure;

    /** Returns a completion that calls a handler in the group's threads. */
    static <V extends @Nullable Object, A extends @Nullable Object> Completion<V> of(
            ChannelGroup group, A attachment, CompletionHandler<V, ? super A> handler) {
        return new ToHandler<>(group, attachment, handler, true);
    }

    /**
     * Returns a completion whose handler never runs in the thread that starts the operation. The handler of an accept
     * typically starts the next accept first, and then serves its connection, which must not wait for later ones.
     */
    static <V extends @Nullable Object, A extends @Nullable Object> Completion<V> indirect(
            ChannelGroup group, A attachment, CompletionHandler<V, ? super A> handler) {
        return new ToHandler<>(group, attachment, handler, false);
    }

    /** Delivers the outcome of an operation that completed while it was being started. */
    abstract void deliverImmediately();

    /** Delivers the outcome of an operation that had to wait. */
    abstract void deliver();

    /** Completes an operation that is not started at all. */
    final void finish(@Nullable V value, @Nullable Throwable cause) {
        result = value;
        failure = cause;
        deliverImmediately();
    }

    private static final class ToHandler<V extends @Nullable Object, A extends @Nullable Object> extends Completion<V>
            implements Runnable {
        private final ChannelGroup group;
        private final A attachment;
        private final CompletionHandler<V, ? super A> handler;
        private final boolean mayRunDirectly;
        private boolean isCalled; // Guarded by this object's monitor.

        ToHandler(ChannelGroup group, A attachment, CompletionHandler<V, ? super A> handler, boolean mayRunDirectly) {
            this.group = group;
            this.attachment = attachment;
            this.handler = Objects.requireNonNull(handler, "'handler' is null");
            this.mayRunDirectly = mayRunDirectly;
        }

        @Override
        void deliverImmediately() {
            if (!mayRunDirectly || !group.handlers().tryRunDirectly(this)) {
                try {
                    group.handlers().submit(this);
                } catch (RejectedExecutionException e) {
                    var shutDown = new ShutdownChannelGroupException();
                    shutDown.initCause(e);
                    throw shutDown;
                }
            }
        }

        @Override
        void deliver() {
            try {
                group.handlers().submit(this);
            } catch (RejectedExecutionException | OutOfMemoryError e) {
                // The group has just terminated, or its executor is full or cannot start a thread. No caller is left to
                // receive an exception, and a handler that is never called would leak its connection.
                if (!claim()) {
                    throw e;
                }
                callHandler();
            }
        }

        /** Returns true only once, because an executor that throws may have queued or run the task nevertheless. */
        private synchronized boolean claim() {
            boolean isFirst = !isCalled;
            isCalled = true;
            return isFirst;
        }

        @Override
        public void run() {
            if (claim()) {
                callHandler();
            }
        }

        private void callHandler() {
            if (failure == null) {
                handler.completed(result, attachment);
            } else {
                handler.failed(failure, attachment);
            }
        }
    }

    /** A completion that completes a future. */
    static final class ToFuture<V extends @Nullable Object> extends Completion<V> {
        private final CompletableFuture<V> future;

        /**
         * Creates the completion.
         *
         * @param channel closed if the future is cancelled with {@code mayInterruptIfRunning}
         * @param onCancel forbids further operations of this kind, because the cancelled one may still take effect
         */
        ToFuture(Channel channel, Runnable onCancel) {
            this.future = new CompletableFuture<>() {
                @Override
                public boolean cancel(boolean mayInterruptIfRunning) {
                    if (isDone() || !super.cancel(false)) {
                        return false;
                    }
                    onCancel.run();
                    if (mayInterruptIfRunning) {
                        close(channel);
                    }
                    return true;
                }
            };
        }

        Future<V> future() {
            return future;
        }

        @Override
        void deliverImmediately() {
            deliver();
        }

        @Override
        void deliver() {
            if (failure != null) {
                future.completeExceptionally(failure);
            } else if (!future.complete(result) && result instanceof Channel accepted) {
                close(accepted);
            }
        }

        private static void close(Channel channel) {
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
