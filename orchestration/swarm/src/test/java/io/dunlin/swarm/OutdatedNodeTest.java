package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.swarm.assembly.SystemHost;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.health.SwarmProblems;
import io.dunlin.swarm.manage.ManagedSwarm;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A running manager in a swarm whose other node is down, and was last seen with version 0.7.0. */
class OutdatedNodeTest {
    private static final String ADDRESS = "198.18.0.1";

    private final Host host = SystemHost.get();
    private MemoryClusterMember manager;
    private SwarmGossip gossip;
    private OverlayNode node;

    @BeforeEach
    void start() throws IOException {
        var managers = new MemoryManagers(host, IpamConfig.defaults(), 4789);
        var address = new InetSocketAddress(IpAddress.parse(ADDRESS).toInetAddress(), 2377);
        manager = managers.join("m", address, Role.MANAGER);
        commit(new Command.AddNode(NodeEntry.of("o", "outdated", Role.WORKER, ClusterState.HEARTBEAT_LEVEL, 0), ""));
        commit(new Command.CreateNetwork(NetworkEntry.of("n", "old")));
        gossip = SwarmGossip.of(manager, host);
        node = new SwarmManagers(manager, host)
                .startNode(
                        SwarmSettings.complete(
                                NodeConfig.named("m").dataPath(ADDRESS), manager, gossip.config(ADDRESS, ADDRESS)),
                        NodeOptions.DEFAULT,
                        new MemoryPlatform((_, _) -> true));
        node.health().include(new SwarmProblems(manager, host, NodeLiveness.of(manager, host, node), Map::of));
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
        gossip.close();
    }

    private void commit(Command command) throws IOException {
        assertThat(manager.change(command)).isEqualTo(Outcome.DONE);
    }

    @Test
    void healthAndRefusedChangesNameAManagerThatBlocksTheRaise() throws IOException {
        commit(new Command.AddNode(NodeEntry.of("x", "lost", Role.MANAGER, ClusterState.MIN_LEVEL - 1, 0), ""));
        Swarm swarm = new ManagedSwarm(manager, host, node, NodeLiveness.of(manager, host, node), Map::of);

        assertThat(node.health().problems())
                .anyMatch(each ->
                        each.subject().equals("manager lost") && each.detail().contains("node demote lost"));
        assertThatThrownBy(() -> swarm.removeNetwork("old", false)).hasMessageContaining("upgrade \"lost\"");
        assertThatThrownBy(() -> swarm.createSecret("word", new byte[1])).hasMessageContaining("upgrade \"lost\"");

        swarm.setRole("lost", SwarmRole.WORKER);
        swarm.createSecret("word", new byte[1]);
        assertThat(node.health().problems()).noneMatch(each -> each.subject().equals("manager lost"));
    }

    @Test
    void aStoredNetworkIsEncryptedAlthoughTheNodeKeepsTheSwarmInItsFormat() throws IOException {
        Swarm swarm = new ManagedSwarm(manager, host, node, NodeLiveness.of(manager, host, node), Map::of);
        OverlayNetwork network = node.network(NetworkSpec.named("old").encrypted());

        assertThat(manager.requireManager()
                        .<Boolean>read(state -> state.network("n").orElseThrow().awaitsEncryption()))
                .isTrue();
        assertThat(network.spec().isEncrypted()).isTrue();
        assertThat(network.mtu()).isEqualTo(1408);
        assertThat(swarm.networks())
                .filteredOn(each -> each.name().equals("old"))
                .singleElement()
                .matches(SwarmNetwork::isEncrypted);
        assertThat(node.health().problems()).anyMatch(each -> each.detail().contains("too old for this swarm"));

        commit(new Command.RemoveNode("o", true));
        assertThat(node.health().problems()).noneMatch(each -> each.subject().equals("node outdated"));
    }
}
