package io.dunlin.node.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.keys.ClusterKeys;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a node to {@link ClusterKeys}: exposes the cluster membership, and installs the keys in gossip and the data
 * path. Thread-safe.
 */
public final class NodeKeyAdapter implements ClusterKeys.Node {
    private final NodeLock lock;
    private final NodeMembership membership;
    private final DataPathKeys dataPath;
    private final Runnable renewPathKey;

    @GuardedBy("lock")
    private final GossipedPeers peers;

    private final PeerAuthenticator authenticator;

    public NodeKeyAdapter(
            NodeLock lock,
            NodeMembership membership,
            GossipedPeers peers,
            DataPathKeys dataPath,
            Runnable renewPathKey) {
        this.lock = lock;
        this.membership = membership;
        this.peers = peers;
        this.dataPath = dataPath;
        this.renewPathKey = renewPathKey;
        this.authenticator = membership.newAuthenticator();
    }

    /** Receives the security associations that are derived from the cluster's keys. */
    public interface DataPathKeys {
        /**
         * Installs the security associations. When this method returns, no data-path worker still uses the previous
         * associations.
         */
        void derive(SecurityAssociations associations) throws IOException;

        /** Returns whether the data path may be encrypting packets. Does not block. */
        boolean isEncrypting();
    }

    @Override
    public void onRollback() {
        renewPathKey.run();
    }

    @Override
    public List<Row> nodes() {
        return membership.managers().isEmpty()
                ? member().nodes()
                : member().nodes().stream()
                        .filter(row -> !membership.isExcluded(row.owner()))
                        .toList();
    }

    @Override
    public boolean isEncrypting() {
        return dataPath.isEncrypting();
    }

    @Override
    public PeerAuthenticator authenticator() {
        return authenticator;
    }

    @Override
    public boolean knowsAllNodes() {
        // One other node suffices: it reports the cluster's key if there is one. Nodes that start at the same time may
        // generate two first keys, which costs one rotation and no packet.
        Managers managers = membership.managers().orElse(null);
        if (managers == null) {
            return membership.addresses().knowsCluster() || nodes().size() > 1;
        }
        // A node that joins a swarm learns of the members before their records. A first key of its own could then make
        // the whole swarm rotate.
        return member().nodes().size() >= member().members()
                && (nodes().size() > 1
                        || managers.isPinned() && membership.addresses().knowsCluster());
    }

    @Override
    public boolean hasDeparted(String name) {
        // Gossip drops a failed member after half a minute, but its routes are kept for much longer.
        return membership.isExcluded(name)
                || member().hasDeparted(name) && (member().hasLeft(name) || vtepOf(name) == null);
    }

    @Override
    public @Nullable IpAddress vtepOf(String name) {
        synchronized (lock) {
            return peers.vtepOf(name);
        }
    }

    @Override
    public void send(String name, Bytes message) {
        member().send(name, message);
    }

    @Override
    public void installGossipKeys(List<byte[]> newestFirst) {
        member().installKeys(newestFirst);
    }

    @Override
    public List<? extends SecretKey> joinKeys() {
        KeyRing configured = member().config().keyRing();
        return configured == null ? List.of() : configured.keys();
    }

    @Override
    public long encryptedWithGossipKey() {
        return member().encryptedWithNewestKey();
    }

    @Override
    public void associate(SecurityAssociations associations) throws IOException {
        dataPath.derive(associations);
    }

    private ClusterMember member() {
        return membership.member().orElseThrow();
    }
}
