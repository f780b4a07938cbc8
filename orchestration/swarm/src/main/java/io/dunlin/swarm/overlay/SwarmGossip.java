package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Provides the gossip configuration of a swarm node. The managers supply the gossip key and act as seeds. The key is
 * rotated whenever a node is removed, and the previous one is retired a minute later.
 */
public final class SwarmGossip implements AutoCloseable {
    private final ClusterMember membership;
    private final ManagedGossipKeys keys;
    private final Consumer<Assignments> listener;

    private SwarmGossip(ClusterMember membership, ManagedGossipKeys keys) {
        this.membership = membership;
        this.keys = keys;
        this.listener = next -> keys.update(next.view().removals(), next.gossipKeys());
    }

    /** Starts tracking the gossip keys. The node must already have received its assignments. */
    public static SwarmGossip of(ClusterMember membership, Host host) {
        Assignments first = membership.assignments().orElseThrow();
        var gossip =
                new SwarmGossip(membership, new ManagedGossipKeys(first.view().removals(), first.gossipKeys(), host));
        membership.addListener(gossip.listener);
        return gossip;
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
                .encrypted(keys.ring())
                .seeds(seeds(isManager, advertise));
        return isLocal ? config : config.advertise(advertise);
    }

    private List<HostPort> seeds(boolean isManager, String advertise) {
        Stream<HostPort> managers = membership.managers().stream()
                .map(InetSocketAddress::getHostString)
                // A worker can share its address with a manager, which then has the default port.
                .filter(host -> !isManager || !host.equals(advertise))
                .map(host -> new HostPort(host, GossipConfig.DEFAULT_PORT));
        // A member's address is more likely to be outdated, so it is used only if it may be needed.
        Stream<HostPort> others = membership.rememberedMembers().stream()
                .filter(_ -> !isManager && !membership.reachesManagers())
                .map(member -> new HostPort(member.getHostString(), member.getPort()));
        return Stream.concat(managers, others)
                .distinct()
                .limit(GossipConfig.MAX_SEEDS)
                .toList();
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
