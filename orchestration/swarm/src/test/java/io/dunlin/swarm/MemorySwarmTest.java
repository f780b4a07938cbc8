package io.dunlin.swarm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.dunlin.cluster.manager.Roster;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus;
import io.dunlin.testkit.Await;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the in-memory swarm that users can run in their own tests. */
@Tag("slow")
class MemorySwarmTest {
    private final MemorySwarm swarm = MemorySwarm.start();
    private SwarmNode one;
    private SwarmNode two;

    @BeforeEach
    void twoNodes() throws IOException {
        one = swarm.manager("host1");
        two = swarm.worker("host2");
    }

    @AfterEach
    void end() throws IOException {
        swarm.close();
    }

    private static Endpoint attach(SwarmNode node, String network, String name) throws IOException {
        return node.network(network).attach(EndpointSpec.named(name).inMemory());
    }

    private static boolean passes(Endpoint from, Endpoint to) {
        IpAddress source = from.spec().addresses().getFirst();
        IpAddress target = to.spec().addresses().getFirst();
        from.packets()
                .write(IpPacket.udp(source, 4000, target, 7, "Hello".getBytes(UTF_8))
                        .bytes());
        return hears(to.packets());
    }

    private static boolean hears(MemoryDevice device) {
        var packet = ByteBuffer.allocate(65_535);
        return device.read(packet) > 0 && new String(packet.array(), 0, packet.position(), UTF_8).contains("Hello");
    }

    @Test
    void carriesPacketsInPlainAndEncryptedNetworks() throws IOException {
        one.swarm().createNetwork(SwarmNetworkSpec.named("plain").plaintext());
        one.swarm().createNetwork(SwarmNetworkSpec.named("secret"));
        assertThat(one.swarm().networks())
                .filteredOn(SwarmNetwork::isEncrypted)
                .map(SwarmNetwork::name)
                .containsOnly("ingress", "secret");
        for (String network : new String[] {"plain", "secret"}) {
            Endpoint web = attach(one, network, "web");
            Endpoint db = attach(two, network, "db");
            Await.await(() -> network + " " + one.overlay().stats(), () -> passes(web, db));
            Await.await(() -> network + " " + two.overlay().stats(), () -> passes(db, web));
        }
    }

    @Test
    void aLargeSwarmDoesNotGossipTheServicesOfItsManagersButListsTheirNodes() throws IOException {
        one.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
        attach(one, "backend", "client");
        attach(two, "backend", "server");
        one.swarm().createService("backend", ServiceSpec.named("early"));
        Await.await(() -> announcers(one, "early").size() == 2);
        for (int i = 0; i < Roster.LARGE_SWARM; i++) {
            attach(swarm.worker("extra" + i), "backend", "resident" + i);
        }

        one.swarm().createService("backend", ServiceSpec.named("late"));
        Await.await(() ->
                !announcers(one, "late").isEmpty() && !announcers(two, "late").isEmpty());
        // A node gossips its rows in order, so an announcement of the service would arrive before this backend.
        two.network("backend")
                .attach(EndpointSpec.named("late.1").service("late").inMemory());
        Await.await(() -> !one.network("backend")
                .services()
                .status("late")
                .orElseThrow()
                .backends()
                .isEmpty());
        assertThat(announcers(one, "late")).containsExactly("host1");
        assertThat(one.swarm().services())
                .hasSize(2)
                .allSatisfy(service -> assertThat(service.nodes()).hasSize(Roster.LARGE_SWARM + 2));
    }

    private static List<String> announcers(SwarmNode node, String service) {
        return node.network("backend")
                .services()
                .status(service)
                .map(ServiceStatus::nodes)
                .orElse(List.of());
    }

