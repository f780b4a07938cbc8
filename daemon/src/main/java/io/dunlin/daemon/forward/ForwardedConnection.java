package io.dunlin.daemon.forward;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.KernelSendBuffer;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.sockets.internal.SocketRelay;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.linux.internal.ForeignSockets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Copies the bytes between a client of a {@link ForwardedPort} and its workload, on one thread for each direction. The client's
 * socket has an SO_LINGER of zero until it has got a complete response, so every earlier close is a reset. Thread-safe.
 */
final class ForwardedConnection {
    /** The initial buffer size for each direction, in bytes. */
    static final int SMALL_BUFFER = 1 << 12;

    /**
     * The size of the large copy buffer, in bytes. A connection switches to it once a read fills the initial buffer,
     * unless memory is low.
     */
    private static final int LARGE_BUFFER = 1 << 14;

    /** A write that takes longer than this is blocked, and has not just failed. */
    private static final long WRITE_MILLIS = 100;

    private final SocketChannel client;
    private final boolean isFramed;
    private final Socket workload;
    private final SocketStack stack;
    private final BufferBudget budget;
    private final KernelSendBuffer sendBuffer;

    /** The connection behind the workload's socket, unless it has ended at once. */
    private final Optional<TcpConnection> connection;

    /** Held during a write to the client. */
    private final ReentrantLock writing = new ReentrantLock();

    private volatile boolean hasClientFailed;
    private volatile boolean isWorkloadGone;
    private volatile boolean isRequestComplete;
    private volatile boolean isResponseComplete;

    private interface Sink {
        void write(byte[] data, int bytes) throws IOException;
    }

    ForwardedConnection(SocketChannel client, boolean isFramed, Socket workload, SocketStack stack) {
        this.client = client;
        this.isFramed = isFramed;
        this.workload = workload;
        this.stack = stack;
        this.budget = stack.budget();
        this.sendBuffer = new KernelSendBuffer(budget);
        int own = workload.getLocalPort();
        int port = workload.getPort();
        var address = workload.getInetAddress();
        this.connection = stack.withTcp(tcp -> tcp.connections().stream()
                .filter(each -> each.localPort() == own && each.remotePort() == port)
                .filter(each -> each.remoteAddress().toInetAddress().equals(address))
                .findAny());
    }

    /** Copies both directions until they have ended. */
    void run(Supervisor supervisor) throws IOException, InterruptedException {
        // disable Nagle's algorithm, because the original sender has already decided how to batch its writes
        workload.setTcpNoDelay(true);
        if (client.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
        }
        // Nothing else reveals a kernel workload that has lost its link while the connection was idle.
        var _ = stack.withTcp(_ -> {
            connection.ifPresent(overlay -> overlay.keepAlive(SocketRelay.SILENCE));
            return true;
        });
        Thread responses = supervisor.spawn("forward-responses", this::copyResponse);
        copyRequest();
        responses.join();
    }

    private void copyResponse() {
        try {
            copy(workload.getInputStream(), this::writeToClient);
            if (isFramed) {
                writeToClient(new byte[0], 0);
            }
            client.setOption(StandardSocketOptions.SO_LINGER, -1);
            client.shutdownOutput();
            isResponseComplete = true;
            if (isWorkloadGone) {
                abort();
            }
        } catch (IOException e) {
            abort();
        }
    }

    private void writeToClient(byte[] data, int bytes) throws IOException {
        writing.lock();
        try {
            if (isFramed) {
                writeFully(ResponseFrames.header(bytes));
            }
            writeFully(ByteBuffer.wrap(data, 0, bytes));
        } catch (IOException e) {
            hasClientFailed = true;
            throw e;
        } finally {
            writing.unlock();
        }
        int size = sendBuffer.wrote(bytes);
        if (size > 0) {
            client.setOption(StandardSocketOptions.SO_SNDBUF, size);
        }
    }

    private void writeFully(ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining()) {
            client.write(buffer);
        }
    }

    private void copyRequest() throws InterruptedException {
        try {
            OutputStream out = workload.getOutputStream();
            copy(Channels.newInputStream(client), (data, bytes) -> writeToWorkload(out, data, bytes));
            // The kernel reports a reset only once. If a write has got that error, the read has seen a normal end.
            if (writing.tryLock(WRITE_MILLIS, TimeUnit.MILLISECONDS)) {
                writing.unlock();
            }
            if (hasClientFailed) {
                abort();
            } else if (!isWorkloadGone) {
                workload.shutdownOutput();
                isRequestComplete = true;
            }
        } catch (IOException e) {
            abort();
        }
    }

    /** Discards the data if the workload has gone, until the other thread has passed on the rest of the response. */
    private void writeToWorkload(OutputStream out, byte[] data, int bytes) throws IOException {
        try {
            out.write(data, 0, bytes);
        } catch (IOException e) {
            isWorkloadGone = true;
            if (isResponseComplete) {
                throw e;
            }
        }
    }

    private void copy(InputStream from, Sink to) throws IOException {
        var buffer = new byte[SMALL_BUFFER];
        try {
            for (int bytes = from.read(buffer); bytes >= 0; bytes = from.read(buffer)) {
                to.write(buffer, bytes);
                boolean isOutgrown = bytes == SMALL_BUFFER && buffer.length == SMALL_BUFFER;
                if (isOutgrown && !budget.isUnderPressure() && budget.tryReserve(LARGE_BUFFER - SMALL_BUFFER)) {
                    buffer = new byte[LARGE_BUFFER];
                }
            }
        } finally {
            budget.release(buffer.length - SMALL_BUFFER);
        }
    }

    Optional<TcpConnection> connection() {
        return connection;
    }

    /**
     * Returns whether either end has sent a complete stream that has not been passed on yet.
     *
     * @param closedByWorkloads the connections whose FIN may still be queued in the workload's kernel
     */
    boolean isDelivering(Set<TcpConnection> closedByWorkloads) {
        if (connection.isEmpty() || !client.isOpen() || stack.isClosed()) {
            return false;
        }
        TcpConnection overlay = connection.get();
        boolean hasClientClosed = isRequestComplete || hasClientClosed();
        return stack.withTcp(_ ->
                (overlay.isEnded() ? !isResponseComplete : closedByWorkloads.contains(overlay) && overlay.isConnected())
                        || (hasClientClosed
                                && overlay.isConnected()
                                && (!isRequestComplete || overlay.unacknowledgedBytes() > 0)));
    }

    private boolean hasClientClosed() {
        try {
            return client.getLocalAddress() instanceof InetSocketAddress local
                    && client.getRemoteAddress() instanceof InetSocketAddress remote
                    && ForeignSockets.hasPeerClosed(local, remote);
        } catch (IOException _) {
            return false; // The socket has just been closed.
        }
    }

    /** Resets both connections, except that the kernel still delivers a complete response. */
    void abort() {
        close(client);
        try (workload) {
            // send a TCP RST, so that the peer does not mistake a truncated stream for a complete one
            workload.setSoLinger(true, 0);
        } catch (IOException closed) {
            // the thread that copies the opposite direction has already closed the socket
        }
    }

    static void close(SocketChannel client) {
        try {
            client.close();
        } catch (IOException e) {
            // Ignored: the socket is closed even if this call fails.
        }
    }
}
