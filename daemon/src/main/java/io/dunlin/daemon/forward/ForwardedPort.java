package io.dunlin.daemon.forward;

import io.dunlin.common.threads.AcceptLoop;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.KernelSendBuffer;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Accepts connections on a host TCP port or Unix domain socket, and forwards each one to a workload. */
public final class ForwardedPort implements Forwarding {
    private static final int MAX_CONNECTIONS = 1000;

    /** The initial buffer size for each direction, in bytes. */
    private static final int SMALL_BUFFER = 1 << 12;

    /**
     * The size of the large copy buffer, in bytes. A connection switches to it once a read fills the initial buffer,
     * unless memory is low.
     */
    private static final int LARGE_BUFFER = 1 << 14;

    /** The heap usage of one connection, in bytes: two small buffers, plus the objects of two threads. */
    private static final int CONNECTION_MEMORY = 2 * SMALL_BUFFER + 6144;

    private final Supervisor supervisor;
    private final ForwardListener forwardListener;
    private final ServerSocketChannel listener;
    private final Dialer dialer;
    private final BufferBudget budget;
    private final Consumer<String> errors;
    private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);
    private final Set<SocketChannel> clients = ConcurrentHashMap.newKeySet();

    /** Whether the latest accept has failed. Confined to the accepting thread. */
    private boolean isFailing;

    /**
     * Starts accepting connections.
     *
     * @param forwardListener the listening socket, which is closed with this object
     * @param budget the memory budget that each connection is charged to
     * @param errors receives a message for each failed connection; may be called from any thread
     */
    public ForwardedPort(
            Supervisor supervisor,
            ForwardListener forwardListener,
            Dialer dialer,
            BufferBudget budget,
            Consumer<String> errors) {
        this.supervisor = supervisor;
        this.forwardListener = forwardListener;
        this.listener = forwardListener.listener();
        this.dialer = dialer;
        this.budget = budget;
        this.errors = errors;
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
            client.close();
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
            // disable Nagle's algorithm, because the original sender has already decided how to batch its writes
            workload.setTcpNoDelay(true);
            if (client.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
                client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            }
            Thread responses = supervisor.spawn(
                    "forward-responses",
                    () -> relay(client, workload, () -> {
                        copy(workload.getInputStream(), sinkOf(client));
                        client.shutdownOutput();
                    }));
            relay(client, workload, () -> {
                copy(Channels.newInputStream(client), workload.getOutputStream()::write);
                workload.shutdownOutput();
            });
            responses.join();
        }
    }

    private interface Sink {
        void write(byte[] data, int offset, int bytes) throws IOException;
    }

    private Sink sinkOf(SocketChannel client) {
        var sendBuffer = new KernelSendBuffer(budget);
        return (data, offset, bytes) -> {
            // On Java 17, a blocked read of a channel's input stream would also block its output stream.
            for (var buffer = ByteBuffer.wrap(data, offset, bytes); buffer.hasRemaining(); ) {
                client.write(buffer);
            }
            int size = sendBuffer.wrote(bytes);
            if (size > 0) {
                client.setOption(StandardSocketOptions.SO_SNDBUF, size);
            }
        };
    }

    private void copy(InputStream from, Sink to) throws IOException {
        var buffer = new byte[SMALL_BUFFER];
        try {
            for (int bytes = from.read(buffer); bytes >= 0; bytes = from.read(buffer)) {
                to.write(buffer, 0, bytes);
                boolean isOutgrown = bytes == SMALL_BUFFER && buffer.length == SMALL_BUFFER;
                if (isOutgrown && !budget.isUnderPressure() && budget.tryReserve(LARGE_BUFFER - SMALL_BUFFER)) {
                    buffer = new byte[LARGE_BUFFER];
                }
            }
        } finally {
            budget.release(buffer.length - SMALL_BUFFER);
        }
    }

    private interface CopyTask {
        void run() throws IOException;
    }

    /** Relays data in one direction until end of stream. On an I/O error, both connections are reset. */
    private static void relay(SocketChannel client, Socket workload, CopyTask copying) {
        try {
            copying.run();
        } catch (IOException e) {
            reset(client);
            try (workload) {
                // send a TCP RST, so that the peer does not mistake a truncated stream for a complete one
                workload.setSoLinger(true, 0);
            } catch (IOException closed) {
                // the thread that copies the opposite direction has already closed the socket
            }
        }
    }

    private static void reset(SocketChannel client) {
        try (client) {
            if (client.supportedOptions().contains(StandardSocketOptions.SO_LINGER)) {
                client.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        } catch (IOException e) {
            // the channel is already closed
        }
    }

    /** Stops accepting connections and resets the open ones. */
    @Override
    public void close() throws IOException {
        forwardListener.close();
        clients.forEach(ForwardedPort::reset);
    }
}
