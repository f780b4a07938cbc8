package io.dunlin.daemon.forward;

import io.dunlin.common.threads.AcceptLoop;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.sockets.internal.PendingStreams;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.io.IOException;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Accepts connections on a host TCP port or Unix domain socket, and forwards each one to a workload. */
public final class ForwardedPort implements Forwarding {
    private static final int MAX_CONNECTIONS = 1000;

    /** The heap usage of one connection, in bytes: two small buffers, plus the objects of two threads. */
    private static final int CONNECTION_MEMORY = 2 * ForwardedConnection.SMALL_BUFFER + 6144;

    private final Supervisor supervisor;
    private final ForwardListener forwardListener;
    private final ServerSocketChannel listener;
    private final Dialer dialer;
    private final SocketStack stack;
    private final BufferBudget budget;
    private final Consumer<String> errors;
    private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);
    private final Set<SocketChannel> clients = ConcurrentHashMap.newKeySet();
    private final Set<ForwardedConnection> connections = ConcurrentHashMap.newKeySet();

    /** Whether the latest accept has failed. Confined to the accepting thread. */
    private boolean isFailing;

    /**
     * Starts accepting connections.
     *
     * @param forwardListener the listening socket, which is closed with this object
     * @param stack the stack of the dialer's sockets, to whose memory budget each connection is charged
     * @param errors receives a message for each failed connection; may be called from any thread
     */
    public ForwardedPort(
            Supervisor supervisor,
            ForwardListener forwardListener,
            Dialer dialer,
            SocketStack stack,
            Consumer<String> errors) {
        this.supervisor = supervisor;
        this.forwardListener = forwardListener;
        this.listener = forwardListener.listener();
        this.dialer = dialer;
        this.stack = stack;
        this.budget = stack.budget();
        this.errors = errors;
        stack.relayedBy(this::pendingStreams);
        supervisor
                .loop(
                        "forward-accept",
                        Loop.OnFailure.RESTART,
                        new AcceptLoop<>(listener::isOpen, this::accept, this::admit))
                .start();
    }

    @Override
    public String listenAddress() throws IOException {
        return forwardListener.listenAddress();
    }

    /** Accepts a client, and tells the user of the port about the first of a series of failures. */
    private SocketChannel accept() throws IOException {
        try {
            SocketChannel client = forwardListener.accept();
            isFailing = false;
            return client;
        } catch (IOException e) {
            if (listener.isOpen() && !isFailing) {
                errors.accept("cannot accept connections: " + OneLine.of(e));
            }
            isFailing = true;
            throw e;
        }
    }

    private void admit(SocketChannel client) throws IOException {
        if (!permits.tryAcquire()) {
            reset(client);
            errors.accept("more than " + MAX_CONNECTIONS + " concurrent connections: rejected a new connection");
        } else if (!budget.tryReserve(CONNECTION_MEMORY)) {
            permits.release();
            reset(client);
            errors.accept("the node's TCP memory is exhausted: rejected a new connection");
        } else {
            boolean isServed = false;
            try {
                supervisor.spawn("forward-requests", () -> serve(client));
                isServed = true;
            } catch (RejectedExecutionException e) {
                errors.accept("cannot start a thread: rejected a new connection (" + e.getMessage() + ")");
            } finally {
                if (!isServed) {
                    budget.release(CONNECTION_MEMORY);
                    permits.release();
                    reset(client);
                }
            }
        }
    }

    private void serve(SocketChannel client) {
        try (client) {
            clients.add(client);
            client.setOption(StandardSocketOptions.SO_LINGER, 0); // A stream is cut until its end has been passed on.
            if (listener.isOpen()) {
                proxy(client);
            }
        } catch (IOException e) {
            errors.accept(OneLine.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            clients.remove(client);
            budget.release(CONNECTION_MEMORY);
            permits.release();
        }
    }

    private void proxy(SocketChannel client) throws IOException, InterruptedException {
        try (Socket workload = dialer.dial(client)) {
            var connection = new ForwardedConnection(client, forwardListener.isFramed(), workload, stack);
            try {
                connections.add(connection);
                connection.run(supervisor);
            } finally {
                connections.remove(connection);
            }
        }
    }

    private PendingStreams pendingStreams() {
        var pending = new ArrayList<>(connections);
        Set<TcpConnection> closed = Set.copyOf(stack.closedByPeers(
                pending.stream().flatMap(each -> each.connection().stream()).toList()));
        return () -> {
            pending.removeIf(connection -> !connection.isDelivering(closed));
            return pending.size();
        };
    }

    private static void reset(SocketChannel client) {
        try (client) {
            client.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            // the channel is already closed
        }
    }

    /** Stops accepting connections, waits a while for complete streams to be delivered, and resets the other connections. */
    @Override
    public void close() throws IOException {
        try {
            forwardListener.close();
            int lost =
                    PendingStreams.await(List.of(pendingStreams()), PendingStreams.TIMEOUT.toNanos(), System::nanoTime);
            if (lost > 0) {
                errors.accept("gave up " + lost + " stream(s) that their readers had not taken in time");
            }
        } finally {
            connections.forEach(ForwardedConnection::abort);
            clients.forEach(ForwardedConnection::close);
        }
    }
}
