package io.dunlin.node.local;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The connections that a {@link LocalServer} is serving. At the limit, a new connection waits for another to finish, or
 * evicts the one whose client has been stalled the longest. Thread-safe.
 */
final class Connections {
    private final int limit;

    // Guarded by this.
    private final Set<SocketChannel> open = new HashSet<>();
    private final SequencedSet<Wait> stalled = new LinkedHashSet<>();
    private boolean isClosed;

    /** One period during which a connection waits for its client. */
    final class Wait {
        private final SocketChannel connection;
        private boolean isOver; // guarded by the enclosing instance

        private Wait(SocketChannel connection) {
            this.connection = connection;
        }

        /** Marks the connection as stalled, and so eligible for eviction, unless the wait has already ended. */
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

    /** Blocks until a slot is free, and adds the connection. Returns false if the server was closed in the meantime. */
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
