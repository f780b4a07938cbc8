package io.dunlin.nio.async;

import java.io.IOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.Channel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.InterruptedByTimeoutException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds a channel's outstanding operation of one kind, such as its read. Thread-safe.
 *
 * <ol>
 *   <li>{@link #start} attempts the operation. If it would block, it stays in the slot.
 *   <li>{@link #retry} attempts it again whenever the channel may have become ready.
 *   <li>Its success, failure or timeout empties the slot, and the outcome is then delivered outside the lock.
 * </ol>
 *
 * Attempts run under the slot's lock, so a buffer is never accessed after its operation has completed.
 */
final class OperationSlot {
    /** A non-blocking attempt at an operation. */
    interface Attempt<V extends @Nullable Object> {
        /** Sets the result and returns true, or arranges for a {@link #retry} and returns false. */
        boolean run(Completion<V> completion) throws IOException;
    }

    private final Channel channel;
    private final Poller poller;
    private final String activity;
    private final Supplier<RuntimeException> alreadyPending;

    // Guarded by this object's monitor.
    private @Nullable Operation<?> pending;
    private @Nullable Future<?> timer;
    private boolean isDisabled;

    // An executor that runs tasks in its caller can make an attempt call retry, which then only requests a repetition.
    private boolean isAttempting;
    private boolean isRepetitionRequested;

    private record Operation<V extends @Nullable Object>(Attempt<V> attempt, Completion<V> completion) {
        boolean run() throws IOException {
            return attempt.run(completion);
        }
    }

    /**
     * Creates an empty slot.
     *
     * @param activity the kind of operation, for messages, such as "Reading"
     * @param alreadyPending creates the exception for a second operation
     */
    OperationSlot(Channel channel, Poller poller, String activity, Supplier<RuntimeException> alreadyPending) {
        this.channel = channel;
        this.poller = poller;
        this.activity = activity;
        this.alreadyPending = alreadyPending;
    }

    /** Starts an operation, which has no timeout unless {@code timeoutNanos} is positive. */
    <V extends @Nullable Object> void start(Attempt<V> attempt, long timeoutNanos, Completion<V> completion) {
        var operation = new Operation<>(attempt, completion);
        synchronized (this) {
            if (isDisabled) {
                throw new IllegalStateException(activity + " not allowed due to timeout or cancellation");
            }
            if (pending != null) {
                throw alreadyPending.get();
            }
            if (!attempt(operation) && (timeoutNanos <= 0 || startTimer(operation, timeoutNanos))) {
                pending = operation;
                return;
            }
        }
        completion.deliverImmediately();
    }

    private boolean startTimer(Operation<?> operation, long nanos) {
        try {
            timer = poller.schedule(() -> timeOut(operation), nanos);
            return true;
        } catch (RejectedExecutionException groupIsTerminating) {
            operation.completion().failure = new AsynchronousCloseException();
            return false;
        }
    }

    /** Returns whether the operation has an outcome. */
    private boolean attempt(Operation<?> operation) {
        isAttempting = true;
        try {
            do {
                isRepetitionRequested = false;
                if (operation.run()) {
                    return true;
                }
            } while (isRepetitionRequested);
            return false;
        } catch (ClosedChannelException e) {
            operation.completion().failure = channel.isOpen() ? e : new AsynchronousCloseException();
        } catch (IOException | RuntimeException | Error e) {
            // No retry has been arranged, so the operation would never complete unless it fails now.
            operation.completion().failure = e;
        } finally {
            isAttempting = false;
        }
        return true;
    }

    /** Attempts the outstanding operation again, if there is one. After the channel is closed, this fails it. */
    void retry() {
        Operation<?> operation;
        synchronized (this) {
            operation = pending;
            isRepetitionRequested = isAttempting;
            if (operation == null || isAttempting) {
                return;
            }
            if (!channel.isOpen()) {
                operation.completion().failure = new AsynchronousCloseException();
            } else if (!attempt(operation)) {
                return;
            }
            clear();
        }
        operation.completion().deliver();
    }

    @SuppressWarnings("ReferenceEquality")
    private void timeOut(Operation<?> operation) {
        synchronized (this) {
            if (pending != operation) {
                return;
            }
            isDisabled = true;
            clear();
        }
        operation.completion().failure = new InterruptedByTimeoutException();
        operation.completion().deliver();
    }

    private void clear() {
        pending = null;
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    /** Forbids further operations. */
    synchronized void disable() {
        isDisabled = true;
    }
}
