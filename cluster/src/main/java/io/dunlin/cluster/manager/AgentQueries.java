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
 * @param asked the unanswered queries, by query number
 */
record AgentQueries(
        Consensus consensus, Watches watches, AddressBook book, RpcClient calls, Host host, Map<Long, Asked> asked) {
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /**
     * The interval at which a query is resent. A node that has just received a response polls again within this time.
     */
    private static final Duration AGAIN = Duration.ofMillis(500);

    /** A query that awaits a node's answer. */
    record Asked(String node, CompletableFuture<byte[]> answer) {}

    AgentQueries(Consensus consensus, Watches watches, AddressBook book, RpcClient calls, Host host) {
        this(consensus, watches, book, calls, host, new ConcurrentHashMap<>());
    }

    /**
     * Sends a query to a node and waits for the answer.
     *
     * @throws IOException if the node does not answer in time
     */
    byte[] ask(String self, String node, byte[] question, Duration limit) throws IOException {
        long number = host.random().nextLong();
        var answer = new CompletableFuture<byte[]>();
        asked.put(number, new Asked(node, answer));
        byte[] errand = new ByteWriter().number(number).raw(question).toBytes();
        try {
            long end = host.end(limit);
            while (!host.isOver(end)) {
                send(self, node, errand);
                try {
                    return answer.get(AGAIN.toMillis(), TimeUnit.MILLISECONDS);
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
            asked.remove(number);
        }
    }

    /** Passes a query to all managers, because the node may be polling any of them. */
    private void send(String self, String node, byte[] errand) throws IOException {
        byte[] question = new ByteWriter()
                .constant(RpcMethod.CARRY)
                .text(node)
                .raw(errand)
                .toBytes();
        try (var others = Executors.newVirtualThreadPerTaskExecutor()) {
            for (InetSocketAddress manager : book.others(self)) {
                others.execute(() -> {
                    try {
                        calls.call(manager, question, PATIENCE).end();
                    } catch (IOException e) {
                        // If this manager is unreachable, the node polls another one.
                    }
                });
            }
            carry(node, errand);
        }
    }

    /** Delivers a query with the node's next assignments, if the node is polling this manager. */
    void carry(String node, byte[] errand) throws IOException {
        var _ = consensus.readNow(_ -> watches.carry(node, errand));
    }

    /**
     * Completes a pending query with a node's answer. Returns false if this manager has no such query for that node.
     */
    boolean take(String node, ByteReader in) {
        Asked open = asked.get(in.number());
        return open != null && open.node().equals(node) && open.answer().complete(in.raw());
    }
}
