package io.dunlin.agent.sockets;

import java.io.Closeable;
import java.io.IOException;
import java.net.SocketOptions;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Accepts from a blocking listener of the overlay on behalf of a {@link DualAcceptor}. Thread-safe.
 *
 * <p>Its thread starts an accept only on request, and holds at most one connection that no caller has taken, so the
 * backlog still limits the pending connections.
 */
final class OverlayAcceptor implements Closeable {
    private final SocketRouter router;
    private final SocketDelegate listener;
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

    OverlayAcceptor(SocketRouter router, SocketDelegate listener, Runnable onResult) {
        this.router = router;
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
            if (!isStarted && !router.isOverlayClosed()) {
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
        // A virtual thread would stall while the program's own occupy all carriers.
        Thread thread = Thread.ofPlatform()
                .daemon()
                .name("dunlin-accept-" + listener.localPort())
                .inheritInheritableThreadLocals(false)
                .unstarted(this::run);
        thread.setContextClassLoader(null);
        thread.start();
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

    private void run() {
        while (awaitRequest()) {
            try {
                finish(router.accept(listener), null);
            } catch (IOException | RuntimeException | Error e) {
                if (router.isOverlayClosed()) {
                    // The node has stopped, which must not keep the program from serving the host.
                    finish(null, null);
                    return;
                }
                finish(null, e);
            }
            onResult.run();
        }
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
