package io.dunlin.nio.async;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.AsynchronousServerSocketChannel;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.CompletionHandler;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections on the host for a listener that is also on the overlay. An accept of the JDK cannot be withdrawn
 * when the overlay is first to deliver a connection, so it stays outstanding, and its outcome is kept for the next
 * {@link #poll}. Thread-safe.
 */
final class HostAcceptor implements CompletionHandler<AsynchronousSocketChannel, Runnable> {
    private final AsynchronousServerSocketChannel host;
    private final Runnable onOutcome;

    // Guarded by this object's monitor.
    private boolean isAccepting;
    private boolean isClosed;
    private @Nullable AsynchronousSocketChannel accepted;
    private @Nullable Throwable failure;

    /** Creates an acceptor that calls {@code onOutcome} when {@link #poll} should be called again. */
    HostAcceptor(AsynchronousServerSocketChannel host, Runnable onOutcome) {
        this.host = host;
        this.onOutcome = onOutcome;
    }

    /** Returns an accepted connection, or returns null and makes sure that an accept is outstanding. */
    @Nullable
    AsynchronousSocketChannel poll() throws IOException {
        synchronized (this) {
            AsynchronousSocketChannel connection = accepted;
            Throwable cause = failure;
            accepted = null;
            failure = null;
            if (cause != null) {
                throw cause instanceof IOException same ? same : new IOException(cause);
            }
            if (connection != null || isAccepting) {
                return connection;
            }
            isAccepting = true;
        }
        try {
            host.accept(onOutcome, this);
        } catch (RuntimeException | Error e) {
            // No accept is outstanding, so the next poll must start one.
            synchronized (this) {
                isAccepting = false;
            }
            throw e;
        }
        return null;
    }

    @Override
    public void completed(AsynchronousSocketChannel connection, Runnable next) {
        boolean isKept;
        synchronized (this) {
            isAccepting = false;
            isKept = !isClosed;
            accepted = isKept ? connection : null;
        }
        if (isKept) {
            next.run();
            return;
        }
        try {
            connection.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void failed(Throwable cause, Runnable next) {
        synchronized (this) {
            isAccepting = false;
            failure = cause;
        }
        next.run();
    }

    /** Closes the connection that nobody has taken, if there is one. */
    void close() throws IOException {
        AsynchronousSocketChannel connection;
        synchronized (this) {
            isClosed = true;
            connection = accepted;
            accepted = null;
        }
        if (connection != null) {
            connection.close();
        }
    }
}
