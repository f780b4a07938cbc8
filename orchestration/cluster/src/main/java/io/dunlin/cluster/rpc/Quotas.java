package io.dunlin.cluster.rpc;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the connection count and request memory of authenticated RPC callers, both per node and in total. Managers and
 * workers have separate budgets, so that workers cannot starve Raft. Thread-safe.
 */
final class Quotas {
    /**
     * Frames up to this size do not count against the memory quota, because the connection limit already bounds their
     * total size.
     */
    static final int SMALL_FRAME = 16 << 10;

    static final int MAX_WORKER_FRAME = 1 << 20;
    static final int MAX_CONNECTIONS_PER_WORKER = 64;

    /**
     * The connection limit per manager. It is high because a manager forwards requests from many workers concurrently.
     */
    private static final int MAX_CONNECTIONS_PER_MANAGER = 512;

    /** The number of connections guaranteed to each worker: one for its long poll and one for its other requests. */
    private static final int RESERVED_CONNECTIONS = 2;

    /** The connection budget shared by all workers. Each worker's reserved connections do not count against it. */
    static final int MAX_SHARED_CONNECTIONS = 512;

    static final int BYTES_PER_WORKER = 2 * MAX_WORKER_FRAME;
    static final int BYTES_OF_ALL_WORKERS = 16 * MAX_WORKER_FRAME;

    private final Duration timeout;
    private final Semaphore workerBytes = new Semaphore(BYTES_OF_ALL_WORKERS);
    private final Semaphore managerBytes = new Semaphore(Link.MAX_FRAME_BYTES);
    private final Map<RpcServer.Client, NodeQuota> shares = new HashMap<>(); // guarded by this
    private int sharedConnections; // guarded by this

    /** The open connections and the request memory quota of one node. */
    private static final class NodeQuota {
        final Set<Permit> connections = new LinkedHashSet<>();
        final Semaphore bytes;

        NodeQuota(int maxBytes) {
            this.bytes = new Semaphore(maxBytes);
        }
    }

    /** @param timeout how long a request waits for memory quota to become available */
    Quotas(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Admits a connection. If the node is at its connection limit, its oldest idle connection is closed first; that
     * connection may be left over from a previous address of the node.
     *
     * @throws IOException if the node is at its limit and all of its connections are busy
     */
    synchronized Permit admit(RpcServer.Client client, Closeable connection) throws IOException {
        NodeQuota share = shares.computeIfAbsent(
                client, _ -> new NodeQuota(client.isManager() ? Link.MAX_FRAME_BYTES : BYTES_PER_WORKER));
        if (isFull(client, share.connections.size())) {
            Optional<Permit> idle =
                    share.connections.stream().filter(each -> !each.isBusy).findFirst();
            Permit replaced = idle.orElseThrow(() -> new IOException(
                    "node " + client.node() + " already has " + share.connections.size() + " calls in progress"));
            remove(replaced);
            replaced.connection.close();
        }
        if (isShared(client, share.connections.size())) {
            sharedConnections++;
        }
        var ticket = new Permit(client, share, connection);
        share.connections.add(ticket);
        return ticket;
    }

    private boolean isFull(RpcServer.Client client, int open) {
        return open >= (client.isManager() ? MAX_CONNECTIONS_PER_MANAGER : MAX_CONNECTIONS_PER_WORKER)
                || isShared(client, open) && sharedConnections >= MAX_SHARED_CONNECTIONS;
    }

    private static boolean isShared(RpcServer.Client client, int others) {
        return !client.isManager() && others >= RESERVED_CONNECTIONS;
    }

    private void remove(Permit ticket) {
        Set<Permit> connections = ticket.share.connections;
        if (connections.remove(ticket) && isShared(ticket.client, connections.size())) {
            sharedConnections--;
        }
    }

    /**
     * The quota held by one admitted connection. Not thread-safe: confined to the thread that serves the connection.
     */
    final class Permit implements AutoCloseable {
        private final RpcServer.Client client;
        private final NodeQuota share;
        private final Closeable connection;
        private volatile boolean isBusy;
        private int reserved;

        private Permit(RpcServer.Client client, NodeQuota share, Closeable connection) {
            this.client = client;
            this.share = share;
            this.connection = connection;
        }

        int maxFrame() {
            return client.isManager() ? Link.MAX_FRAME_BYTES : MAX_WORKER_FRAME;
        }

        private Semaphore total() {
            return client.isManager() ? managerBytes : workerBytes;
        }

        /**
         * Reserves memory quota for a request until {@link #endCall} is called. Blocks while not enough quota is
         * available.
         */
        void beginCall(int length) throws IOException {
            isBusy = true;
            int bytes = Math.max(0, length - SMALL_FRAME);
            acquire(share.bytes, bytes);
            try {
                acquire(total(), bytes);
            } catch (IOException e) {
                share.bytes.release(bytes);
                throw e;
            }
            reserved = bytes;
        }

        private void acquire(Semaphore budget, int bytes) throws IOException {
            try {
                if (!budget.tryAcquire(bytes, timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw new IOException(
                            "timed out waiting for memory quota for a request from node " + client.node());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }

        void endCall() {
            total().release(reserved);
            share.bytes.release(reserved);
            reserved = 0;
            isBusy = false;
        }

        @Override
        public void close() {
            endCall();
            synchronized (Quotas.this) {
                remove(this);
                if (share.connections.isEmpty()) {
                    shares.remove(client, share);
                }
            }
        }
    }
}
