package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests whom a server sees as its caller, on two nodes that share an encrypted network over loopback. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class CallerTest {
    private static final String PREFIX = "127.0.203.";
    private static final NetworkSpec BACKEND = NetworkSpec.named("backend")
            .vni(4096)
            .subnet("10.0.0.0/24")
            .subnet("fd00:a::/64")
            .encrypted();

    private static OverlayNode one;
    private static OverlayNode two;
    private static OverlayNetwork here;
    private static OverlayNetwork there;
    private static Endpoint db;
    private static Endpoint api;
    private static ServerSocket listener;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        one = start("one", 1);
        two = start("two", 2);
        here = one.network(BACKEND);
        there = two.network(BACKEND);
        here.service(ServiceSpec.named("db").vip("10.0.0.80").port(5432));
        db = here.attach(endpoint("db.1", 10).service("db"));
        listener = db.serverSocketFactory().createServerSocket(5432);
        api = there.attach(endpoint("Api.1", 11).service("API"), EndpointOptions.DEFAULT.label("team", "ops"));
        assertThat(here.peers().await("Api.1", Duration.ofMinutes(1))).isPresent();
        await(() -> there.services()
                .status("db")
                .filter(status -> !status.backends().isEmpty())
                .isPresent());
    }

    private static OverlayNode start(String name, int host) throws IOException {
        GossipConfig gossip = GossipConfig.named(name)
                .listen(PREFIX + host)
                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
        return OverlayNode.start(NodeConfig.named(name)
                .dataPath(PREFIX + host)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(host == 1 ? gossip : gossip.join(PREFIX + 1)));
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = one;
                var _ = two) {
            listener.close();
        }
    }

    private static EndpointSpec endpoint(String name, int host) {
        return EndpointSpec.named(name)
                .address("10.0.0." + host)
                .address("fd00:a::" + host)
                .sockets();
    }

    private static Optional<Caller> callerAt(String address) {
        return here.caller(IpAddress.parse(address).toInetAddress());
    }

    /** Accepts the client's connection, and returns its caller. */
    private static Optional<Caller> accept(Socket client) throws IOException {
        try (client;
                Socket accepted = listener.accept()) {
            return here.caller(accepted.getRemoteSocketAddress());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.10", "fd00:a::10", "10.0.0.80"})
    void aClientOnAnotherNodeIsIdentifiedDirectlyAndThroughAVirtualIp(String server) throws IOException {
        Caller caller = accept(api.socketFactory().createSocket(server, 5432)).orElseThrow();

        assertThat(caller.endpoint()).isEqualTo("Api.1");
        assertThat(caller.node()).isEqualTo("two");
        assertThat(caller.network()).isEqualTo("backend");
        assertThat(caller.services()).containsExactly("api");
        assertThat(caller.labels()).isEqualTo(Map.of("team", "ops"));
        assertThat(caller.addresses()).containsExactly(IpAddress.parse("10.0.0.11"), IpAddress.parse("fd00:a::11"));
        assertThat(caller.isEncrypted()).isTrue();
        assertThat(caller.isService("Api")).isTrue();
        assertThat(caller.isService("db")).isFalse();
        assertThat(caller)
                .hasToString(
                        "endpoint Api.1 on node two in network backend, services [api], labels {team=ops}, encrypted");
    }

    @Test
    void aNeighborIsIdentifiedUntilItIsDetached() throws IOException {
        try (Endpoint neighbor = here.attach(endpoint("cron", 12))) {
            assertThat(accept(neighbor.socketFactory().createSocket("db", 5432)).orElseThrow())
                    .hasToString("endpoint cron on node one in network backend, encrypted");
        }
        assertThat(callerAt("10.0.0.12")).isEmpty();
    }

    @Test
    void aBackendThatReachesItselfThroughItsVirtualIpHasNoCaller() throws IOException {
        assertThat(accept(db.socketFactory().createSocket("10.0.0.80", 5432))).isEmpty();
    }

    @Test
    void aClientOfAPublishedPortHasNoCaller() throws IOException, InterruptedException {
        try (var _ = there.ports()
                .open("db", PublishedPort.parse(PREFIX + "2:15432:5432").getFirst())) {
            PeerEndpoint ingress =
                    here.peers().await("ingress-two", Duration.ofMinutes(1)).orElseThrow();
            try (var _ = new Socket(PREFIX + 2, 15_432);
                    Socket accepted = listener.accept()) {
                assertThat(ingress.addresses()).contains(IpAddress.of(accepted.getInetAddress()));
                assertThat(here.caller(accepted.getRemoteSocketAddress())).isEmpty();
                assertThat(there.caller(accepted.getRemoteSocketAddress())).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "10.0.0.80", "10.0.0.200", "192.0.2.7", "::10.0.0.11", "0.0.0.0"})
    void theGatewayAVirtualIpAndUnknownAddressesHaveNoCaller(String address) {
        assertThat(callerAt(address)).isEmpty();
    }

    @Test
    void aSocketAddressWithoutAnIpAddressHasNoCaller() {
        assertThat(here.caller((SocketAddress) null)).isEmpty();
        assertThat(here.caller(InetSocketAddress.createUnresolved("10.0.0.11", 1)))
                .isEmpty();
        assertThat(here.caller(UnixDomainSocketAddress.of("socket"))).isEmpty();
    }

    @Test
    void aChangeOfServicesReachesOtherNodesAndAChangeOfHealthKeepsTheInstance() throws IOException {
        try (var _ = there.attach(endpoint("worker", 13), EndpointOptions.DEFAULT.label("tier", "batch"))) {
            there.services().assign("worker", List.of("jobs", "Mail"));
            await(() -> callerAt("10.0.0.13")
                    .filter(caller -> caller.isService("mail"))
                    .isPresent());
            assertThat(callerAt("10.0.0.13").orElseThrow().labels()).containsEntry("tier", "batch");

            Optional<Caller> before = there.caller(IpAddress.parse("10.0.0.13").toInetAddress());
            there.services().drain("worker", Duration.ofMinutes(1));
            assertThat(there.caller(IpAddress.parse("fd00:a::13").toInetAddress()))
                    .isSameAs(before);
        }
        await(() -> callerAt("10.0.0.13").isEmpty());
    }

    @Test
    void theLabelsOfServicesOverrideThoseOfTheEndpointOnThisNodeOnly() throws IOException {
        here.services().setLabels("Second", Map.of("a", "second", "b", "second"));
        var own = Map.of("a", "own", "b", "own", "c", "own");
        try (var _ = here.attach(endpoint("both", 14), EndpointOptions.DEFAULT.labels(own))) {
            here.services().assign("both", List.of("first", "second"));
            here.services().setLabels("first", Map.of("a", "first"));
            assertThat(callerAt("10.0.0.14").orElseThrow().labels())
                    .isEqualTo(Map.of("a", "first", "b", "second", "c", "own"));

            InetAddress address = IpAddress.parse("10.0.0.14").toInetAddress();
            await(() -> there.caller(address)
                    .filter(caller -> caller.isService("first"))
                    .isPresent());
            assertThat(there.caller(address).orElseThrow().labels()).isEqualTo(own);

            here.services().setLabels("first", Map.of());
            here.services().setLabels("second", Map.of());
            assertThat(callerAt("10.0.0.14").orElseThrow().labels()).isEqualTo(own);
        }
    }

    @Test
    void aStaticEndpointIsIdentifiedOnlyInItsNetworkAndAClosedNetworkKnowsNobody() throws IOException {
        var plain = NetworkSpec.named("plain").vni(4097).subnet("10.0.1.0/24").plaintext();
        var printer = RemoteSpec.named("printer").address("10.0.1.9").vtep(PREFIX + 9);
        InetAddress address = IpAddress.parse("10.0.1.9").toInetAddress();
        OverlayNetwork first = one.network(plain);
        first.remote(printer);
        assertThat(first.caller(address).orElseThrow()).hasToString("endpoint printer (static) in network plain");
        assertThat(here.caller(address)).isEmpty();

        first.close();
        try (OverlayNetwork second = one.network(plain)) {
            assertThat(second.caller(address)).isEmpty();
            second.remote(printer);
            assertThat(second.caller(address)).isPresent();
            assertThat(first.caller(address)).isEmpty();
        }
    }

    @Test
    void aLookupDoesNotWaitForTheNodesLock() throws Exception {
        synchronized (one.parts().lock) {
            assertThat(CompletableFuture.supplyAsync(() -> callerAt("10.0.0.11"))
                            .get(1, TimeUnit.MINUTES))
                    .isPresent();
        }
    }
}
