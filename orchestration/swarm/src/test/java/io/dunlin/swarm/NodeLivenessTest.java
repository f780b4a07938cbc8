package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.swarm.assembly.SystemHost;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.health.SwarmProblems;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A manager whose gossip has never met the swarm's other node. */
class NodeLivenessTest {
    private static final String ADDRESS = "198.18.0.1";
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final Host host = SystemHost.get();
    private final AtomicLong uptime = new AtomicLong();
    private MemoryClusterMember manager;
    private SwarmGossip gossip;
    private OverlayNode node;
    private SwarmProblems problems;

    @BeforeEach
    void start() throws IOException {
        var managers = new MemoryManagers(host, IpamConfig.defaults(), 4789);
        var address = new InetSocketAddress(IpAddress.parse(ADDRESS).toInetAddress(), 2377);
        manager = managers.join("m", address, Role.MANAGER);
        gossip = SwarmGossip.of(manager, host);
        NodeConfig config = NodeConfig.named("m").dataPath(ADDRESS);
        node = new SwarmManagers(manager, host)
                .startNode(
                        SwarmSettings.complete(config, manager, gossip.config(ADDRESS, ADDRESS)),
                        NodeOptions.DEFAULT,
                        new MemoryPlatform((_, _) -> true));
        var stopped = new Host(Clock.fixed(NOW, ZoneOffset.UTC), uptime::get, host.pause(), host.random());
        problems = new SwarmProblems(manager, stopped, NodeLiveness.of(manager, stopped, node), Map::of);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
        gossip.close();
    }

    private void addWorker(String name, Duration age) throws IOException {
        long since = NOW.minus(age).toEpochMilli();
        var worker = NodeEntry.of(name + "-id", name, Role.WORKER, ClusterState.ENCRYPTED_LEVEL, since);
        assertThat(manager.change(new Command.AddNode(worker, ""))).isEqualTo(Outcome.DONE);
    }

    private List<String> kindsOf(String subject) {
        return problems.get().stream()
                .filter(problem -> problem.subject().equals(subject))
                .map(Problem::kind)
                .toList();
    }

    @Test
    void aNodeIsNotDownUntilItHasHadTimeToConnect() throws IOException {
        addWorker("old", Duration.ofDays(1));
        addWorker("new", Duration.ofSeconds(14));
        uptime.set(Duration.ofSeconds(14).toNanos());
        assertThat(kindsOf("node old")).containsExactly(Problem.WAITING);

        uptime.set(Duration.ofSeconds(15).toNanos());
        assertThat(kindsOf("node old")).containsExactly(Problem.NODE);
        assertThat(kindsOf("node new")).containsExactly(Problem.WAITING);
    }

    @Test
    void aNodeThatHasFailedIsDownAtOnce() throws IOException {
        addWorker("failed", Duration.ZERO);
        var liveness = new NodeLiveness(manager.node(), Set.of(), Set.of("failed"), true);

        List<NodeEntry> down = manager.requireManager().read(state -> liveness.down(state, NOW.toEpochMilli()));

        assertThat(down).extracting(NodeEntry::name).containsExactly("failed");
    }
}
