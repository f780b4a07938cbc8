package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lets self-assigning nodes choose the same addresses while they are apart, and then lets them meet. */
@Timeout(120)
class AddressConflictTest {
    private static final String SUBNET = "10.7.0.0/28";
    private static final int PORT = 80;

    private final PartitionedNodes cluster = new PartitionedNodes();
    private final Set<InetAddress> cutOff = cluster.cutOff;
    private final List<OverlayNode> nodes = cluster.nodes;

    @AfterEach
    void stopNodes() throws IOException {
        cluster.close();
    }

    @Test
    void theLoserMovesWithItsListenersAndItsRules() throws Exception {
        OverlayNetwork first = start(false);
        OverlayNetwork second = start(true);
        Endpoint api = first.attach(EndpointSpec.named("api1").service("api").sockets());
        Endpoint db = attachAt(second, address(api), spec -> spec.service("db"));
        Endpoint other = first.attach(EndpointSpec.named("other").sockets());
        second.policies().set("db", AccessPolicy.allowFrom("api"));
        IpAddress contested = address(api);
        try (ServerSocket wildcard = db.serverSocketFactory().createServerSocket(PORT);
                ServerSocket bound =
                        db.serverSocketFactory().createServerSocket(PORT + 1, 1, contested.toInetAddress());
                Socket before = connect(db, db);
                Socket _ = wildcard.accept();
                var datagrams = db.datagramSocket(PORT)) {
            cutOff.clear();
            awaitRoute(first, db);
            awaitRoute(second, other);

            assertThat(address(api)).isEqualTo(contested).isNotEqualTo(address(db));
            assertThatThrownBy(() -> before.getInputStream().read()).isInstanceOf(SocketException.class);
            for (ServerSocket listener : List.of(wildcard, bound)) {
                try (Socket _ = api.socketFactory().createSocket(db.spec().name(), listener.getLocalPort());
                        Socket accepted = listener.accept()) {
                    assertThat(second.caller(accepted.getRemoteSocketAddress()))
                            .map(Caller::endpoint)
                            .contains("api1");
                }
            }
            api.datagramSocket(0)
                    .send(
                            new byte[] {42},
                            InetSocketAddress.createUnresolved(db.spec().name(), PORT));
            assertThat(datagrams.receive(Duration.ofMinutes(1)).toBytes()).containsExactly(42);
            assertThatThrownBy(() -> connect(other, db)).isInstanceOf(ConnectException.class);
            assertThat(fatal(nodes.get(1))).isEmpty();
        }
    }

    @Test
    void anAddressThatANameHasLostIsNotDialedUnderThatName() throws Exception {
        OverlayNetwork first = start(false);
        OverlayNetwork second = start(false);
        Endpoint client =
                first.attach(EndpointSpec.named("client").address("10.7.0.2").sockets());
        Endpoint web =
                second.attach(EndpointSpec.named("web").address("10.7.0.3").sockets());
        awaitRoute(first, web);
        InetAddress cached = client.socketHost().resolve("web.net");
        web.close();
        await(() -> first.peers().count() == 0);
        TcpConnection pending = SocketStack.of(client.socketHost())
                .tcpSockets()
                .connect(new InetSocketAddress(cached, PORT), null, () -> {});

        Endpoint db = second.attach(EndpointSpec.named("db").address("10.7.0.3").sockets());
        try (ServerSocket _ = db.serverSocketFactory().createServerSocket(PORT)) {
            awaitRoute(first, db);

            boolean hasFailed =
                    SocketStack.of(client.socketHost()).withTcp(_ -> pending.failure() == TcpFailure.UNREACHABLE);
            assertThat(hasFailed).isTrue();
            assertThatThrownBy(() -> client.socketFactory().createSocket(cached, PORT))
                    .isInstanceOf(NoRouteToHostException.class)
                    .hasMessageContaining("10.7.0.3 no longer belongs to web.net");
            var inDomain = InetAddress.getByAddress("web.shop.svc", cached.getAddress());
            assertThatThrownBy(() -> client.socketFactory().createSocket(inDomain, PORT))
                    .hasMessageContaining("10.7.0.3 no longer belongs to web.shop.svc");
            connect(client, db).close();
            client.socketFactory().createSocket("10.7.0.3", PORT).close();
        }
    }

