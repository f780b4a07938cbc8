package io.dunlin.agent.sockets;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.SocketOptions;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections from a listener of the host and a listener of the overlay. Thread-safe.
 *
 * <p>A thread cannot wait in both listeners, and the JDK's listener cannot be polled. Each side therefore has a thread
 * that accepts on behalf of the callers. It starts an accept only while a caller is waiting, and holds at most one
 * connection that no caller has taken, so each side's backlog still limits the pending connections.
 */
final class DualAcceptor implements Closeable {
    private final SocketRouter router;
    private final ReentrantLock lock = new ReentrantLock();

    /** Signaled when a side has finished an accept, and on close. */
    private final Condition changed = lock.newCondition();

    private final List<Side> sides;

    // Guarded by the lock.

    /** The sides that have a result, oldest first, so that a busy side cannot starve the other. */
    private final Queue<Side> ready = new ArrayDeque<>();

    private boolean isClosed;

    DualAcceptor(SocketRouter router, SocketDelegate host, SocketDelegate overlay) {
        this.router = router;
        this.sides = List.of(new Side(host), new Side(overlay));
    }

    /**
     * Returns the next connection of either side. As in the JDK, only a virtual thread can be interrupted.
     *
     * @param timeoutMillis the value of SO_TIMEOUT, where 0 means no timeout
     * @throws InterruptedIOException if a virtual thread is interrupted. The {@code ServerSocket} then closes itself
     */
    SocketDelegate accept(int timeoutMillis) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        boolean isInterrupted = false;
        lock.lock();
        try {
            while (true) {
                if (isClosed) {
                    throw new SocketException("Socket closed");
                }
                if (!ready.isEmpty()) {
                    return ready.remove().take();
                }
                if (isInterrupted && Thread.currentThread().isVirtual()) {
                    throw new InterruptedIOException();
                }
                long remaining = deadline - System.nanoTime();
                if (timeoutMillis != 0 && remaining <= 0) {
                    throw new SocketTimeoutException("Accept timed out");
                }
                sides.forEach(Side::request);
                try {
                    if (timeoutMillis == 0) {
                        changed.await();
                    } else {
                        var _ = changed.awaitNanos(remaining);
                    }
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        } finally {
            lock.unlock();
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Closes both listeners, and resets the connections that no caller has taken. The host releases the port only when
     * no thread is blocked on it, so this method waits for the thread of that side.
     */
    @Override
    public void close() throws IOException {
        lock.lock();
        try {
            isClosed = true;
            changed.signalAll();
            sides.forEach(side -> side.requested.signal());
        } finally {
            lock.unlock();
        }
        try (Closeable _ = sides.getFirst()::close;
                Closeable _ = sides.getLast()::close) {
            // Each side is closed even if the other fails.
        }
    }

    /** One listener and its thread. The mutable fields are guarded by the lock. */
    private final class Side {
        private final SocketDelegate listener;
        private final Condition requested = lock.newCondition();
        private boolean isStarted;
        private boolean isRequested;
        private boolean isAccepting;
        private @Nullable SocketDelegate connection;
        private @Nullable Throwable failure;

        Side(SocketDelegate listener) {
            this.listener = listener;
        }

        /** Lets the thread accept one connection. The caller holds the lock, and has found no result. */
        void request() {
            if (!isStarted) {
                start();
                isStarted = true;
            }
            if (!isAccepting) {
                isRequested = true;
                requested.signal();
            }
        }

        private void start() {
            // A virtual thread would stall while the program's own occupy all carriers.
            Thread thread = Thread.ofPlatform()
                    .daemon()
                    .name("dunlin-accept-" + (listener.isOverlay() ? "overlay-" : "host-") + listener.localPort())
                    .inheritInheritableThreadLocals(false)
                    .unstarted(this::run);
            thread.setContextClassLoader(null);
            thread.start();
        }

        SocketDelegate take() throws IOException {
            SocketDelegate accepted = connection;
            Throwable thrown = failure;
            connection = null;
            failure = null;
            if (accepted == null) {
                throw SocketDelegate.checked(Objects.requireNonNull(thrown));
            }
            return accepted;
        }

        private void run() {
            while (awaitRequest()) {
                try {
                    finish(router.accept(listener), null);
                } catch (IOException | RuntimeException | Error e) {
                    if (listener.isOverlay() && router.isOverlayClosed()) {
                        // The node has stopped, which must not keep the program from serving the host.
                        finish(null, null);
                        return;
                    }
                    finish(null, e);
                }
            }
        }

        private boolean awaitRequest() {
            lock.lock();
            try {
                while (!isRequested && !isClosed) {
                    requested.awaitUninterruptibly();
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
                if (accepted != null || thrown != null) {
                    ready.add(this);
                }
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }

        void close() throws IOException {
            listener.close();
            SocketDelegate untaken;
            lock.lock();
            try {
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
}
