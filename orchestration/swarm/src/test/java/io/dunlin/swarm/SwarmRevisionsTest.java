package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.swarm.SwarmException.Reason;
import io.dunlin.swarm.assembly.SystemHost;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.manage.Ingress;
import io.dunlin.swarm.manage.ManagedSwarm;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests conditional updates and the reasons of rejections. Nothing is scheduled. */
@Tag("slow")
class SwarmRevisionsTest {
    private static final String ADDRESS = "198.18.0.1";
    private static final Map<String, String> LABELS = Map.of("team", "shop");
    private static final ServiceDefinition WEB =
            ServiceDefinition.of(ServiceSpec.named("web")).tasks(TaskSpec.image("nginx:1"));

    private final Host host = SystemHost.get();
    private MemoryClusterMember member;
    private SwarmGossip gossip;
    private OverlayNode node;
    private Swarm swarm;

    @BeforeEach
    void start() throws IOException {
        member = new MemoryManagers(host, IpamConfig.defaults(), 4789)
                .join("m", new InetSocketAddress(IpAddress.parse(ADDRESS).toInetAddress(), 2377), Role.MANAGER);
        gossip = SwarmGossip.of(member, host);
        node = new SwarmManagers(member, host)
                .startNode(
                        SwarmSettings.complete(
                                NodeConfig.named("m").dataPath(ADDRESS), member, gossip.config(ADDRESS, ADDRESS)),
                        NodeOptions.DEFAULT,
                        new MemoryPlatform((_, _) -> true));
        swarm = new ManagedSwarm(member, host, node, NodeLiveness.of(member, host, node), Map::of);
        Ingress.create(member.requireManager(), host);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
        gossip.close();
    }