    @Test
    void aConnectionEndsBeforeItsAddressMeansAnotherCaller() throws Exception {
        OverlayNetwork first = start(false);
        OverlayNetwork second = start(false);
        Endpoint server =
                first.attach(EndpointSpec.named("server").address("10.7.0.2").sockets());
        Endpoint guest =
                second.attach(EndpointSpec.named("guest").address("10.7.0.3").sockets());
        awaitRoute(first, guest);
        awaitRoute(second, server);
        try (ServerSocket listener = server.serverSocketFactory().createServerSocket(PORT);
                Socket _ = connect(guest, server);
                Socket _ = listener.accept()) {
            cutOff.add(nodes.getLast().dataPath().toInetAddress());
            await(() -> first.peers().all().getFirst().isHeld());
            first.attach(EndpointSpec.named("admin").address("10.7.0.3").sockets());

            List<TcpConnection> remaining = SocketStack.of(server.socketHost()).withTcp(TcpStack::connections);
            assertThat(remaining).isEmpty();
            assertThat(first.services().zone().orElseThrow().addressesOf("guest"))
                    .isEmpty();

            cutOff.clear();
            await(() -> fatal(nodes.get(0)).contains("10.7.0.3 belongs to endpoint guest on node n2"));
            awaitRoute(first, guest);
            assertThat(fatal(nodes.get(1))).isEmpty();
        }
    }

    @Test
    void theNewerOfTwoServicesMovesToAnotherVirtualIp() throws Exception {
        OverlayNetwork first = start(false);
        OverlayService auth = first.service(ServiceSpec.named("auth"));
        List<IpAddress> contested = auth.vips();
        OverlayNetwork second = start(true);
        OverlayService audit = second.service(ServiceSpec.named("audit"));
        for (int i = 0; !audit.vips().equals(contested); i++) {
            audit.close();
            audit = second.service(ServiceSpec.named("audit" + i));
        }

        cutOff.clear();
        await(() ->
                first.services().all().size() == 2 && second.services().all().size() == 2);

        assertThat(auth.vips()).isEqualTo(contested).isNotEqualTo(audit.vips());
        assertThat(first.services().status(audit.name()).orElseThrow().spec().vips())
                .isEqualTo(audit.vips());
    }

    @Test
    void anOlderEndpointAndAVirtualIpYieldToAddressesThatCannotMove() throws Exception {
        OverlayNetwork first = start(false);
        OverlayNetwork second = start(true);
        Endpoint web = first.attach(EndpointSpec.named("web1").sockets());
        OverlayService service = first.service(ServiceSpec.named("web"));
        Endpoint one = second.attach(
                EndpointSpec.named("one").address(address(web).toString()).inMemory());
        Endpoint two = second.attach(EndpointSpec.named("two")
                .address(service.vips().getFirst().toString())
                .inMemory());

        cutOff.clear();
        awaitRoute(first, one);
        awaitRoute(first, two);

        assertThat(List.of(address(web), service.vips().getFirst(), address(one), address(two)))
                .doesNotHaveDuplicates();
    }

    @Test
    void aLoserInAFullSubnetIsNotLiveUntilAnAddressIsFree() throws Exception {
        OverlayNetwork first = start(false);
        Endpoint late = start(true).attach(EndpointSpec.named("late").sockets());
        for (int i = 0; i < 13; i++) {
            first.attach(EndpointSpec.named("e" + i).inMemory());
        }
        assertThatThrownBy(() -> first.attach(EndpointSpec.named("extra").sockets()))
                .hasMessageContaining("no free address");

        cutOff.clear();
        await(() -> fatal(nodes.get(1)).contains("no free address"));
        assertThat(late.explain("e0:80").cause().orElseThrow()).contains("belongs to endpoint");

        first.endpoints().getLast().close();
        awaitRoute(first, late);
        await(() -> fatal(nodes.get(1)).isEmpty());
    }

