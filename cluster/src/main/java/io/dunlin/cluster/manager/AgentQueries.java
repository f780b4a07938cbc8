package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends queries from a manager to the agents of nodes. Managers never connect to a node: each node long-polls some
 * manager for its assignments, and receives the query with the response. The node then sends its answer to the manager
 * that asked. Thread-safe.
 *
 * @param pending the unanswered queries, by query number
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

    /** A query that awaits a node's answer. */
    record PendingQuery(String node, CompletableFuture<byte[]> answer) {}

    AgentQueries(Consensus consensus, Watches watches, AddressBook book, RpcClient rpc, Host host) {
        this(consensus, watches, book, rpc, host, new ConcurrentHashMap<>());
    }

    /**
     * Sends a query to a node and waits for the answer.
     *
     * @throws IOException if the node does not answer in time
     */
    byte[] query(String self, String node, byte[] request, Duration timeout) throws IOException {
        long number = host.random().nextLong();
        var answer = new CompletableFuture<byte[]>();
        pending.put(number, new PendingQuery(node, answer));
        byte[] query = new ByteWriter().int64(number).byteArray(request).toBytes();
        try {
            long deadline = host.deadline(timeout);
            while (!host.isExpired(deadline)) {
                send(self, node, query);
                try {
                    return answer.get(RESEND_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    // The node may have been switching from one manager to another.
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
        try (var others = Executors.newVirtualThreadPerTaskExecutor()) {
            for (InetSocketAddress manager : book.others(self)) {
                others.execute(() -> {
                    try {
                        rpc.call(manager, request, RPC_TIMEOUT).requireEnd();
                    } catch (IOException e) {
                        // If this manager is unreachable, the node polls another one.
                    }
                });
            }
            deliver(node, query);
        }
    }

    /** Delivers a query with the node's next assignments, if the node is polling this manager. */
    void deliver(String node, byte[] query) throws IOException {
        var _ = consensus.readNow(_ -> watches.deliver(node, query));
    }

    /**
     * Completes a pending query with a node's answer. Returns false if this manager has no such query for that node.
     */
    boolean complete(String node, ByteReader in) {
        PendingQuery open = pending.get(in.int64());
        return open != null && open.node().equals(node) && open.answer().complete(in.byteArray());
    }
}
