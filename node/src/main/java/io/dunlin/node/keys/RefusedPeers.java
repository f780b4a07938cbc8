package io.dunlin.node.keys;

import static io.dunlin.node.background.NodeLog.LOG;

import java.util.List;
import java.util.stream.Collectors;

/** Reports the peers that are refused a key because they could not be authenticated. It has one writer. */
final class RefusedPeers {
    private final String node;
    private volatile List<String> refused = List.of();

    RefusedPeers(String node) {
        this.node = node;
    }

    /** Replaces the refused peers, and logs those that were not refused before. */
    void update(List<String> peers) {
        for (String peer : peers) {
            if (!refused.contains(peer)) {
                LOG.warn(
                        "node {}: refusing a key exchange with {}: it is invalid, or lacks a required signature. If that"
                                + " node was downgraded, it must reach the managers first. Otherwise, another member may be"
                                + " forging its messages",
                        node,
                        peer);
            }
        }
        refused = peers;
    }

    /** Lists the given peers for a message, and marks those that are refused. Thread-safe. */
    String describe(List<String> peers) {
        List<String> current = refused;
        return peers.stream()
                .map(peer -> current.contains(peer) ? peer + " (not authenticated)" : peer)
                .collect(Collectors.joining(", "));
    }
}
