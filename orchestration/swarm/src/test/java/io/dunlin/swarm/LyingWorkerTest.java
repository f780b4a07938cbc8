package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dunlin.node.ClusterStats;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A worker with a valid certificate and gossip key announces addresses without asking the managers. */
@Tag("slow")
class LyingWorkerTest {
    private static final String MANAGER = "127.0.139.1";

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @TempDir
    Path directory;

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private <T extends AutoCloseable> T keep(T closeable) {
        open.push(closeable);
        return closeable;
    }

    private SwarmConfig config(String name, int host) {
        String address = "127.0.139." + host;
        NodeConfig node =
                NodeConfig.named(name).dataPath(address).underlayMtu(1500).socket(NodeConfig.SocketKind.PORTABLE);
        return SwarmConfig.of(node, directory.resolve(name)).listen(address);
    }

    @Test
    void itsClaimsAreRefusedAlsoAfterARestartWithoutManagers() throws Exception {
        SwarmNode manager = keep(SwarmNode.init(config("manager", 1)));
        manager.swarm().createNetwork(SwarmNetworkSpec.named("shared").subnet("10.1.0.0/24"));
        manager.swarm().createNetwork(SwarmNetworkSpec.named("other").subnet("10.2.0.0/24"));
        IpAddress vip = manager.swarm()
                .createService("shared", ServiceSpec.named("web"))
                .spec()
                .vips()
                .getFirst();
        String token = manager.joinToken(SwarmRole.WORKER);
        SwarmNode victim = keep(SwarmNode.join(config("victim", 2), token, MANAGER));
        IpAddress db = attach(manager.network("shared"), EndpointSpec.named("db"));
        attach(victim.network("shared"), EndpointSpec.named("client"));
        attach(victim.network("other"), EndpointSpec.named("client"));

        OverlayNode liar = keep(new HostileWorker(config("liar", 3), token, MANAGER, "127.0.139.2"))
                .node();
        OverlayNetwork shared = liar.network(NetworkSpec.named("shared"));
        attach(shared, EndpointSpec.named("stolen").address(db.toString()));
        attach(shared, EndpointSpec.named("vip").address(vip.toString()));
        attach(
                liar.network(NetworkSpec.named("other")),
                EndpointSpec.named("intruder").address("10.2.0.99"));
        var _ = shared.service(ServiceSpec.named("web").vip("10.1.0.200"));
        IpAddress honest = attach(shared, EndpointSpec.named("honest"));

        await(() -> victim.overlay().cluster().toString(), () -> refused(victim) == 4);
        assertThat(victim.network("shared").peers().all())
                .extracting(PeerEndpoint::name, PeerEndpoint::addresses)
                .containsExactly(tuple("db", List.of(db)), tuple("honest", List.of(honest)));
        assertThat(victim.network("other").peers().all()).isEmpty();
        assertThat(victim.network("shared")
                        .services()
                        .status("web")
                        .orElseThrow()
                        .spec()
                        .vips())
                .containsExactly(vip);

        victim.close();
        manager.close();
        OverlayNetwork again =
                keep(SwarmNode.resume(config("victim", 2)).orElseThrow()).network("shared");
        assertThat(again.peers().await("honest", Duration.ofMinutes(1))).isPresent();
        assertThat(again.peers().all()).extracting(PeerEndpoint::name).containsExactly("honest");
    }

    private static long refused(SwarmNode node) {
        return node.overlay().cluster().orElseThrow().refused().getOrDefault(ClusterStats.Refusal.ADDRESS, 0L);
    }

    private static IpAddress attach(OverlayNetwork network, EndpointSpec endpoint) throws IOException {
        return network.attach(endpoint.inMemory()).spec().addresses().getFirst();
    }
}
