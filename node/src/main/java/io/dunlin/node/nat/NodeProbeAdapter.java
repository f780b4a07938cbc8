package io.dunlin.node.nat;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.gossip.Row;
import io.dunlin.node.PeerPath;
import io.dunlin.node.nat.probes.PathProber;
import io.dunlin.node.packet.path.ProbeStage;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.peers.AnnouncedPeer;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a node to {@link PathProber}: exposes the cluster membership, and sends probes through the data-path workers.
 * Thread-safe.
 */
public record NodeProbeAdapter(
        NodeEnvironment env,
        NodeLock lock,
        NodeMembership membership,
        @GuardedBy("lock") GossipedPeers peers,
        DataPaths dataPaths,
        NodeTraversal traversal)
        implements PathProber.Node {
    @Override
    public List<Row> nodes() {
        return membership.member().orElseThrow().nodes();
    }

    @Override
    public @Nullable IpAddress vtepOf(String name) {
        synchronized (lock) {
            return peers.vtepOf(name);
        }
    }

    @Override
    public boolean isAlive(String name) {
        return membership.isAlive(name);
    }

    @Override
    public boolean isDirect(String name) {
        synchronized (lock) {
            AnnouncedPeer peer = peers.vteps().withPaths(name);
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
        synchronized (lock) {
            peers.nodeAt(vtep).ifPresent(membership.member().orElseThrow()::synchronizeWith);
        }
    }

    @Override
    public void expediteKeys(IpAddress vtep) {
        synchronized (lock) {
            peers.nodeAt(vtep).ifPresent(peer -> membership.keys().ifPresent(keys -> keys.expedite(peer)));
        }
    }

    @Override
    public void sendProbes(List<ProbeStage.Probe> probes) {
        dataPaths.sendProbes(env.dataPath(), probes);
    }
}
