package io.dunlin.node;

import static io.dunlin.node.PolicyNodes.IPV4;
import static io.dunlin.node.PolicyNodes.IPV6;
import static io.dunlin.node.PolicyNodes.NETWORK;
import static io.dunlin.node.PolicyNodes.TIMEOUT_MILLIS;
import static io.dunlin.node.PolicyNodes.assertAllowed;
import static io.dunlin.node.PolicyNodes.assertRefused;
import static io.dunlin.node.PolicyNodes.connect;
import static io.dunlin.node.PolicyNodes.endpoint;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.PolicyNodes.Connection;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.UdpFlow;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests every way into a guarded endpoint, on an encrypted network. The rules are set on n2, and enforced by n1. Each
 * test has a new endpoint db.1, so that it inherits no flows.
 * <pre>
 *   n1: db.1 .2 (VIP .80), api.1 .3, near .4        n2: api.2 .5, far .6 (team=ops, backend of VIP .81)
 * </pre>
 */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class PolicyEnforcementTest {
    private static final Duration TIMEOUT = Duration.ofMillis(TIMEOUT_MILLIS);
    private static final int PORT = 5432;

    private final PolicyNodes nodes = new PolicyNodes(20);
    private OverlayNode one;
    private OverlayNetwork here;
    private OverlayNetwork there;
    private Endpoint nearApi;
    private Endpoint farApi;
    private Endpoint near;
    private Endpoint far;
    private Endpoint db;
    private ServerSocket listener;

    @BeforeAll
    void start() throws IOException {
        one = nodes.start(1);
        OverlayNode two = nodes.start(2);
        here = one.network(NETWORK.encrypted());
        there = two.network(NETWORK.encrypted());
        nearApi = here.attach(endpoint("api.1", 3).service("api").sockets());
        near = here.attach(endpoint("near", 4).sockets());
        farApi = there.attach(endpoint("api.2", 5).service("api").sockets());
        far = there.attach(endpoint("far", 6).service("cache").sockets(), EndpointOptions.DEFAULT.label("team", "ops"));
        there.service(ServiceSpec.named("db").vip(IPV4 + 80).vip(IPV6 + 80));
        there.service(ServiceSpec.named("cache").vip(IPV4 + 81).vip(IPV6 + 81));
        await(() -> one.waitsFor().isEmpty() && two.waitsFor().isEmpty() && backends(here, "cache") == 1);
    }

    @AfterAll
    void stop() throws IOException {
        nodes.close();
    }

    @BeforeEach
    void attach() throws IOException {
        db = here.attach(endpoint("db.1", 2).service("db").sockets());
        listener = db.serverSocketFactory().createServerSocket(PORT);
        PolicyNodes.awaitEndpoints(here, there);
        await(() -> backends(here, "db") == 1 && backends(there, "db") == 1);
    }

    @AfterEach
    void detach() throws IOException {
        set(AccessPolicy.OPEN);
        db.close();
        await(() -> backends(there, "db") == 0);
    }

    private static int backends(OverlayNetwork network, String service) {
        return network.services()
                .status(service)
                .map(status -> status.backends().size())
                .orElse(0);
    }

    private void allow(String... rules) {
        set(AccessPolicy.allowFrom(rules));
    }

    private void set(AccessPolicy policy) {
        there.policies().set("db", policy);
        await(() -> here.policies().get("db").equals(policy));
    }

    private void assertDenied(Endpoint from, String address) {
        long before = here.policies().denied("db");
        long drops = one.stats().drops().getOrDefault(DropReason.DENIED, 0L);
        assertRefused(from, address, listener);
        await(() -> here.policies().denied("db") > before
                && one.stats().drops().getOrDefault(DropReason.DENIED, 0L) > drops);
    }

    @ParameterizedTest
    @ValueSource(strings = {IPV4 + 2, IPV4 + 80, IPV6 + 2, IPV6 + 80})
    void rulesApplyAtTheVipAndAtTheOwnAddressForNeighborsAndOtherNodes(String address) throws IOException {
        allow("api:5432/tcp");
        assertAllowed(nearApi, address, listener);
        assertAllowed(farApi, address, listener);
        assertDenied(near, address);
        assertDenied(far, address);
        try (ServerSocket otherPort = db.serverSocketFactory().createServerSocket(22)) {
            assertRefused(farApi, address, otherPort);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "cache, 10.0.0.2",
        "endpoint=FAR, 10.0.0.2",
        "label=team=ops:5000-6000, fd00::2",
        "10.0.0.6/31, 10.0.0.2",
        "[fd00::6]:5432, fd00::2"
    })
    void eachKindOfSourceSelectsItsEndpoints(String rule, String address) throws IOException {
        allow(rule, "outside", "api/udp");
        assertAllowed(far, address, listener);
        assertDenied(farApi, address);
    }

    @ParameterizedTest
    @ValueSource(strings = {IPV4, IPV6})
    void fragmentedDatagramsFollowTheRules(String net) throws IOException {
        allow("api:53/udp");
        var target = new InetSocketAddress(net + 2, 53);
        try (OverlayDatagramSocket server = db.datagramSocket(53)) {
            for (Endpoint stranger : List.of(near, far)) {
                long before = here.policies().denied("db");
                try (OverlayDatagramSocket socket = stranger.datagramSocket(0)) {
                    socket.send(new byte[5000], target);
                    await(() -> here.policies().denied("db") > before);
                }
            }
            for (Endpoint api : List.of(nearApi, farApi)) {
                try (OverlayDatagramSocket socket = api.datagramSocket(0)) {
                    socket.send(new byte[6000], target);
                    assertThat(server.receive(TIMEOUT).toBytes()).hasSize(6000);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {IPV4 + 6, IPV4 + 81, IPV6 + 6, IPV6 + 81})
    void repliesToAGuardedEndpointPass(String address) throws IOException {
        allow("api");
        try (ServerSocket cache = far.serverSocketFactory().createServerSocket(6379);
                OverlayDatagramSocket server = far.datagramSocket(53);
                OverlayDatagramSocket client = db.datagramSocket(0)) {
            assertAllowed(db, address, cache);
            client.send(new byte[1], new InetSocketAddress(address, 53));
            server.send(new byte[5000], server.receive(TIMEOUT).sender());
            assertThat(client.receive(TIMEOUT).toBytes()).hasSize(5000);
        }
    }

    @Test
    void theFirstRuleResetsOnlyTheInboundConnectionsThatItDoesNotAllow() throws IOException {
        try (ServerSocket cache = far.serverSocketFactory().createServerSocket(6379);
                Connection opened = connect(db, IPV4 + 81, cache);
                Connection allowed = connect(farApi, IPV4 + 80, listener);
                Connection denied = connect(far, IPV4 + 80, listener)) {
            allow("api");
            opened.server().getOutputStream().write(7);
            assertThat(opened.client().getInputStream().read()).isEqualTo(7);
            opened.assertCarriesData();
            allowed.assertCarriesData();
            assertResetAfterWriting(denied.server(), denied.client());
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void removingARuleResetsItsConnectionsAtBothEnds(boolean isLocal, boolean clientWrites) throws IOException {
        allow("api", "cache");
        try (Connection revoked = connect(isLocal ? nearApi : farApi, IPV4 + 80, listener);
                Connection kept = connect(far, IPV4 + 80, listener)) {
            revoked.assertCarriesData();
            allow("cache");
            if (clientWrites) {
                assertResetAfterWriting(revoked.client(), revoked.server());
            } else {
                assertResetAfterWriting(revoked.server(), revoked.client());
            }
            kept.assertCarriesData();
        }
    }

    /** A probe has an old sequence number, with which a RST would be ignored. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aKeepAliveProbeWithoutARuleResetsBothEnds(boolean isLocal, boolean clientProbes) throws IOException {
        Endpoint api = isLocal ? nearApi : farApi;
        allow("api");
        try (Connection revoked = connect(api, IPV4 + 80, listener)) {
            allow("cache");
            var _ = SocketStack.of((clientProbes ? api : db).socketHost()).withTcp(tcp -> {
                tcp.connections().forEach(TcpConnection::probePeer);
                return true;
            });

            for (Socket end : List.of(revoked.client(), revoked.server())) {
                assertThatThrownBy(() -> end.getInputStream().read()).isInstanceOf(SocketException.class);
            }
        }
    }

    private static void assertResetAfterWriting(Socket writer, Socket reader) {
        // A delayed acknowledgment may reset the connection even before the write.
        assertThatThrownBy(() -> {
                    writer.getOutputStream().write(1);
                    var _ = writer.getInputStream().read();
                })
                .isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> reader.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    @Test
    void auditModeOnlyCounts() throws IOException {
        set(AccessPolicy.allowFrom("api").audit());
        long denied = here.policies().denied("db");
        long audited = here.policies().audited("db");
        try (Connection allowed = connect(farApi, IPV4 + 2, listener)) {
            allowed.assertCarriesData();
            assertThat(here.policies().audited("db")).isEqualTo(audited);
        }
        assertAllowed(far, IPV4 + 2, listener);
        await(() -> here.policies().audited("db") > audited);
        assertThat(here.policies().denied("db")).isEqualTo(denied);
    }

    /** A loopback client's address cannot be preserved, so these connections come from the ingress endpoints. */
    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "1, true"})
    void onlyOutsideAdmitsTheClientsOfAPublishedPort(int node, boolean isOnHost) throws IOException {
        String address = nodes.address(node);
        int port = FreePort.find();
        var published =
                new PublishedPort(IpProtocol.TCP, IpAddress.parse(address), port, PORT, isOnHost, PortOptions.DEFAULT);
        try (var _ = (node == 1 ? here : there).ports().open("db", published)) {
            PolicyNodes.awaitEndpoints(here, there);
            allow("10.0.0.0/24", "fd00::/64", "endpoint=ingress-n" + node, "outside:443");
            long before = here.policies().denied("db");
            try (var _ = new Socket(address, port)) {
                await(() -> here.policies().denied("db") > before);
            }
            allow("outside:5432");
            try (Connection client = PolicyNodes.accept(new Socket(address, port), listener)) {
                client.assertCarriesData();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSubnetMatchesThePreservedAddressOfAnExternalClient(boolean isLocal) throws IOException {
        allow("203.0.113.0/24:53");
        Endpoint ingress = isLocal ? near : far;
        ingress.actAsIngress();
        try (OverlayDatagramSocket server = db.datagramSocket(53)) {
            long before = here.policies().denied("db");
            sendAs(ingress, "198.51.100.10");
            await(() -> here.policies().denied("db") > before);
            sendAs(ingress, "203.0.113.10");
            assertThat(server.receive(TIMEOUT).sender().getHostString()).isEqualTo("203.0.113.10");

            allow("outside");
            sendAs(ingress, "198.51.100.11");
            assertThat(server.receive(TIMEOUT).sender().getHostString()).isEqualTo("198.51.100.11");
        }
    }

    private static void sendAs(Endpoint ingress, String client) {
        boolean isSent = SocketStack.of(ingress.socketHost()).withUdp(udp -> {
            UdpFlow flow = udp.openFrom(IpAddress.parse(client), 4000, IpAddress.parse(IPV4 + 80), 53, () -> {});
            return Objects.requireNonNull(flow).send(ByteBuffer.allocate(1));
        });
        assertThat(isSent).isTrue();
    }
}
