package io.dunlin.node;

import static io.dunlin.node.PolicyNodes.IPV4;
import static io.dunlin.node.PolicyNodes.NETWORK;
import static io.dunlin.node.PolicyNodes.assertAllowed;
import static io.dunlin.node.PolicyNodes.assertRefused;
import static io.dunlin.node.PolicyNodes.awaitEndpoints;
import static io.dunlin.node.PolicyNodes.endpoint;
import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.TableLimits;
import io.dunlin.lb.Backend;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests how policies spread among nodes, and to which endpoints they apply. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class NetworkPoliciesTest {
    private static final AccessPolicy API = AccessPolicy.allowFrom("api");

    private final PolicyNodes nodes = new PolicyNodes(0);

    @AfterEach
    void stop() throws IOException {
        nodes.close();
    }

    private static ServerSocket listen(Endpoint endpoint) throws IOException {
        return endpoint.serverSocketFactory().createServerSocket(5432);
    }

    private static void awaitPolicy(OverlayNetwork network, AccessPolicy policy) {
        await(() -> network.policies().get("db").equals(policy));
    }

    @Test
    void theLargestPolicyReachesAnotherNodeWhichCanRemoveIt() throws IOException {
        OverlayNetwork one = nodes.start(1).network(NETWORK);
        OverlayNetwork two = nodes.start(2).network(NETWORK);
        AccessPolicy largest = AccessPolicy.allowFrom(IntStream.range(0, AccessPolicy.MAX_RULES)
                .mapToObj(i -> ("label=k" + i + "=" + "v".repeat(255)).substring(0, AccessRule.MAX_LENGTH))
                .toArray(String[]::new));
        one.policies().set("DB", largest);
        awaitPolicy(two, largest);
        assertThat(two.policies().all()).containsOnlyKeys("db");

        two.policies().set("db", AccessPolicy.OPEN);
        awaitPolicy(one, AccessPolicy.OPEN);
        assertThat(one.policies().all()).isEmpty();
    }

    @Test
    void rulesOutliveTheirServiceAndTheNodeThatSetThem() throws IOException {
        OverlayNode writer = nodes.start(1);
        OverlayNode other = nodes.start(2);
        OverlayService service = writer.network(NETWORK)
                .service(ServiceSpec.named("db").dnsRoundRobin().policy(API));
        OverlayNetwork two = other.network(NETWORK);
        awaitPolicy(two, API);
        service.close();
        writer.close();
        await(() -> other.peers().all().isEmpty());

        Endpoint stranger = two.attach(endpoint("stranger", 3).sockets());
        try (ServerSocket db =
                listen(two.attach(endpoint("db.1", 2).service("db").sockets()))) {
            assertRefused(stranger, IPV4 + 2, db);
        }
        nodes.joinAt(other);
        awaitPolicy(nodes.start(1).network(NETWORK), API);
    }

    /** The backend is attached before its node has heard from any other, while a client keeps sending to its address. */
    @Test
    void aBackendOnANewNodeIsGuardedFromItsFirstPacket() throws Exception {
        OverlayNetwork one = nodes.start(1).network(NETWORK.plaintext());
        Endpoint stranger = one.attach(endpoint("stranger", 3).inMemory());
        one.remote(RemoteSpec.named("db.static").address(IPV4 + 2).vtep(nodes.address(2)));
        one.policies().set("db", API);
        byte[] packet = Ipv4Packet.of(IPV4 + 3, IPV4 + 2)
                .carrying(Transport.udp(4000, 5432, payload(1)))
                .bytes();

        OverlayNetwork two = nodes.start(2).network(NETWORK.plaintext());
        Endpoint db = two.attach(endpoint("db.1", 2).service("db").inMemory());
        while (two.policies().denied("db") == 0) {
            var _ = stranger.packets().write(ByteBuffer.wrap(packet));
            assertThat(db.packets().read(ByteBuffer.allocate(1500))).isNotPositive();
            assertThat(Thread.interrupted()).as("timed out").isFalse();
        }
        assertThat(db.packets().read(ByteBuffer.allocate(1500))).isNotPositive();
    }

    @Test
    void aServiceThatCannotBeCreatedLeavesThePolicyUnchanged() throws IOException {
        OverlayNetwork network =
                nodes.start(1).network(NetworkSpec.named("full").vni(1).subnet("10.0.0.0/29"));
        for (int host = 2; host < 7; host++) {
            network.attach(EndpointSpec.named("e" + host).address(IPV4 + host).inMemory());
        }
        network.service(ServiceSpec.named("db").dnsRoundRobin().policy(API));
        for (String service : List.of("db", "no-free-vip")) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> network.service(ServiceSpec.named(service).allowFrom("outside")));
        }
        assertThat(network.policies().all()).isEqualTo(Map.of("db", API));
    }

    @Test
    void anEndpointAdmitsTheUnionOfTheServicesThatHaveRules() throws IOException {
        OverlayNetwork network = nodes.start(1).network(NETWORK);
        network.policies().set("db", API);
        network.policies().set("metrics", AccessPolicy.allowFrom("endpoint=scraper"));
        Endpoint api = network.attach(endpoint("api.1", 3).service("api").sockets());
        Endpoint scraper = network.attach(endpoint("scraper", 4).sockets());
        try (ServerSocket db = listen(network.attach(endpoint("db.1", 2).sockets()))) {
            network.services().assign("db.1", List.of("open", "DB"));
            assertAllowed(api, IPV4 + 2, db);
            assertRefused(scraper, IPV4 + 2, db);

            network.services().assign("db.1", List.of("db", "metrics"));
            assertAllowed(api, IPV4 + 2, db);
            assertAllowed(scraper, IPV4 + 2, db);

            network.services().assign("db.1", List.of("metrics"));
            assertRefused(api, IPV4 + 2, db);
            network.services().assign("db.1", List.of());
            assertAllowed(api, IPV4 + 2, db);
        }
    }

    @Test
    void theNextEndpointWithAGuardedAddressIsOpen() throws IOException {
        OverlayNetwork network = nodes.start(1).network(NETWORK);
        network.policies().set("db", API);
        network.attach(endpoint("db.1", 2).service("db").sockets()).close();
        try (ServerSocket next = listen(network.attach(endpoint("next", 2).sockets()))) {
            assertAllowed(network.attach(endpoint("stranger", 3).sockets()), IPV4 + 2, next);
        }
    }

    @Test
    void anExpectedBackendIsGuardedAndRecognizedButGetsNoFlowsUntilItIsAssigned() throws IOException {
        OverlayNetwork network = nodes.start(1).network(NETWORK);
        NetworkServices services = network.services();
        network.service(ServiceSpec.named("db").dnsRoundRobin().policy(API));
        services.expect("DB.1", List.of("db"));
        Endpoint api = network.attach(endpoint("api.1", 3).sockets());
        Endpoint stranger = network.attach(endpoint("stranger", 4).sockets());
        try (ServerSocket db = listen(network.attach(endpoint("db.1", 2).sockets()))) {
            assertRefused(api, IPV4 + 2, db);
            services.expect("api.1", List.of("api"));
            assertAllowed(api, IPV4 + 2, db);

            services.assign("db.1", List.of("alias"));
            assertRefused(stranger, IPV4 + 2, db);
            assertThat(services.readiness("db").apply(backend(services)).isStarting())
                    .isTrue();

            services.assign("db.1", List.of("db"));
            services.assign("db.1", List.of());
            assertThat(backend(services).state()).isEqualTo(Backend.State.HEALTHY);
            assertRefused(stranger, IPV4 + 2, db);

            services.expect("db.1", List.of());
            assertRefused(stranger, IPV4 + 2, db);
            services.assign("db.1", List.of());
            assertAllowed(stranger, IPV4 + 2, db);
        }
    }

    private static ServiceStatus.BackendStatus backend(NetworkServices services) {
        return services.status("db").orElseThrow().backends().getFirst();
    }

    @Test
    void gossipNeitherLoosensNorAddsToTheManagersPolicies() throws IOException {
        OverlayNetwork one = nodes.start(1).network(NETWORK);
        OverlayNetwork two = nodes.start(2).network(NETWORK);
        one.policies().setManaged(Map.of("DB", API, "web", AccessPolicy.OPEN));
        Endpoint stranger = two.attach(endpoint("stranger", 4).sockets());
        for (String service : List.of("db", "alias")) {
            two.policies().set(service, AccessPolicy.allowFrom("endpoint=stranger"));
        }
        two.policies().set("web", API);
        two.policies().set("last", API);
        try (ServerSocket db = listen(one.attach(endpoint("db.1", 2).sockets()));
                ServerSocket web =
                        listen(one.attach(endpoint("web.1", 3).service("web").sockets()))) {
            one.services().assign("db.1", List.of("db", "alias"));
            awaitEndpoints(one, two);
            await(() -> one.policies().get("last").equals(API));
            assertThat(one.policies().all()).containsOnlyKeys("alias", "db", "last");
            assertRefused(stranger, IPV4 + 2, db);
            assertAllowed(stranger, IPV4 + 3, web);
            assertThatIllegalStateException()
                    .isThrownBy(() -> one.policies().set("db", AccessPolicy.OPEN))
                    .withMessageContaining("belongs to the swarm");

            one.policies().setManaged(Map.of("db", AccessPolicy.OPEN));
            assertAllowed(stranger, IPV4 + 2, db);
        }
    }

    @Test
    void gossipNeitherLoosensNorAddsToANodesOwnPolicy() throws IOException {
        OverlayNetwork one = nodes.start(1).network(NETWORK);
        OverlayNetwork two = nodes.start(2).network(NETWORK);
        one.policies().setOwn("DB", API);
        Endpoint stranger = two.attach(endpoint("stranger", 4).sockets());
        Endpoint backend = one.attach(endpoint("db.1", 2).sockets());
        one.services().assign("db.1", List.of("db", "alias"));
        for (String service : List.of("db", "alias")) {
            two.policies().set(service, AccessPolicy.allowFrom("endpoint=stranger", "outside"));
        }
        awaitEndpoints(one, two);
        await(() -> one.policies().all().containsKey("alias"));
        try (ServerSocket db = listen(backend)) {
            assertRefused(stranger, IPV4 + 2, db);
            InetAddress outside = IpAddress.parse("192.0.2.1").toInetAddress();
            assertThat(one.policies().outsideClients(backend).wouldAdmit(IpProtocol.TCP, 5432, outside))
                    .isFalse();
            assertThatIllegalStateException()
                    .isThrownBy(() -> one.policies().set("db", AccessPolicy.OPEN))
                    .withMessageContaining("its own rules");

            one.policies().setOwn("db", API.audit());
            assertAllowed(stranger, IPV4 + 2, db);
            assertThat(one.policies().audited("db")).isPositive();
        }
    }

    @Test
    void aPolicyIsTakenOverIfTheLongestRunningNodeDoesNotAnnounceIt() throws IOException {
        OverlayNode writer = nodes.start(1);
        writer.network(NETWORK).policies().set("db", API);
        try (Gossip idle = Gossip.start(nodes.gossip("idle").tables(TableLimits.DEFAULT))) {
            Table networks = idle.tables().table(NetworkRecord.TABLE);
            await(() -> !networks.rows().isEmpty());
            networks.put("backend", networks.rows().first().value()).join();
            OverlayNode heir = nodes.start(2);
            awaitPolicy(heir.network(NETWORK), API);
            await(() -> networks.rows().size() == 3);

            writer.close();

            await(() -> idle.tables().table(PolicyRecord.TABLE).rows().stream()
                    .anyMatch(
                            row -> row.owner().equals(heir.name()) && row.key().endsWith("/db/0")));
        }
    }
}
