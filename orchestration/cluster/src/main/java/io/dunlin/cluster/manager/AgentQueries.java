package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.common.threads.BlockingThreads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends queries from a manager to node agents. Managers never connect to a node: each node long-polls one of the
 * managers for its assignments, and the query is piggybacked on the poll response. The node then sends its reply to the
 * manager that issued the query. Thread-safe.
 *
 * @param pending the outstanding queries, keyed by query ID
 */
record AgentQueries(
        Consensus consensus,
        Watches watches,
        AddressBook book,
        RpcClient rpc,
        Host host,
        Map<Long, PendingQuery> pending) {
    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The interval at which a query is resent. A node that has just received a response polls again within this time.
     */
    private static final Duration RESEND_INTERVAL = Duration.ofMillis(500);

    /** A query that is waiting for a node's reply. */
    record PendingQuery(String node, CompletableFuture<byte[]> reply) {}

    AgentQueries(Consensus consensus, Watches watches, AddressBook book, RpcClient rpc, Host host) {
        this(consensus, watches, book, rpc, host, new ConcurrentHashMap<>());
    }

    /**
     * Sends a query to a node and waits for the reply.
     *
     * @throws IOException if the node does not reply in time
     */
    byte[] query(String self, String node, byte[] request, Duration timeout) throws IOException {
        long number = host.random().nextLong();
        var reply = new CompletableFuture<byte[]>();
        pending.put(number, new PendingQuery(node, reply));
        byte[] query = new ByteWriter().int64(number).byteArray(request).toBytes();
        try {
            long deadline = host.deadline(timeout);
            while (!host.isExpired(deadline)) {
                send(self, node, query);
                try {
                    return reply.get(RESEND_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    // Resend the query: the node may have been switching from one manager to another.
                }
            }
            throw new IOException("node " + node + " did not respond in time");
        } catch (ExecutionException e) {
            throw new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            pending.remove(number);
        }
    }

    /** Passes a query to all managers, because the node may be polling any of them. */
    private void send(String self, String node, byte[] query) throws IOException {
        byte[] request = new ByteWriter()
                .constant(RpcMethod.CARRY)
                .string(node)
                .byteArray(query)
                .toBytes();
        try (var others = BlockingThreads.executor()) {
            for (InetSocketAddress manager : book.others(self)) {
                others.execute(() -> {
                    try {
                        rpc.call(manager, request, RPC_TIMEOUT).requireEnd();
                    } catch (IOException e) {
                        // Ignored: if this manager is unreachable, the node will poll a different manager.
                    }
                });
            }
            deliver(node, query);
        }
    }

    /** Piggybacks a query on the node's long-poll response, if the node is polling this manager. */
    void deliver(String node, byte[] query) throws IOException {
        var _ = consensus.readNow(_ -> watches.deliver(node, query));
    }

    /**
     * Passes a node's reply to the manager that issued the query, and returns whether one did. A node behind a firewall
     * may reach only this manager.
     */
    boolean completeAnywhere(String node, long number, byte[] reply) {
        if (complete(node, number, reply)) {
            return true;
        }
        byte[] request = new ByteWriter()
                .constant(RpcMethod.RELAY_REPLY)
                .string(node)
                .int64(number)
                .byteArray(reply)
                .toBytes();
        var isAccepted = new AtomicBoolean();
        try (var others = BlockingThreads.executor()) {
            for (InetSocketAddress manager :
                    book.others(consensus.identity().self().node())) {
                others.execute(() -> {
                    try {
                        isAccepted.compareAndSet(
                                false, rpc.call(manager, request, RPC_TIMEOUT).bool());
                    } catch (IOException _) {
                        // The manager is down. The node then tries it directly.
                    }
                });
            }
        }
        return isAccepted.get();
    }

    /** Completes a pending query with a node's reply. Returns false if this manager has no such query for that node. */
    boolean complete(String node, long number, byte[] reply) {
        PendingQuery open = pending.get(number);
        return open != null && open.node().equals(node) && open.reply().complete(reply);
    }
}
