package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytes;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * Checks whether the managers are in contact with nodes that gossip reports down. A live node always long-polls some
 * manager, and polls again as soon as it gets a response. Its next poll may go to any manager, so all managers probe at
 * the same time. Thread-safe.
 *
 * @param book the addresses of the other managers
 * @param counts each node's poll count at its previous probe
 */
record LivenessCheck(
        Consensus consensus, Watches watches, AddressBook book, RpcClient rpc, Host host, Map<String, Count> counts) {
    /** The time that a live node needs to poll again. */
    private static final Duration PROBE_WINDOW = Duration.ofMillis(250);

    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(1);

    /**
     * A poll since the previous probe also counts if that probe is at most this old, in nanoseconds. A node with a slow
     * disk may poll between two probes.
     */
    private static final long RECENT_NANOS = Duration.ofSeconds(1).toNanos();

    /** A node's poll count at a point in time. */
    record Count(long polls, long at) {}

    LivenessCheck(Consensus consensus, Watches watches, AddressBook book, RpcClient rpc, Host host) {
        this(consensus, watches, book, rpc, host, new ConcurrentHashMap<>());
    }

    /** Returns the nodes that poll this manager during the probe. */
    Set<String> probeLocally(Collection<String> nodes) throws IOException {
        Map<String, Long> before = consensus.readNow(_ -> {
            Map<String, Long> polls = watches.pollCounts(nodes);
            watches.answer(nodes);
            return polls;
        });
        host.pause(PROBE_WINDOW);
        Map<String, Long> after = consensus.readNow(_ -> watches.pollCounts(nodes));
        long now = host.nanoClock().getAsLong();
        return before.entrySet().stream()
                .filter(node -> {
                    long polls = after.getOrDefault(node.getKey(), 0L);
                    Count last = counts.put(node.getKey(), new Count(polls, now));
                    boolean isRecent = last != null && now - last.at() < RECENT_NANOS;
                    return polls != (isRecent ? last.polls() : node.getValue());
                })
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Returns the nodes that poll any manager during the probe. A manager that does not respond contributes none. */
    Set<String> probeAll(String self, Set<String> nodes) throws IOException {
        Set<String> alive = ConcurrentHashMap.newKeySet();
        try (var others = Executors.newVirtualThreadPerTaskExecutor()) {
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
                .all(nodes, ByteWriter::string)
                .toBytes();
        try {
            return Set.copyOf(rpc.call(manager, request, RPC_TIMEOUT).all(ByteReader::string));
        } catch (IOException | MalformedBytes e) {
            return Set.of();
        }
    }
}
