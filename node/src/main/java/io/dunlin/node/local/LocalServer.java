package io.dunlin.node.local;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * Listens on a Unix socket, or on a TCP port. Accepts on one platform thread and serves each connection on a virtual one.
 *
 * <p>The number of connections being served is limited, which bounds their memory. Further ones queue in the kernel's backlog. Idle or slow clients
 * cannot keep them there: each {@linkplain #within step} has a timeout, and at the limit a connection that has waited a second for its client gives
 * way to a new one.
 */
public final class LocalServer implements AutoCloseable {
    private static final Duration AFTER_FAILURE = Duration.ofMillis(100);

    /** A client that is slower than this in one step is stalled. A healthy one on a busy host is not. */
    private static final Duration STALLED = Duration.ofSeconds(1);

    /** Linux caps it at net.core.somaxconn. Beyond it, a non-blocking connect(2) to a Unix socket fails with EAGAIN. */
    private static final int BACKLOG = 4096;

    private final String name;
    private final Closeable address;
    private final ServerSocketChannel listener;
    private final Duration patience;
    private final Service service;
    private final Connections connections;
    private final ScheduledThreadPoolExecutor limits;

    /** Speaks with whoever is connected. The connection is closed afterwards. */
    @FunctionalInterface
    public interface Service {
        void serve(LocalServer server, SocketChannel connection) throws IOException;
    }

    /** What a connection waits for. */
    @FunctionalInterface
    public interface Step<T> {
        T run() throws IOException;
    }

    private LocalServer(
            String name,
            Closeable address,
            ServerSocketChannel listener,
            int mostConnections,
            Duration patience,
            Service service) {
        this.name = name;
        this.address = address;
        this.listener = listener;
        this.connections = new Connections(mostConnections);
        this.patience = patience;
        this.service = service;
        this.limits = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name + "-limits").factory());
        limits.setRemoveOnCancelPolicy(true);
    }

    /**
     * Listens at {@code path}; the socket of a node that died there is replaced.
     *
     * @param name of its threads
     * @param random as of {@link SocketFile#bind}
     * @param mostConnections at a time. Further ones wait
     * @param patience with each step of a connection
     * @throws SocketTakenException as {@link SocketFile#bind}
     */
    public static LocalServer start(
            String name,
            Path path,
            SocketFile.Purpose purpose,
            RandomGenerator random,
            int mostConnections,
            Duration patience,
            Service service)
            throws IOException {
        var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            var file = SocketFile.bind(
                    path, purpose, random, temporary -> listener.bind(UnixDomainSocketAddress.of(temporary), BACKLOG));
            var server = new LocalServer(name, file::close, listener, mostConnections, patience, service);
            Thread.ofPlatform().daemon().name(name).start(server::accept);
            return server;
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
    }

    /**
     * Listens on a TCP port.
     *
     * @param name of its threads
     * @param listen port 0: any that is free
     * @param mostConnections at a time. Further ones wait
     * @param patience with each step of a connection
     */
    public static LocalServer start(
            String name, InetSocketAddress listen, int mostConnections, Duration patience, Service service)
            throws IOException {
        var listener = ServerSocketChannel.open();
        try {
            listener.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            listener.bind(listen, BACKLOG);
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
        var server = new LocalServer(name, () -> {}, listener, mostConnections, patience, service);
        Thread.ofPlatform().daemon().name(name).start(server::accept);
        return server;
    }

    /** Where it listens. */
    public SocketAddress address() throws IOException {
        return listener.getLocalAddress();
    }

    private void accept() {
        while (listener.isOpen()) {
            try {
                admit(listener.accept());
            } catch (InterruptedException e) {
                return;
            } catch (IOException | OutOfMemoryError e) {
                if (listener.isOpen()) {
                    LockSupport.parkNanos(AFTER_FAILURE.toNanos()); // out of descriptors or memory, most likely: they
                    // come back, and turning at full speed helps nobody
                }
            }
        }
    }

    private void admit(SocketChannel connection) throws IOException, InterruptedException {
        boolean isServed = false;
        try {
            if (connections.admit(connection)) {
                Thread.ofVirtual().name(name + "-connection").start(() -> serve(connection));
                isServed = true;
            }
        } finally {
            if (!isServed) {
                connections.remove(connection);
                connection.close();
            }
        }
    }

    private void serve(SocketChannel connection) {
        try (connection) {
            service.serve(this, connection);
        } catch (IOException e) {
            // The client went away or took too long. Nobody is left to be told, and the node goes on.
        } finally {
            connections.remove(connection);
        }
    }

    /** Runs a blocking step; a connection that holds it up beyond our patience is closed, which ends the step. */
    public <T> T within(SocketChannel connection, Step<T> step) throws IOException {
        Connections.Wait wait = connections.beginWait(connection);
        ScheduledFuture<?> stall;
        ScheduledFuture<?> limit;
        try {
            stall = limits.schedule(wait::stall, STALLED.toMillis(), TimeUnit.MILLISECONDS);
            limit = limits.schedule(
                    () -> {
                        connection.close();
                        return null;
                    },
                    patience.toMillis(),
                    TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            throw new IOException("the node stops", e);
        }
        try {
            return step.run();
        } finally {
            wait.end();
            stall.cancel(false);
            limit.cancel(false);
        }
    }

    /** Closes a connection if its client has held up the current step for a second. For a service whose other clients wait for that one. */
    public void closeIfStalled(SocketChannel connection) throws IOException {
        if (connections.isStalled(connection)) {
            connection.close();
        }
    }

    /** Stops listening, removes the socket if it is still ours, and lets go of whoever is connected. */
    @Override
    public void close() throws IOException {
        address.close();
        listener.close();
        limits.shutdownNow();
        connections.close();
    }
}
