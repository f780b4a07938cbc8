package io.dunlin.node;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.ipsec.rotation.PeerAuthenticator;
import io.dunlin.ipsec.rotation.PeerIdentity;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.state.keys.ClusterKeys;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a node to {@link ClusterKeys}: exposes the cluster membership, and installs the keys in gossip and the data
 * path. Thread-safe.
 */
final class NodeKeyAdapter implements ClusterKeys.Node {
    private final NodeContext node;
    private final ClusterMember member;
    private final @Nullable Managers managers;
    private final PeerAuthenticator authenticator;
    private final DataPathKeys dataPath;
    private final Runnable renewPathKey;

    /** Receives the security associations that are derived from the cluster's keys. */
    interface DataPathKeys {
        /**
         * Installs the security associations. When this method returns, no data-path worker still uses the previous
         * associations.
         */
        void derive(SecurityAssociations associations) throws IOException;

        /** Returns whether the data path may be encrypting packets. Does not block. */
        boolean isEncrypting();
    }

    /**
     * Creates the adapter.
     *
     * @param managers the swarm's managers, or null outside a swarm, in which case every gossip member receives keys
     */
    NodeKeyAdapter(
            NodeContext node,
            ClusterMember member,
            @Nullable Managers managers,
            DataPathKeys dataPath,
            Runnable renewPathKey) {
        this.renewPathKey = renewPathKey;
        this.managers = managers;
        this.authenticator = managers == null ? PeerAuthenticator.NONE : managers.authenticator();
        this.node = node;
        this.member = member;
        this.dataPath = dataPath;
    }

    @Override
    public void onRollback() {
        renewPathKey.run();
    }

    @Override
    public List<Row> nodes() {
        return managers == null
                ? member.nodes()
                : member.nodes().stream()
                        .filter(row -> !isExcluded(row.owner()))
                        .toList();
    }

    /** Returns whether the managers have removed a node, or do not know it. */
    private boolean isExcluded(String name) {
        return managers != null
                && (managers.isRemoved(name) || authenticator.identity(name).equals(PeerIdentity.UNKNOWN));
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
        if (managers == null) {
            return node.addresses().knowsCluster() || nodes().size() > 1;
        }
        // A node that joins a swarm learns of the members before their records. A first key of its own could then make
        // the whole swarm rotate.
        return member.nodes().size() >= member.members()
                && (nodes().size() > 1
                        || managers.isPinned() && node.addresses().knowsCluster());
    }

    @Override
    public boolean hasDeparted(String name) {
        // Gossip drops a failed member after half a minute, but its routes are kept for much longer.
        return isExcluded(name) || member.hasDeparted(name) && (member.hasLeft(name) || vtepOf(name) == null);
    }

    @Override
    public @Nullable IpAddress vtepOf(String name) {
        synchronized (node.lock()) {
            return node.peers().vtepOf(name);
        }
    }

    @Override
    public void send(String name, Bytes message) {
        member.send(name, message);
    }

    @Override
    public void installGossipKeys(List<byte[]> newestFirst) {
        member.installKeys(newestFirst);
    }

    @Override
    public List<? extends SecretKey> managerKeys() {
        KeyRing configured = member.config().keyRing();
        return managers == null || configured == null ? List.of() : configured.keys();
    }

    @Override
    public long encryptedWithGossipKey() {
        return member.encryptedWithNewestKey();
    }

    @Override
    public void associate(SecurityAssociations associations) throws IOException {
        dataPath.derive(associations);
    }
}
