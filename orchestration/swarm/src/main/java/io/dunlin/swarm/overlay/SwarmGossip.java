package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Provides the gossip configuration of a swarm node. The managers supply the gossip key and act as seeds. The key is
 * rotated whenever a node is removed.
 */
public final class SwarmGossip implements AutoCloseable {
    private final ClusterMember membership;
    private final KeyRing keys;
    private final Consumer<Assignments> listener = this::onAssignments;

    private SwarmGossip(ClusterMember membership, KeyRing keys) {
        this.membership = membership;
        this.keys = keys;
    }

    /** Starts tracking the gossip keys. The node must already have received its assignments. */
    public static SwarmGossip of(ClusterMember membership) {
        List<byte[]> currentKeys = membership.assignments().orElseThrow().gossipKeys();
        var gossip = new SwarmGossip(
                membership,
                KeyRing.of(
                        currentKeys.getFirst(),
                        currentKeys.subList(1, currentKeys.size()).toArray(byte[][]::new)));
        membership.addListener(gossip.listener);
        return gossip;
    }

    private void onAssignments(Assignments assignments) {
        List<byte[]> currentKeys = assignments.gossipKeys();
        currentKeys.reversed().forEach(keys::install);
        var _ = keys.use(currentKeys.getFirst());
        for (KeyRing.Key each : keys.keys()) {
            byte[] key = each.getEncoded();
            if (key != null && currentKeys.stream().noneMatch(other -> Arrays.equals(other, key))) {
                var _ = keys.remove(key);
            }
        }
    }

    /**
     * Returns the gossip configuration for this node.
     *
     * @param dataPath the node's local underlay address
     * @param advertise the address at which other nodes reach this host
     */
    public GossipConfig config(String dataPath, String advertise) throws IOException {
        Assignments assignments = membership.assignments().orElseThrow();
        boolean isManager = assignments.view().raftId() > 0;
        boolean isLocal = isLocalAddress(advertise);
        GossipConfig config = GossipConfig.named(assignments.view().name())
                .label(assignments.view().swarm())
                .listen(new HostPort(isLocal ? advertise : dataPath, GossipConfig.DEFAULT_PORT).toString())
                .encrypted(keys)
                .seeds(membership.managers().stream()
                        .map(InetSocketAddress::getHostString)
                        // A worker can share its address with a manager, which then has the default port.
                        .filter(host -> !isManager || !host.equals(advertise))
                        .limit(GossipConfig.MAX_SEEDS)
                        .map(host -> new HostPort(host, GossipConfig.DEFAULT_PORT))
                        .toList());
        return isLocal ? config : config.advertise(advertise);
    }

    private static boolean isLocalAddress(String address) throws IOException {
        InetAddress parsed = InetAddress.getByName(address);
        return parsed.isLoopbackAddress() || NetworkInterface.getByInetAddress(parsed) != null;
    }

    @Override
    public void close() {
        membership.removeListener(listener);
        keys.close();
    }
}
