package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.common.threads.BlockingThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Checks whether the managers are in contact with nodes that gossip reports down. A live node always long-polls some
 * manager, and polls again as soon as it gets a response. Its next poll may go to any manager, so all managers probe at
 * the same time. Thread-safe.
 *
 * @param book the addresses of the other managers
 * @param counts each node's poll count at its previous probe, if that is recent
 */
record LivenessCheck(
        Consensus consensus, Watches watches, AddressBook book, RpcClient rpc, Host host, Map<String, Count> counts) {
    /** The time that a live node is given to send its next long-poll request. */
    private static final Duration PROBE_WINDOW = Duration.ofMillis(250);

    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(1);

    /**
     * How long a probe's poll count remains valid as the baseline for the next probe, in nanoseconds. Reusing the
     * baseline ensures that polls arriving between two probes are counted. A node with a slow disk may poll that late.
     */
    private static final long RECENT_NANOS = Duration.ofSeconds(1).toNanos();

    /** The number of long-poll requests received from a node, and the time of the measurement in nanoseconds. */
    record Count(long polls, long timeNanos) {}

    LivenessCheck(Consensus consensus, Watches watches, AddressBook book, RpcClient rpc, Host host) {
        this(consensus, watches, book, rpc, host, new ConcurrentHashMap<>());
    }

    /** Probes the given nodes, and returns those that poll this manager within the probe window. */
    Set<String> probeLocally(Collection<String> nodes) throws IOException {
        Map<String, Long> before = consensus.readNow(_ -> {
            Map<String, Long> polls = watches.pollCounts(nodes);
            watches.completePolls(nodes);
            return polls;
        });
        host.pause(PROBE_WINDOW);
        Map<String, Long> after = consensus.readNow(_ -> watches.pollCounts(nodes));
        long now = host.nanoClock().getAsLong();
        counts.values().removeIf(count -> now - count.timeNanos() >= RECENT_NANOS);
        return before.entrySet().stream()
                .filter(node -> {
                    long polls = after.getOrDefault(node.getKey(), 0L);
                    Count last = counts.put(node.getKey(), new Count(polls, now));
                    return polls != (last != null ? last.polls() : node.getValue());
                })
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * Probes the given nodes from all managers, and returns those that poll any manager within the probe window.
     * Unresponsive managers are ignored.
     */
    Set<String> probeAll(String self, Set<String> nodes) throws IOException {
        Set<String> alive = ConcurrentHashMap.newKeySet();
        try (var others = BlockingThreads.executor()) {
            for (InetSocketAddress manager : book.others(self)) {
                others.execute(() -> alive.addAll(probeRemotely(manager, nodes)));
            }
            alive.addAll(probeLocally(nodes));
        }
        return alive;
    }

    private Set<String> probeRemotely(InetSocketAddress manager, Set<String> nodes) {
        byte[] request = new ByteWriter()
                .constant(RpcMethod.HEAR)
                .list(nodes, ByteWriter::string)
                .toBytes();
        try {
            return Set.copyOf(rpc.call(manager, request, RPC_TIMEOUT).list(ByteReader::string));
        } catch (IOException | MalformedBytesException e) {
            return Set.of();
        }
    }
}