    @Test
    void foundersWithDifferentSubnetsKeepTheirServicesAndTheNewerIsNotLive() throws Exception {
        OverlayNetwork first = start(false);
        OverlayNetwork second = start(true, "10.8.0.0/28", NodeOptions.DEFAULT.selfAssigning());
        second.service(ServiceSpec.named("web"));
        List<IpAddress> vips = first.service(ServiceSpec.named("web")).vips();
        Endpoint client = second.attach(EndpointSpec.named("client").sockets());

        cutOff.clear();
        await(() -> fatal(nodes.get(1)).contains(SUBNET) && first.peers().count() == 1);

        assertThat(fatal(nodes.get(0))).isEmpty();
        assertThat(first.services().status("web").orElseThrow().spec().vips()).isEqualTo(vips);
        assertThat(client.explain("db:80").cause().orElseThrow())
                .contains("other members are in an older or larger one");
    }

    @Test
    void oneOldMemberYieldsToALargerNetworkAndNewcomersJoinThatOne() throws Exception {
        String larger = "10.8.0.0/28";
        start(true);
        cluster.seed = "192.0.2.2";
        OverlayNetwork second = start(false, larger, NodeOptions.DEFAULT.selfAssigning());
        OverlayNetwork third = start(false, larger, NodeOptions.DEFAULT.selfAssigning());
        Endpoint web = second.attach(EndpointSpec.named("web").sockets());
        Endpoint client = third.attach(EndpointSpec.named("client").sockets());
        awaitRoute(third, web);
        awaitRoute(second, client);

        cutOff.clear();
        await(() -> nodes.stream().anyMatch(node -> !fatal(node).isEmpty()));

        assertThat(fatal(nodes.get(1)) + fatal(nodes.get(2))).isEmpty();
        assertThat(fatal(nodes.get(0))).contains(larger);
        // A new node waits for gossip to settle, which takes only 100 ms here: too little to meet both seeds on a busy
        // machine.
        OverlayNode newcomer = cluster.start(false, NodeOptions.DEFAULT.selfAssigning());
        await(() -> newcomer.pools().networks().stream()
                .anyMatch(network -> network.subnets().contains(larger)));
        awaitRoute(open(newcomer, larger), web);
        try (ServerSocket _ = web.serverSocketFactory().createServerSocket(PORT)) {
            connect(client, web).close();
        }
    }

    @Test
    void anEndpointThatOutranksAVirtualIpStaysLiveUntilTheServiceCanMove() throws Exception {
        OverlayNetwork first = start(false);
        OverlayService service = first.service(ServiceSpec.named("web"));
        for (int i = 0; i < 12; i++) {
            first.attach(EndpointSpec.named("e" + i).inMemory());
        }
        OverlayNetwork second = start(true);
        Endpoint fixed = second.attach(EndpointSpec.named("fixed")
                .address(service.vips().getFirst().toString())
                .sockets());

        cutOff.clear();
        await(() -> nodes.get(0).health().problems().toString().contains("belongs to endpoint fixed"));
        awaitRoute(first, fixed);
        assertThat(first.services().status("web")).isEmpty();
        assertThat(fatal(nodes.get(1))).isEmpty();

        first.endpoints().getLast().close();
        await(() -> second.services().status("web").isPresent());
        await(() -> !nodes.get(0).health().problems().toString().contains("virtual IP"));
    }

    @Test
    void anOrdinaryNodeGetsAddressesAfterTheFounderHasLeft() throws Exception {
        start(false);
        OverlayNetwork daemon = start(false, SUBNET, NodeOptions.DEFAULT);
        await(() -> !nodes.getLast().peers().all().isEmpty());
        nodes.getFirst().close();

        Endpoint endpoint = attachWhenAnswered(daemon, "db1");

        assertThat(daemon.service(ServiceSpec.named("db")).vips()).hasSize(1).doesNotContain(address(endpoint));
    }