    @Test
    void offersServicesOfTheSwarm() throws IOException {
        one.swarm().createNetwork(SwarmNetworkSpec.named("backend").subnet("10.9.0.0/24"));
        SwarmService made = one.swarm().createService("backend", ServiceSpec.named("web"));
        Endpoint client = attach(one, "backend", "client");
        Endpoint server = two.network("backend")
                .attach(EndpointSpec.named("web.1").service("web").inMemory());

        IpAddress vip = made.spec().vips().getFirst();
        Await.await(() -> describe(one), () -> backends(one) == 1);
        Await.await(() -> describe(two), () -> {
            client.packets()
                    .write(IpPacket.udp(client.spec().addresses().getFirst(), 4000, vip, 80, "Hello".getBytes(UTF_8))
                            .bytes());
            return hears(server.packets());
        });
        assertThat(made.network()).isEqualTo("backend");
        assertThat(one.swarm().service(null, "web").backends().getFirst().name())
                .isEqualTo("web.1");
        assertThat(server.spec().addresses()).doesNotContain(vip);

        one.swarm().removeService(null, "web");
        Await.await(
                () -> describe(one),
                () -> two.network("backend").services().all().isEmpty());
    }

    private static String describe(SwarmNode node) {
        return node.overlay().networks() + " " + node.overlay().stats();
    }

    private static int backends(SwarmNode node) {
        return node.network("backend")
                .services()
                .status("web")
                .map(status -> status.backends().size())
                .orElse(0);
    }

    @Test
    void keepsRunningWithoutAPartitionedNode() throws IOException {
        one.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
        Endpoint web = attach(one, "backend", "web");
        Endpoint db = attach(two, "backend", "db");
        Await.await(() -> passes(web, db));

        swarm.cutOff("host2");
        assertThatThrownBy(() -> attach(two, "backend", "another"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no manager is reachable");
        Await.await(() -> one.swarm().toString(), () -> !isUp("host2"));
        one.swarm().createNetwork(SwarmNetworkSpec.named("later"));

        swarm.reconnect("host2");
        Await.await(() -> passes(web, db));
        assertThat(attach(two, "later", "another").spec().addresses()).hasSize(1);
    }

    private boolean isUp(String node) {
        try {
            return one.swarm().member(node).isUp();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void rejectsInvalidRequestsLikeARealSwarm() throws IOException {
        assertThatThrownBy(() -> two.swarm().createNetwork(SwarmNetworkSpec.named("backend")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("this node is not a swarm manager");
        assertThatThrownBy(() -> one.network("backend"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("network backend not found");
        one.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
        assertThatThrownBy(() -> one.swarm().createNetwork(SwarmNetworkSpec.named("Backend")))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> one.swarm().member("host3"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("node host3 not found");
        assertThatThrownBy(() -> one.joinToken(SwarmRole.WORKER))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("an in-memory swarm does not support");
    }

    @Test
    void givesNodesRolesAndLabels() throws IOException {
        assertThat(one.swarm().members())
                .extracting(SwarmMember::name, SwarmMember::role, SwarmMember::isLeader)
                .containsExactlyInAnyOrder(
                        tuple("host1", SwarmRole.MANAGER, true), tuple("host2", SwarmRole.WORKER, false));
        assertThat(one.swarm().setLabels("host2", Map.of("rack", "7")).labels()).containsEntry("rack", "7");
        assertThat(one.swarm().setAvailability("host2", Availability.DRAIN).availability())
                .isEqualTo(Availability.DRAIN);
        assertThat(one.swarm().setRole("host2", SwarmRole.MANAGER).address()).isPresent();
        assertThat(two.swarm().createNetwork(SwarmNetworkSpec.named("backend")).vni())
                .isPositive();
    }

    @Test
    void excludesARemovedNode() throws IOException {
        one.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
        Endpoint db = attach(two, "backend", "db");
        one.swarm().remove("host2", true);
        assertThat(one.swarm().networks())
                .filteredOn(network -> network.name().equals("backend"))
                .allMatch(network -> network.attached().isEmpty());
        assertThatThrownBy(() -> attach(two, "backend", "another")).hasMessageContaining("no part of this swarm");
        assertThat(db.spec().addresses()).hasSize(1);
    }
}