    private static void assertRejected(Reason reason, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        SwarmException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void aNodeIsUpdatedOnlyAtItsCurrentIndex() throws IOException {
        long index = swarm.member("m").revision().index();

        SwarmMember after = swarm.updateMember("m", index, SwarmRole.MANAGER, Availability.DRAIN, LABELS);

        assertThat(after.labels()).isEqualTo(LABELS);
        assertThat(after.availability()).isEqualTo(Availability.DRAIN);
        assertThat(after.ipAddress()).map(Object::toString).contains(ADDRESS);
        assertRejected(
                Reason.OUT_OF_SEQUENCE,
                "update out of sequence",
                () -> swarm.updateMember("m", index, SwarmRole.MANAGER, Availability.ACTIVE, Map.of()));
        assertRejected(
                Reason.INVALID,
                "last manager",
                () -> swarm.updateMember(
                        "m", after.revision().index(), SwarmRole.WORKER, Availability.PAUSE, Map.of()));
        assertThat(swarm.member("m").revision()).isEqualTo(after.revision());
    }

    @Test
    void servicesAreUpdatedAndRevertedAtTheirCurrentIndex() throws IOException {
        long first = swarm.createService(WEB.network("ingress")).revision().index();
        SwarmService second = swarm.updateService(null, "web", first, web -> web.tasks(TaskSpec.image("nginx:2")));
        long index = second.revision().index();
        assertThat(second.previous().orElseThrow().tasks()).isEqualTo(WEB.tasks());
        assertRejected(Reason.OUT_OF_SEQUENCE, "web", () -> swarm.revertService("web", first));

        SwarmService reverted = swarm.revertService("web", index);
        assertThat(reverted.tasks()).isEqualTo(WEB.tasks());

        long last = reverted.revision().index();
        assertThat(swarm.updateService(null, "web", last, web -> web.annotations(LABELS))
                        .revision()
                        .index())
                .isEqualTo(last + 1);
    }

    @Test
    void secretsAreRelabeledAtTheirCurrentIndexAndLimitedInSize() throws IOException {
        SwarmSecret secret = swarm.createSecret("word", new byte[32 << 10]);
        assertThat(swarm.updateSecret("word", 1, Map.of(), new byte[32 << 10])).isEqualTo(secret);

        assertThat(swarm.updateSecret(secret.id(), 1, LABELS, null).revision().index())
                .isEqualTo(2);
        assertThat(swarm.secret("word").labels()).isEqualTo(LABELS);
        assertRejected(Reason.OUT_OF_SEQUENCE, "secret word", () -> swarm.updateSecret("word", 1, Map.of(), null));
        assertRejected(Reason.INVALID, "other content", () -> swarm.updateSecret("word", 2, LABELS, new byte[1]));
        assertThatThrownBy(() -> swarm.createSecret("big", new byte[SwarmSecret.MAX_BYTES + 1]))
                .isInstanceOf(IllegalArgumentException.class);
        assertRejected(Reason.INVALID, "does not fit", () -> {
            for (int i = 0; i < 13; i++) {
                swarm.createSecret("big" + i, new byte[SwarmSecret.MAX_BYTES]);
            }
        });
        assertThat(swarm.secrets()).hasSize(13);
    }

    @Test
    void aConfigKeepsItsContentWhenItsLabelsChange() throws IOException {
        byte[] content = {1, 2};
        StoredConfig config = swarm.createConfig("My_Stack_site.conf", content, Map.of());
        StoredConfig after = swarm.updateConfig(config.id(), config.revision().index(), LABELS, content);
        assertThat(after.labels()).isEqualTo(LABELS);
        assertThat(after.revision().index()).isEqualTo(config.revision().index() + 1);
        assertThat(swarm.configContent(config.id())).isEqualTo(content);
    }

    @Test
    void rejectionsHaveReasons() throws IOException {
        List<PublishedPort> ports = List.of(PublishedPort.tcp(8080, 80));
        SwarmNetworkSpec front = SwarmNetworkSpec.named("front").subnet("10.9.0.0/24");
        swarm.createNetwork(front);
        swarm.createSecret("word", new byte[1]);
        swarm.createService(WEB.network("front")
                .published(ports)
                .tasks(TaskSpec.image("nginx").secret(TaskSecret.named("word"))));

        assertRejected(Reason.ALREADY_EXISTS, "web", () -> swarm.createService(WEB.network("front")));
        assertRejected(Reason.ALREADY_EXISTS, "front", () -> swarm.createNetwork(front));
        assertRejected(Reason.ALREADY_EXISTS, "word", () -> swarm.createSecret("word", new byte[1]));
        assertRejected(
                Reason.IN_USE,
                "8080",
                () -> swarm.createService(WEB.spec(ServiceSpec.named("api")).published(ports)));
        assertRejected(
                Reason.IN_USE,
                "10.9.0.0",
                () -> swarm.createNetwork(SwarmNetworkSpec.named("b").subnet("10.9.0.0/24")));
        assertRejected(Reason.IN_USE, "web", () -> swarm.removeNetwork("front", false));
        assertRejected(Reason.IN_USE, "web", () -> swarm.removeSecret("word"));
        assertRejected(Reason.NOT_FOUND, "none", () -> swarm.service(null, "none"));
        assertRejected(Reason.NOT_FOUND, "none", () -> swarm.member("none"));
        assertRejected(Reason.NOT_FOUND, "none", () -> swarm.config("none"));
        assertRejected(Reason.NOT_FOUND, "none", () -> swarm.createService(WEB.network("none")));
        assertRejected(Reason.NOT_FOUND, "none", () -> swarm.logs("none", LogQuery.ALL));
        assertRejected(Reason.INVALID, "no previous", () -> swarm.revertService("web", 1));
    }

    @Test
    void previousDefinitionsCountTowardsTheSizeOfTheState() {
        Map<String, String> large = Map.of("client", "x".repeat(1 << 20));
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 40; i++) {
                        swarm.createService(WEB.spec(ServiceSpec.named("s" + i)).annotations(large));
                        swarm.updateService(null, "s" + i, service -> service.annotations(Map.of()));
                    }
                })
                .hasMessageContaining("the total size of the swarm's services");
    }

    @Test
    void aThousandServicesWithoutNetworksFitInTheStateAndInTheIngressNetwork() throws IOException {
        TaskSpec tasks = TaskSpec.image("registry.example/team/app:1.0@sha256:" + "0".repeat(64))
                .set(TaskOption.ISOLATED, true)
                .set(TaskOption.TEMPLATES, true);
        for (int i = 0; i < 1000; i++) {
            swarm.createService(ServiceDefinition.of(ServiceSpec.named("shop_" + i))
                    .tasks(tasks)
                    .label("traefik.http.routers.app.rule", "x".repeat(500))
                    .annotations(Map.of("client", "x".repeat(500))));
        }
        assertThat(swarm.services()).hasSize(1000);
        assertThat(swarm.allTasks()).hasSize(1000).allMatch(SwarmTask::isPending);
    }
}
