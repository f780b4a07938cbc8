package io.dunlin.node.local;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The connections that a {@link LocalServer} is serving. At the limit, a new connection waits for one to finish, or takes the place of the one whose
 * client has stalled for the longest time. Thread-safe.
 */
final class Connections {
    private final int limit;

    // under this
    private final Set<SocketChannel> open = new HashSet<>();
    private final SequencedSet<Wait> stalled = new LinkedHashSet<>();
    private boolean isClosed;

    /** One wait of a connection for its client. */
    final class Wait {
        private final SocketChannel connection;
        private boolean isOver; // under the lock of the connections

        private Wait(SocketChannel connection) {
            this.connection = connection;
        }

        /** Marks the wait as long enough for the connection to lose its place, unless it has just ended. */
        void stall() {
            synchronized (Connections.this) {
                if (!isOver) {
                    stalled.add(this);
                    Connections.this.notifyAll();
                }
            }
        }

        void end() {
            synchronized (Connections.this) {
                isOver = true;
                stalled.remove(this);
            }
        }
    }

    Connections(int limit) {
        this.limit = limit;
    }

    /** Blocks until there is room for a connection, and adds it. Returns false if the server was closed meanwhile. */
    synchronized boolean admit(SocketChannel connection) throws IOException, InterruptedException {
        boolean hasEvicted = false;
        while (open.size() >= limit && !isClosed) {
            if (!hasEvicted && !stalled.isEmpty()) {
                stalled.removeFirst().connection.close(); // its thread wakes up and removes it
                hasEvicted = true;
            }
            wait();
        }
        return !isClosed && open.add(connection);
    }

    synchronized void remove(SocketChannel connection) {
        open.remove(connection);
        notifyAll();
    }

    Wait beginWait(SocketChannel connection) {
        return new Wait(connection);
    }

    synchronized boolean isStalled(SocketChannel connection) {
        return stalled.stream().anyMatch(wait -> wait.connection.equals(connection));
    }

    /** Closes all connections, and admits no more. */
    void close() throws IOException {
        List<SocketChannel> all;
        synchronized (this) {
            isClosed = true;
            all = List.copyOf(open);
            notifyAll();
        }
        for (SocketChannel connection : all) {
            connection.close();
        }
    }
}
