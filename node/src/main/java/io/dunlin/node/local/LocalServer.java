package io.dunlin.node.local;

import io.dunlin.common.threads.AcceptLoop;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A server on a Unix socket. It accepts connections on one platform thread, and handles each connection on a thread of
 * its own.
 *
 * <p>The number of concurrent connections is limited to bound memory use; additional connections wait in the kernel's
 * listen backlog. Idle or slow clients cannot starve other clients: each {@linkplain #withTimeout blocking operation} has a
 * timeout, and when the limit is reached, a connection that has been blocked on its client for a second is evicted.
 */
public final class LocalServer implements AutoCloseable {

    /**
     * How long the server may be blocked on I/O with a client before the connection is considered stalled. A healthy
     * client responds faster than this, even on a busy host.
     */
    private static final Duration STALL_THRESHOLD = Duration.ofSeconds(1);

    /**
     * The listen backlog, which Linux caps at net.core.somaxconn. When it is full, a non-blocking connect(2) to a Unix
     * socket fails with EAGAIN.
     */
    private static final int BACKLOG = 4096;

    private final Supervisor supervisor;
    private final String name;
    private final Closeable address;
    private final UnixAcceptor listener;
    private final Duration stepTimeout;
    private final Service service;
    private final Connections connections;
    private final ScheduledThreadPoolExecutor timers;
    private volatile boolean answersWithoutThread;
    private volatile @Nullable Thread acceptingThread;

    /** Handles one connection, which is closed afterwards. */
    @FunctionalInterface
    public interface Service {
        void serve(LocalServer server, SocketChannel connection) throws IOException;
    }

    /** A blocking operation on a connection. */
    @FunctionalInterface
    public interface Step<T> {
        T run() throws IOException;
    }

    private LocalServer(
            Supervisor supervisor,
            String name,
            Closeable address,
            UnixAcceptor listener,
            int maxConnections,
            Duration stepTimeout,
            Service service) {
        this.supervisor = supervisor;
        this.name = name;
        this.address = address;
        this.listener = listener;
        this.connections = new Connections(maxConnections);
        this.stepTimeout = stepTimeout;
        this.service = service;
        this.timers = supervisor.timer(name + "-limits");
    }

    /**
     * Listens on a Unix socket at {@code path}, replacing any stale socket left by a crashed node.
     *
     * @param name the name of the server's threads
     * @param random the random source for {@link SocketFile#bind}
     * @param maxConnections the maximum number of concurrent connections; additional connections wait
     * @param stepTimeout the timeout for each blocking operation on a connection
     * @throws SocketTakenException as for {@link SocketFile#bind}
     */
    public static LocalServer start(
            Supervisor supervisor,
            String name,
            Path path,
            SocketFile.Purpose purpose,
            RandomGenerator random,
            int maxConnections,
            Duration stepTimeout,
            Service service)
            throws IOException {
        ServerSocketChannel listener;
        try {
            listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        } catch (UnsupportedOperationException e) {
            throw new IOException(
                    "the " + purpose.name() + " needs Unix domain sockets, which this system lacks:"
                            + " use Linux, macOS, or Windows 10 or Server 2019 and later",
                    e);
        }
        try {
            var file = SocketFile.bind(
                    path, purpose, random, temporary -> listener.bind(UnixDomainSocketAddress.of(temporary), BACKLOG));
            var acceptor = new UnixAcceptor(listener);
            var server = new LocalServer(supervisor, name, file::close, acceptor, maxConnections, stepTimeout, service);
            var accepting = new AcceptLoop<>(acceptor::isOpen, acceptor::poll, server::admit);
            supervisor.loop(name, Loop.OnFailure.RESTART, accepting).start();
            return server;
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
    }

    private void admit(SocketChannel connection) throws IOException, InterruptedException {
        boolean isServed = false;
        try {
            if (connections.admit(connection)) {
                supervisor.spawn(name + "-connection", () -> serve(connection));
                isServed = true;
            }
        } catch (RejectedExecutionException e) {
            if (answersWithoutThread) {
                acceptingThread = Thread.currentThread();
                serve(connection);
            }
            throw e;
        } finally {
            if (!isServed) {
                connections.remove(connection);
                connection.close();
            }
        }
    }

    /**
     * Makes the accepting thread serve a connection itself if no other can start, so that a status can report just that.
     * The service must then answer only {@linkplain #isShortOfThreads brief requests}.
     */
    public LocalServer answerWithoutThread() {
        answersWithoutThread = true;
        return this;
    }

    /** Returns whether the current request keeps all other clients waiting. */
    public boolean isShortOfThreads() {
        return Thread.currentThread().equals(acceptingThread);
    }

    private void serve(SocketChannel connection) {
        try (connection) {
            service.serve(this, connection);
        } catch (IOException e) {
            // The client disconnected or timed out, so there is no one to report this to.
        } finally {
            connections.remove(connection);
        }
    }

    /**
     * Runs a blocking operation on a connection. If the operation times out, the connection is closed, which aborts the
     * operation.
     */
    public <T> T withTimeout(SocketChannel connection, Step<T> step) throws IOException {
        Connections.Wait wait = connections.beginWait(connection);
        ScheduledFuture<?> stall;
        ScheduledFuture<?> limit;
        try {
            stall = timers.schedule(wait::stall, STALL_THRESHOLD.toMillis(), TimeUnit.MILLISECONDS);
            limit = timers.schedule(
                    () -> {
                        connection.close();
                        return null;
                    },
                    stepTimeout.toMillis(),
                    TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            throw new IOException("the node is shutting down", e);
        }
        try {
            return step.run();
        } finally {
            wait.end();
            stall.cancel(false);
            limit.cancel(false);
        }
    }

    /**
     * Closes a connection if its current read or write has been blocked for at least a second. Use this when a slow
     * client is delaying other clients.
     */
    public void closeIfStalled(SocketChannel connection) throws IOException {
        if (connections.isStalled(connection)) {
            connection.close();
        }
    }

    /** Stops listening, removes the socket file unless another process has replaced it, and closes all connections. */
    @Override
    public void close() throws IOException {
        address.close();
        listener.close();
        timers.shutdownNow();
        connections.close();
    }
}
