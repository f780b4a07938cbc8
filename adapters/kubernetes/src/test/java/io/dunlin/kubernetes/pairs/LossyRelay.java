package io.dunlin.kubernetes.pairs;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;

/**
 * Carries one workload's connections to another's pairing port, with their original addresses, and imitates a partition
 * that outlasts the retransmissions of a FIN.
 */
final class LossyRelay implements Closeable {
    private final ServerSocket listener;
    private final Thread acceptor;
    private final List<Connection> connections = new CopyOnWriteArrayList<>();

    private static final class Connection {
        final Socket near;
        final Socket far;
        volatile boolean losesClose;

        Connection(Socket near, Socket far) {
            this.near = near;
            this.far = far;
        }

        /** Once one end has closed unnoticed, the other end learns of it only by sending, as from a kernel's reset. */
        void copy(Socket from, Socket to) throws IOException {
            var bytes = new byte[4096];
            try (from) {
                for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
                    to.getOutputStream().write(bytes, 0, count);
                }
            } finally {
                if (!losesClose) {
                    to.close();
                }
            }
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    LossyRelay(IpAddress from, int dialedPort, IpAddress to, int actualPort) throws IOException {
        listener = new ServerSocket(dialedPort, 8, to.toInetAddress());
        acceptor = untilClosed(() -> {
            while (true) {
                var connection = new Connection(
                        listener.accept(), new Socket(to.toInetAddress(), actualPort, from.toInetAddress(), 0));
                connections.add(connection);
                untilClosed(() -> connection.copy(connection.near, connection.far));
                untilClosed(() -> connection.copy(connection.far, connection.near));
            }
        });
    }

    private static Thread untilClosed(Task task) {
        return Thread.ofPlatform().daemon().start(new FutureTask<>(() -> {
            task.run();
            return true;
        }));
    }

    /** Keeps each end of the current connections from noticing that the other one closes. Later ones are not affected. */
    void loseCloses() {
        connections.forEach(connection -> connection.losesClose = true);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        try {
            acceptor.join(); // The kernel keeps the port until the blocked accept has returned.
        } catch (InterruptedException _) {
            throw new InterruptedIOException();
        }
        for (Connection connection : connections) {
            connection.near.close();
            connection.far.close();
        }
    }
}
