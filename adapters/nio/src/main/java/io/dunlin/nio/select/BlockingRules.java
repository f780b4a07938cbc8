package io.dunlin.nio.select;

import java.io.IOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;

/**
 * Blocks the operations of a channel, and ends them when the thread is interrupted or the channel is closed. An
 * interrupted thread closes the channel itself. Thread-safe.
 *
 * <p>Channels must not use their own {@code begin} and {@code end} methods instead. Those let the interrupting
 * thread close the channel, and closing waits for a selector that the blocked thread may hold.
 */
public final class BlockingRules {
    private final SelectableChannel channel;
    private final Readiness readiness;
    private volatile boolean isInterruptible = true;

    public BlockingRules(SelectableChannel channel, Readiness readiness) {
        this.channel = channel;
        this.readiness = readiness;
    }

    /** Applies the rule of a plain socket: an interrupt closes it only if a virtual thread is waiting. */
    public void ignorePlatformInterrupts() {
        isInterruptible = false;
    }

    /** Throws if an operation cannot start. */
    public void begin() throws IOException {
        if (!channel.isOpen()) {
            throw new ClosedChannelException();
        }
        if (isInterruptible && channel.isBlocking()) {
            closeIfInterrupted();
        }
    }

    /** Waits until an operation should be retried. */
    public void await(int op, long nanos) throws IOException {
        boolean ignoresInterrupts = !isInterruptible && !Thread.currentThread().isVirtual();
        boolean wasInterrupted = ignoresInterrupts && Thread.interrupted();
        try {
            readiness.await(op, nanos);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        if (!ignoresInterrupts) {
            closeIfInterrupted();
        }
        requireStillOpen();
    }

    /** Ends a blocking operation. Throws if the thread was interrupted, or if closing the channel cut it short. */
    public void end(boolean isCompleted) throws IOException {
        closeIfInterrupted();
        if (!isCompleted) {
            requireStillOpen();
        }
    }

    private void closeIfInterrupted() throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            channel.close();
            throw new ClosedByInterruptException();
        }
    }

    /** Throws if the channel has been closed during an operation. */
    public void requireStillOpen() throws AsynchronousCloseException {
        if (!channel.isOpen()) {
            throw new AsynchronousCloseException();
        }
    }
}
