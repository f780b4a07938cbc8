package io.dunlin.node;

import io.dunlin.gossip.Row;
import io.dunlin.node.nat.probes.PathProber;
import io.dunlin.node.packet.path.ProbeStage;
import io.dunlin.node.state.peers.AnnouncedPeer;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a node to {@link PathProber}: exposes the cluster membership, and sends probes through the data-path workers.
 * Thread-safe.
 */
final class NodeProbeAdapter implements PathProber.Node {
    private final NodeContext node;
    private final ClusterMember member;
    private final NodeTraversal traversal;

    NodeProbeAdapter(NodeContext node, ClusterMember member, NodeTraversal traversal) {
        this.node = node;
        this.member = member;
        this.traversal = traversal;
    }

    @Override
    public List<Row> nodes() {
        return member.nodes();
    }

    @Override
    public @Nullable IpAddress vtepOf(String name) {
        synchronized (node.lock()) {
            return node.peers().vtepOf(name);
        }
    }

    @Override
    public boolean isAlive(String name) {
        return member.isAlive(name);
    }

    @Override
    public boolean isDirect(String name) {
        synchronized (node.lock()) {
            AnnouncedPeer peer = node.peers().vteps().withPaths(name);
            return !traversal.isOutboundOnly() && (peer == null || peer.isDirect());
        }
    }

    @Override
    public boolean hasOtherPath(String name) {
        return traversal.state(name, PeerPath.State.BLOCKED) != PeerPath.State.BLOCKED;
    }

    @Override
    public void onSilent(Set<String> names) {
        traversal.onSilent(names);
    }

    @Override
    public void synchronizeWith(IpAddress vtep) {
        synchronized (node.lock()) {
            node.peers().nodeAt(vtep).ifPresent(member::synchronizeWith);
        }
    }

    @Override
    public void sendProbes(List<ProbeStage.Probe> probes) {
        node.dataPaths().sendProbes(node.dataPath(), probes);
    }
}
