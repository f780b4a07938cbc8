package io.dunlin.node.local;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The open connections of a {@link LocalServer}. When the connection limit is reached, a new connection either waits
 * for another connection to close, or evicts the connection that has been stalled the longest. Thread-safe.
 */
final class Connections {
    private final int limit;

    // Guarded by this.
    private final Set<SocketChannel> open = new HashSet<>();
    private final SequencedSet<Wait> stalled = new LinkedHashSet<>();
    private boolean isClosed;

    /** A period during which the server is blocked reading from or writing to a client. */
    final class Wait {
        private final SocketChannel connection;
        private boolean isOver; // guarded by the enclosing instance

        private Wait(SocketChannel connection) {
            this.connection = connection;
        }

        /**
         * Marks the connection as stalled, which makes it eligible for eviction. Does nothing if the blocking operation
         * has already completed.
         */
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

    /**
     * Blocks until the number of connections is below the limit, and then adds the connection. Returns false if the
     * server was closed in the meantime.
     */
    synchronized boolean admit(SocketChannel connection) throws IOException, InterruptedException {
        boolean hasEvicted = false;
        while (open.size() >= limit && !isClosed) {
            if (!hasEvicted && !stalled.isEmpty()) {
                // the evicted connection's handler thread wakes up and unregisters it
                stalled.removeFirst().connection.close();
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

    /** Closes all connections and rejects new ones. */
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
