package io.dunlin.node.state.keys;

import io.dunlin.common.log.PrintableLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Reports the peers that are refused a key because they could not be authenticated. It has one writer. */
final class RefusedPeers {
    private static final PrintableLog LOG = PrintableLog.of(RefusedPeers.class);

    /**
     * How long a refusal must last to be reported. Short ones are normal while the nodes learn of a removed node, a
     * reused name or a new root CA.
     */
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

    private final String node;
    private final Map<String, Long> refusedSince = new HashMap<>();
    private volatile List<String> refused = List.of();

    RefusedPeers(String node) {
        this.node = node;
    }

    /** Replaces the refused peers, and logs each lasting refusal once. */
    void update(List<String> peers, long nowNanos) {
        refusedSince.keySet().retainAll(peers);
        peers.forEach(peer -> refusedSince.putIfAbsent(peer, nowNanos));
        List<String> lasting = peers.stream()
                .filter(peer -> nowNanos - refusedSince.getOrDefault(peer, nowNanos) >= TIMEOUT_NANOS)
                .toList();
        for (String peer : lasting) {
            if (!refused.contains(peer)) {
                LOG.warn(
                        "node {}: refusing a key exchange with {}: it is invalid, or lacks a required signature. In a"
                                + " swarm, check that both nodes can reach a manager. Otherwise, another member may be"
                                + " forging its messages",
                        node,
                        peer);
            }
        }
        refused = lasting;
    }

    /** Returns whether any refusal has lasted. Thread-safe. */
    boolean exist() {
        return !refused.isEmpty();
    }

    /** Lists the given peers for a message, and marks those that are refused. Thread-safe. */
    String describe(List<String> peers) {
        List<String> current = refused;
        return peers.stream()
                .map(peer -> current.contains(peer) ? peer + " (not authenticated)" : peer)
                .collect(Collectors.joining(", "));
    }
}
