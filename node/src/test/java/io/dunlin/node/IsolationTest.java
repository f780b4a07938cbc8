package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Tests isolated endpoints on two nodes. An endpoint's addresses in both IP versions end with the same number.
 * <pre>
 *   n1: lonely .2 (isolated, backend of VIP .80), near .3        n2: far .4 (backend of VIP .81)
 * </pre>
 */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class IsolationTest {
    private static final String IPV4 = "10.0.0.";
    private static final String IPV6 = "fd00::";
    private static final String ONE = "127.0.142.1";
    private static final String TWO = "127.0.142.2";
    private static final NetworkSpec NETWORK =
            NetworkSpec.named("shared").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64");

    private final LoopbackNodes loopback = new LoopbackNodes();
    private OverlayNode one;
    private OverlayNode two;
    private OverlayNetwork here;
    private OverlayNetwork there;
    private Endpoint lonely;
    private Endpoint near;
    private Endpoint far;

    @BeforeEach
    void start() throws IOException {
        one = start("n1", ONE);
        two = start("n2", TWO);
        here = one.network(NETWORK);
        there = two.network(NETWORK);
        lonely = here.attach(endpoint("lonely", 2).service("closed"), EndpointOptions.DEFAULT.isolated());
        near = here.attach(endpoint("near", 3));
        far = there.attach(endpoint("far", 4).service("open"));
        here.service(ServiceSpec.named("closed").vip(IPV4 + 80).vip(IPV6 + 80));
        here.service(ServiceSpec.named("open").vip(IPV4 + 81).vip(IPV6 + 81));
        await(() -> hasBackend(here, "open") && hasBackend(there, "closed"));
    }

    @AfterEach
    void stop() throws IOException {
        one.close();
        two.close();
    }

    private OverlayNode start(String name, String address) throws IOException {
        return loopback.start(loopback.config(name, address)
                .names(NamesConfig.DEFAULT.upstream(UpstreamConfig.of(List.of())))
                .gossip(loopback.gossip(name)));
    }

    private static EndpointSpec endpoint(String name, int number) {
        return EndpointSpec.named(name)
                .address(IPV4 + number)
                .address(IPV6 + number)
                .inMemory();
    }

    private static boolean hasBackend(OverlayNetwork network, String service) {
        return network.services()
                .status(service)
                .filter(status -> !status.backends().isEmpty())
                .isPresent();
    }

    private static void send(Endpoint from, String source, String destination, Transport transport) {
        byte[] packet = source.contains(":")
                ? Ipv6Packet.of(source, destination).carrying(transport).bytes()
                : Ipv4Packet.of(source, destination).carrying(transport).bytes();
        assertThat(from.packets().write(ByteBuffer.wrap(packet))).isTrue();
    }

    private long drops(DropReason reason) {
        return one.stats().drops().getOrDefault(reason, 0L);
    }

    private void assertDropped(DropReason reason, Endpoint from, String source, String destination) {
        long before = drops(reason);
        send(from, source, destination, Transport.udp(4000, 80, payload(1)));
        await(() -> drops(reason) == before + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {IPV4, IPV6})
    void noPacketPassesBetweenAnIsolatedEndpointAndItsNetwork(String net) throws InterruptedException {
        for (int destination : List.of(3, 4, 80, 81)) {
            assertDropped(DropReason.ISOLATED, lonely, net + 2, net + destination);
        }
        for (int destination : List.of(2, 80)) {
            assertDropped(DropReason.ISOLATED, near, net + 3, net + destination);
            assertDropped(DropReason.ISOLATED, far, net + 4, net + destination);
        }
        String external = net.equals(IPV4) ? "203.0.113.10" : "2001:db8::10";
        assertDropped(DropReason.SPOOFED_SOURCE, lonely, net + 3, net + 4);
        assertDropped(DropReason.SPOOFED_SOURCE, lonely, external, net + 81);
        assertDropped(DropReason.SPOOFED_SOURCE, near, external, net + 2);

        LoopbackNodes.carries(near, far, 1);
        LoopbackNodes.carries(far, near, 2);
        assertThat(lonely.packets().read(ByteBuffer.allocate(1500))).isNotPositive();
    }

    @Test
    void anIsolatedEndpointResolvesNoNameOfItsNetwork() throws Exception {
        for (String name : List.of("open.", "tasks.open.", "near.", "far.shared.")) {
            assertThat(answers(near, name, Type.A)).as(name).hasSize(1);
            assertThat(answers(lonely, name, Type.A)).as(name).isEmpty();
        }
        assertThat(answers(near, "4.0.0.10.in-addr.arpa.", Type.PTR)).hasSize(1);
        assertThat(answers(lonely, "4.0.0.10.in-addr.arpa.", Type.PTR)).isEmpty();
    }

    private static List<Record> answers(Endpoint from, String name, int type) throws Exception {
        byte[] query = Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN))
                .toWire();
        send(from, from.spec().addresses().getFirst().toString(), IPV4 + 1, Transport.udp(4000, 53, query));
        byte[] packet = LoopbackNodes.read(from);
        return new Message(Arrays.copyOfRange(packet, 28, packet.length)).getSection(Section.ANSWER);
    }

    @Test
    void isolationByNameLastsUntilTheEndpointIsDetached() throws Exception {
        here.isolate("NEAR", true);
        here.isolate("near", false);
        assertThat(here.isIsolated("near")).isTrue();
        assertDropped(DropReason.ISOLATED, near, IPV4 + 3, IPV4 + 4);

        near.close();
        Endpoint again = here.attach(endpoint("near", 3));
        await(() -> there.peers().all().size() == 2);
        assertThat(answers(again, "far.", Type.A)).hasSize(1);
        LoopbackNodes.carries(again, here.attach(endpoint("other", 5)), 1);
    }

    /** A loopback client's address cannot be preserved, so these connections come from the ingress endpoints. */
    @Test
    void theRoutingMeshOfEveryNodeReachesAnIsolatedEndpoint() throws IOException {
        here.isolate("web.1", true);
        Endpoint web = here.attach(EndpointSpec.named("web.1").service("web").sockets());
        here.service(ServiceSpec.named("web"));
        await(() -> hasBackend(there, "web"));
        int port = FreePort.find();
        try (ServerSocket server = web.serverSocketFactory().createServerSocket(80);
                var _ = here.ports().open("web", published(ONE, port));
                var _ = there.ports().open("web", published(TWO, port))) {
            for (String host : List.of(ONE, TWO)) {
                try (var client = new Socket(host, port);
                        Socket accepted = server.accept()) {
                    accepted.getOutputStream().write(7);
                    assertThat(client.getInputStream().read()).isEqualTo(7);
                }
            }
        }
        assertThat(here.isIsolated("web.1")).isTrue();
    }

    private static PublishedPort published(String host, int port) {
        return new PublishedPort(IpProtocol.TCP, IpAddress.parse(host), port, 80, false, PortOptions.DEFAULT);
    }
}