    @Test
    void aFailedProgramIsAProblemOnlyIfItLeavesAServiceWithoutBackends() throws Exception {
        OverlayNetwork first = start(false);
        first.service(ServiceSpec.named("web"));
        Endpoint successor =
                start(false).attach(EndpointSpec.named("web2").service("web").sockets());
        awaitRoute(
                first,
                start(false).attach(EndpointSpec.named("web3").service("web").sockets()));
        awaitRoute(first, successor);

        cutOff.add(nodes.get(2).dataPath().toInetAddress());
        await(() -> first.peers().all().stream().anyMatch(PeerEndpoint::isHeld)
                && nodes.get(0).health().problems().isEmpty());
        await(() -> nodes.get(2).health().problems().toString().contains("down"));
        assertThat(fatal(nodes.get(2))).isEmpty();

        successor.close();
        await(() -> nodes.get(0).health().problems().toString().contains("no backend is healthy"));
    }

    @Test
    void anAddressThatTurnsOutToBeAVipDuringTheAttachIsChosenAgain() throws Exception {
        OverlayNetwork first = start(false);
        OverlayNetwork second = start(true);
        IpAddress vip = first.service(ServiceSpec.named("web")).vips().getFirst();
        Endpoint trial = attachAt(second, vip, spec -> spec);
        trial.close();
        var attempts = new AtomicInteger();
        cluster.duringAttach = () -> {
            attempts.incrementAndGet();
            cutOff.clear();
            await(() -> second.services().status("web").isPresent());
        };

        Endpoint attached =
                second.attach(EndpointSpec.named(trial.spec().name()).sockets());

        assertThat(address(attached)).isNotEqualTo(vip);
        assertThat(attempts).hasValue(2);
    }

    @Test
    void anOutsideNameWithinTheSubnetIsReported() throws Exception {
        Endpoint client = start(false)
                .attach(EndpointSpec.named("client").address("10.7.0.2").sockets());
        InetAddress outside = InetAddress.getByAddress("db.corp.example", new byte[] {10, 7, 0, 9});

        try (Socket socket = client.socketFactory().createSocket()) {
            assertThatThrownBy(() -> socket.connect(new InetSocketAddress(outside, PORT), 1))
                    .hasMessageContainingAll("db.corp.example", "overlaps", SUBNET);
        }
        assertThat(nodes.getFirst().health().problems())
                .anyMatch(problem -> problem.detail().contains("db.corp.example"));
    }

    /** Tries names until the node derives the given address from one. */
    private static Endpoint attachAt(OverlayNetwork network, IpAddress wanted, UnaryOperator<EndpointSpec> change)
            throws IOException {
        for (int i = 0; ; i++) {
            Endpoint endpoint =
                    network.attach(change.apply(EndpointSpec.named("rival" + i)).sockets());
            if (address(endpoint).equals(wanted)) {
                return endpoint;
            }
            endpoint.close();
        }
    }

    private static IpAddress address(Endpoint endpoint) {
        return endpoint.spec().addresses().getFirst();
    }

    private static Socket connect(Endpoint from, Endpoint to) throws IOException {
        return from.socketFactory().createSocket(to.spec().name(), PORT);
    }

    private static void awaitRoute(OverlayNetwork from, Endpoint to) {
        await(() -> from.services()
                .zone()
                .orElseThrow()
                .addressesOf(to.spec().name())
                .equals(Optional.of(to.spec().addresses())));
    }

    private static String fatal(OverlayNode node) {
        return node.health().problems().stream()
                .filter(problem -> problem.kind().equals(Problem.FATAL))
                .map(Problem::detail)
                .collect(Collectors.joining());
    }

    /** The short patience that speeds up a takeover is also each request's timeout, which a busy machine can exceed. */
    private static Endpoint attachWhenAnswered(OverlayNetwork network, String name) throws IOException {
        while (true) {
            try {
                return network.attach(EndpointSpec.named(name).inMemory());
            } catch (AllocationTimeoutException _) {
                // The test's own timeout ends this if no address ever comes.
            }
        }
    }

    private OverlayNetwork start(boolean isCutOff) throws IOException {
        return start(isCutOff, SUBNET, NodeOptions.DEFAULT.selfAssigning());
    }

    private OverlayNetwork start(boolean isCutOff, String subnet, NodeOptions options) throws IOException {
        return open(cluster.start(isCutOff, options), subnet);
    }

    private static OverlayNetwork open(OverlayNode node, String subnet) throws IOException {
        return node.network(NetworkSpec.named("net").subnet(subnet).encrypted());
    }
}
