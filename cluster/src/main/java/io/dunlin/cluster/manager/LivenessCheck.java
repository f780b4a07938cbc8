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
 * Finds out whether managers hear nodes that gossip misses. A node always waits at some manager for news. Once it is answered it asks again, at whichever manager: so all of them look at the
 * same time. Any thread.
 *
 * @param book where the other managers are
 * @param counts how often nodes had asked when they were last looked for
 */
record LivenessCheck(
        Consensus consensus, Watches watches, AddressBook book, RpcClient calls, Host host, Map<String, Count> counts) {
    /** The time that a node takes to ask again. */
    private static final Duration MOMENT = Duration.ofMillis(250);

    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** A node whose disk is slow asks between two looks. What it asked since the last one counts, if that was so short ago. */
    private static final long RECENT = Duration.ofSeconds(1).toNanos();

    /** How often a node had asked at some time. */
    record Count(long asked, long at) {}

    LivenessCheck(Consensus consensus, Watches watches, AddressBook book, RpcClient calls, Host host) {
        this(consensus, watches, book, calls, host, new ConcurrentHashMap<>());
    }

    /** Returns those of the nodes that this manager hears. */
    Set<String> here(Collection<String> nodes) throws IOException {
        Map<String, Long> before = consensus.readNow(_ -> {
            Map<String, Long> asked = watches.asked(nodes);
            watches.answer(nodes);
            return asked;
        });
        host.pause(MOMENT);
        Map<String, Long> after = consensus.readNow(_ -> watches.asked(nodes));
        long now = host.nanoClock().getAsLong();
        return before.entrySet().stream()
                .filter(node -> {
                    long asked = after.getOrDefault(node.getKey(), 0L);
                    Count last = counts.put(node.getKey(), new Count(asked, now));
                    boolean isRecent = last != null && now - last.at() < RECENT;
                    return asked != (isRecent ? last.asked() : node.getValue());
                })
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Returns those of the nodes that any manager hears. Managers that do not answer hear nobody. */
    Set<String> anywhere(String self, Set<String> nodes) throws IOException {
        Set<String> heard = ConcurrentHashMap.newKeySet();
        try (var others = Executors.newVirtualThreadPerTaskExecutor()) {
            for (InetSocketAddress manager : book.others(self)) {
                others.execute(() -> heard.addAll(there(manager, nodes)));
            }
            heard.addAll(here(nodes));
        }
        return heard;
    }

    private Set<String> there(InetSocketAddress manager, Set<String> nodes) {
        byte[] question = new ByteWriter()
                .constant(RpcMethod.HEAR)
                .all(nodes, ByteWriter::text)
                .toBytes();
        try {
            return Set.copyOf(calls.call(manager, question, PATIENCE).all(ByteReader::text));
        } catch (IOException | MalformedBytes e) {
            return Set.of();
        }
    }
}
