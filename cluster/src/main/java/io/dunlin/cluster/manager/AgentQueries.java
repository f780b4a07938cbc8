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
 * Asks nodes something. Nobody calls a node: each one waits at some manager for news, and gets the question with that. It brings the answer to the manager that asked. Any thread.
 *
 * @param asked what has not been answered yet, by its number
 */
record AgentQueries(
        Consensus consensus, Watches watches, AddressBook book, RpcClient calls, Host host, Map<Long, Asked> asked) {
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** A node that was just told something is there again by then. */
    private static final Duration AGAIN = Duration.ofMillis(500);

    /** A question to a node. */
    record Asked(String node, CompletableFuture<byte[]> answer) {}

    AgentQueries(Consensus consensus, Watches watches, AddressBook book, RpcClient calls, Host host) {
        this(consensus, watches, book, calls, host, new ConcurrentHashMap<>());
    }

    /** @throws IOException if the node does not answer in time */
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
                    // it may have been on its way from one manager to another
                }
            }
            throw new IOException("node " + node + " does not answer");
        } catch (ExecutionException e) {
            throw new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            asked.remove(number);
        }
    }

    /** Gives it to all managers, as the node may wait at any of them. */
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
                        // the node is then at another one
                    }
                });
            }
            carry(node, errand);
        }
    }

    /** Has a node get an errand with its next news, if it waits here. */
    void carry(String node, byte[] errand) throws IOException {
        var _ = consensus.readNow(_ -> watches.carry(node, errand));
    }

    /** Takes an answer; returns whether this manager has asked that node. */
    boolean take(String node, ByteReader in) {
        Asked open = asked.get(in.number());
        return open != null && open.node().equals(node) && open.answer().complete(in.raw());
    }
}
