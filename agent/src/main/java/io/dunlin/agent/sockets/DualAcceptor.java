package io.dunlin.agent.sockets;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.SocketOptions;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections from a listener of the host and a listener of the overlay. Thread-safe.
 *
 * <ol>
 *   <li>Callers take turns, as they do in the JDK.
 *   <li>The current caller waits in a selector for the host's listener, and accepts from that listener itself. A
 *       hand-off from another thread would cost a large part of the rate of short connections.
 *   <li>An {@link OverlayAcceptor} waits for the other listener, and wakes the selector.
 *   <li>While both sides have connections, they alternate.
 * </ol>
 */
final class DualAcceptor implements Closeable {
    /** The JDK's listener has no non-blocking accept. This bounds the wait if a reported connection has gone. */
    private static final int HOST_TIMEOUT_MILLIS = 1;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final SocketRouter router;
    private final SocketDelegate host;
    private final Selector selector;
    private final OverlayAcceptor overlay;
    private final ReentrantLock turn = new ReentrantLock();

    /** Guarded by {@link #turn}. */
    private boolean prefersOverlay;

    DualAcceptor(SocketRouter router, SocketDelegate host, SocketDelegate overlay) throws IOException {
        host.impl().setOption(SocketOptions.SO_TIMEOUT, HOST_TIMEOUT_MILLIS);
        this.router = router;
        this.host = host;
        this.selector = router.newSelector(host);
        this.overlay = new OverlayAcceptor(
                new OverlayListener(router, overlay), router.routing()::supervisor, selector::wakeup);
    }

    private record OverlayListener(SocketRouter router, SocketDelegate socket) implements OverlayAcceptor.Listener {
        @Override
        public int port() {
            return socket.localPort();
        }

        @Override
        public SocketDelegate accept() throws IOException {
            return router.accept(socket);
        }

        @Override
        public boolean isOverlayClosed() {
            return router.isOverlayClosed();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /**
     * Returns the next connection of either side. As in the JDK, only a virtual thread can be interrupted.
     *
     * @param timeoutMillis the value of SO_TIMEOUT, where 0 means no timeout
     * @throws InterruptedIOException if a virtual thread is interrupted. The {@code ServerSocket} then closes itself
     */
    SocketDelegate accept(int timeoutMillis) throws IOException {
        long timeout = timeoutMillis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        long start = System.nanoTime();
        boolean isInterrupted = false;
        boolean hasTurn = turn.tryLock();
        try {
            while (true) {
                // A selector does not block while the interrupt status is set.
                isInterrupted |= Thread.interrupted();
                boolean isCanceled = isInterrupted && Thread.currentThread().isVirtual();
                long remaining = isCanceled ? 0 : timeout - (System.nanoTime() - start);
                if (hasTurn) {
                    SocketDelegate connection = poll(remaining, timeoutMillis != 0);
                    if (connection != null) {
                        return connection;
                    }
                } else if (remaining > 0) {
                    try {
                        hasTurn = turn.tryLock(remaining, TimeUnit.NANOSECONDS);
                    } catch (InterruptedException e) {
                        isInterrupted = true;
                    }
                }
                if (remaining <= 0) {
                    throw isCanceled ? new InterruptedIOException() : new SocketTimeoutException("Accept timed out");
                }
            }
        } catch (ClosedSelectorException e) {
            throw new SocketException("Socket closed");
        } finally {
            if (hasTurn) {
                turn.unlock();
            }
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Waits at most the given time for a connection. May return null earlier. */
    private @Nullable SocketDelegate poll(long nanos, boolean isTimed) throws IOException {
        if (!selector.isOpen()) {
            throw new ClosedSelectorException();
        }
        boolean isOverlayReady = overlay.request();
        if (!(isOverlayReady && prefersOverlay) && awaitHost(isOverlayReady ? 0 : nanos, isTimed)) {
            prefersOverlay = true;
            try {
                SocketDelegate connection = router.accept(host);
                return router.admit(connection) ? connection : null;
            } catch (SocketTimeoutException nothingPending) {
                return null;
            }
        }
        if (!isOverlayReady) {
            return null;
        }
        prefersOverlay = false;
        return overlay.take();
    }

    private boolean awaitHost(long nanos, boolean isTimed) throws IOException {
        if (nanos <= 0) {
            return selector.selectNow(_ -> {}) > 0;
        }
        return selector.select(_ -> {}, isTimed ? Math.ceilDiv(nanos, NANOS_PER_MILLI) : 0) > 0;
    }

    /**
     * Closes both listeners, and resets the connections that no caller has taken. The host releases the port only when
     * no thread is using the listener, so this method waits until the current caller has left.
     */
    @Override
    public void close() throws IOException {
        try (host;
                overlay) {
            selector.close();
            turn.lock();
            try {
                host.close();
            } finally {
                turn.unlock();
            }
        }
    }
}
