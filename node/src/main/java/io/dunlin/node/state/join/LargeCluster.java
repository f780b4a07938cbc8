package io.dunlin.node.state.join;

import io.dunlin.gossip.Row;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.NodeRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** A starting program's view of a cluster with too many peers to wait for all at once (docs/adr/0080). Thread-safe. */
public final class LargeCluster {
    private final ClusterMember member;

    private LargeCluster(ClusterMember member) {
        this.member = member;
    }

    /** Returns empty if {@link ClusterMember#synchronize()} asks every peer. */
    @SuppressWarnings("exports")
    public static Optional<LargeCluster> of(ClusterMember member) {
        return member.members() - 1 > ClusterMember.MAX_SYNCHRONIZED
                ? Optional.of(new LargeCluster(member))
                : Optional.empty();
    }

    /** Compares this node's view with that of random live peers, as {@link ClusterMember#synchronize()} does. */
    public Map<String, Boolean> synchronize(int count, Set<String> except, Random random) throws InterruptedException {
        var peers = new ArrayList<>(member.livePeers());
        peers.removeAll(except);
        Collections.shuffle(peers, random);
        return member.synchronize(peers.subList(0, Math.min(count, peers.size())));
    }

    /** Returns the nodes with which the first packet can wait for the keys, because they agree on them promptly. */
    public Set<String> keyedOnDemand() {
        return keyedOnDemand(member.config().name(), member.nodes());
    }

    static Set<String> keyedOnDemand(String self, List<Row> rows) {
        Set<String> nodes = rows.stream()
                .filter(row -> row.key().equals(row.owner()))
                .filter(row -> NodeRecord.decode(row.value())
                        .filter(LargeCluster::isPrompt)
                        .isPresent())
                .map(Row::owner)
                .collect(Collectors.toSet());
        return nodes.contains(self) ? nodes : Set.of();
    }

    /** The messages of an outbound-only node also wait for a route. */
    private static boolean isPrompt(NodeRecord node) {
        NodeRecord.Paths paths = node.paths();
        return paths == null || !paths.isOutboundOnly();
    }
}
