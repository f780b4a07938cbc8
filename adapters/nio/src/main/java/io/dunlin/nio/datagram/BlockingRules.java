package io.dunlin.nio.datagram;

import io.dunlin.nio.select.Readiness;
import java.io.IOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;

/**
 * Blocks the operations of a datagram channel, and ends them when the thread is interrupted or the channel is closed.
 * The channel's own {@code begin} and {@code end} methods cannot do this, because the JDK selector in which a thread
 * waits replaces their interrupt hook with its own. Thread-safe.
 */
final class BlockingRules {
    private final SelectableChannel channel;
    private final Readiness readiness;
    private volatile boolean isInterruptible = true;

    BlockingRules(SelectableChannel channel, Readiness readiness) {
        this.channel = channel;
        this.readiness = readiness;
    }

    /** Applies the rule of a plain socket: an interrupt closes it only if a virtual thread is waiting. */
    void ignorePlatformInterrupts() {
        isInterruptible = false;
    }

    /** Throws if an operation cannot start. */
    void begin() throws IOException {
        if (!channel.isOpen()) {
            throw new ClosedChannelException();
        }
        if (isInterruptible && channel.isBlocking()) {
            closeIfInterrupted();
        }
    }

    /** Waits until an operation should be retried. */
    void await(int op, long nanos) throws IOException {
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

    private void closeIfInterrupted() throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            channel.close();
            throw new ClosedByInterruptException();
        }
    }

    /** Throws if the channel has been closed during an operation. */
    void requireStillOpen() throws AsynchronousCloseException {
        if (!channel.isOpen()) {
            throw new AsynchronousCloseException();
        }
    }
}
