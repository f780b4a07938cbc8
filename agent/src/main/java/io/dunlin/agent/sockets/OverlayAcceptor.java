package io.dunlin.agent.sockets;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.io.Closeable;
import java.io.IOException;
import java.net.SocketOptions;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts from a blocking listener of the overlay on behalf of a {@link DualAcceptor}. Thread-safe.
 *
 * <p>Its thread starts an accept only on request, and holds at most one connection that no caller has taken, so the
 * backlog still limits the pending connections.
 */
final class OverlayAcceptor implements Closeable {
    /** A blocking listener of the overlay. Closing it ends its accept. */
    interface Listener extends Closeable {
        int port();

        SocketDelegate accept() throws IOException;

        /** Returns whether the node has stopped. */
        boolean isOverlayClosed();
    }

    private final Listener listener;
    private final Supplier<Supervisor> supervisor;
    private final Runnable onResult;
    private final ReentrantLock lock = new ReentrantLock();

    /** Signaled on a request, at the end of an accept, and on close. */
    private final Condition changed = lock.newCondition();

    // Guarded by the lock.
    private boolean isStarted;
    private boolean isRequested;
    private boolean isAccepting;
    private boolean isClosed;
    private @Nullable SocketDelegate connection;
    private @Nullable Throwable failure;

    OverlayAcceptor(Listener listener, Supplier<Supervisor> supervisor, Runnable onResult) {
        this.supervisor = supervisor;
        this.listener = listener;
        this.onResult = onResult;
    }

    /** Returns true if there is a result to {@link #take}. Otherwise, lets the thread accept one connection. */
    boolean request() {
        lock.lock();
        try {
            if (connection != null || failure != null) {
                return true;
            }
            if (!isStarted && !listener.isOverlayClosed()) {
                start();
                isStarted = true;
            }
            if (!isAccepting) {
                isRequested = true;
                changed.signalAll();
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    private void start() {
        Loop loop = supervisor.get().loop("dunlin-accept-" + listener.port(), Loop.OnFailure.RESTART, this::step);
        loop.thread().setContextClassLoader(null);
        loop.start();
    }

    /** Returns the connection, or throws the failure, that {@link #request} has reported. */
    SocketDelegate take() throws IOException {
        lock.lock();
        try {
            if (connection == null) {
                throw SocketDelegate.checked(Objects.requireNonNull(failure));
            }
            return connection;
        } finally {
            connection = null;
            failure = null;
            lock.unlock();
        }
    }

    /** Any call here can fail on a full heap, so the step first announces the result of the previous one. */
    private boolean step() {
        onResult.run();
        if (!awaitRequest()) {
            return false;
        }
        SocketDelegate accepted = null;
        Throwable thrown = null;
        try {
            accepted = listener.accept();
        } catch (IOException | RuntimeException | Error e) {
            if (listener.isOverlayClosed()) {
                return false; // The node has stopped, which must not keep the program from serving the host.
            }
            thrown = e;
        } finally {
            finish(accepted, thrown);
        }
        return true;
    }

    private boolean awaitRequest() {
        lock.lock();
        try {
            while (!isRequested && !isClosed) {
                changed.awaitUninterruptibly();
            }
            isRequested = false;
            isAccepting = !isClosed;
            return isAccepting;
        } finally {
            lock.unlock();
        }
    }

    private void finish(@Nullable SocketDelegate accepted, @Nullable Throwable thrown) {
        lock.lock();
        try {
            isAccepting = false;
            connection = accepted;
            failure = thrown;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Closes the listener, and resets the connection that no caller has taken. */
    @Override
    public void close() throws IOException {
        listener.close();
        SocketDelegate untaken;
        lock.lock();
        try {
            isClosed = true;
            changed.signalAll();
            while (isAccepting) {
                changed.awaitUninterruptibly();
            }
            untaken = connection;
            connection = null;
        } finally {
            lock.unlock();
        }
        if (untaken != null) {
            try (untaken) {
                untaken.impl().setOption(SocketOptions.SO_LINGER, 0);
            }
        }
    }
}
