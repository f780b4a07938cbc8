package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.tcp.UdpFlow;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * External clients query a UDP service through an ingress node. The backend on another node sees the clients' real
 * addresses.
 * <pre>
 *   203.0.113.10:4000 ── ingress at n1 ── VIP 10.0.0.80:53 ══ n2 ── names.1 10.0.0.3:5353
 *   [2001:db8::10]:4000                   VIP [fd00::80]:53              [fd00::3]:5353
 * </pre>
 */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class ExternalDatagramsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ServiceSpec NAMES = ServiceSpec.named("names")
            .vip("10.0.0.80")
            .vip("fd00::80")
            .port(ServicePort.udp(53).to(5353));

    private final LoopbackNodes loopback = new LoopbackNodes();

    private OverlayNode start(String name, String address, boolean isEncrypted) throws IOException {
        GossipConfig gossip = loopback.gossip(name);
        return loopback.start(loopback.config(name, address)
                .names(NamesConfig.DEFAULT.upstream(UpstreamConfig.of(List.of()))) // no upstream DNS servers
                .gossip(isEncrypted ? gossip.encrypted(KeyRing.of("k".repeat(16).getBytes(UTF_8))) : gossip));
    }

    private static NetworkSpec network(boolean isEncrypted) {
        NetworkSpec network =
                NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").subnet("fd00::/64");
        return isEncrypted ? network : network.plaintext();
    }

    private static UdpFlow open(Endpoint ingress, String client, String vip) {
        return SocketStack.of(ingress.socketHost())
                .withUdp(udp -> Objects.requireNonNull(
                        udp.openFrom(IpAddress.parse(client), 4000, IpAddress.parse(vip), 53, () -> {})));
    }

    private static void send(Endpoint ingress, UdpFlow flow, byte[] data) {
        boolean isSent = SocketStack.of(ingress.socketHost()).withUdp(_ -> flow.send(ByteBuffer.wrap(data)));
        assertThat(isSent).isTrue();
    }

    private static byte[] receive(Endpoint ingress, UdpFlow flow) {
        var received = new ArrayList<byte[]>();
        await(() -> SocketStack.of(ingress.socketHost()).withUdp(_ -> {
            byte[] next = flow.poll();
            return next != null && received.add(next);
        }));
        return received.getFirst();
    }

    private static void asks(Endpoint ingress, OverlayDatagramSocket backend, String client, String vip)
            throws IOException {
        UdpFlow flow = open(ingress, client, vip);
        for (int i = 0; i < 3; i++) {
            send(ingress, flow, ("question " + i).getBytes(UTF_8));
            OverlayDatagramSocket.Datagram question = backend.receive(TIMEOUT);
            assertThat(question.toBytes()).asString(UTF_8).isEqualTo("question " + i);
            assertThat(IpAddress.of(question.sender().getAddress())).hasToString(client);
            assertThat(question.sender().getPort()).isEqualTo(4000);
            backend.send(("answer " + i).getBytes(UTF_8), question.sender());
            assertThat(receive(ingress, flow)).asString(UTF_8).isEqualTo("answer " + i);
        }
        for (int length : new int[] {4000, 20_000, 65_487}) { // larger than the network's MTU, so fragmented
            var question = new byte[length];
            Arrays.fill(question, (byte) length);
            send(ingress, flow, question);
            OverlayDatagramSocket.Datagram asked = backend.receive(TIMEOUT);
            assertThat(asked.toBytes()).isEqualTo(question);
            assertThat(IpAddress.of(asked.sender().getAddress())).hasToString(client);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theBackendOfAnotherNodeSeesTheClientAndAnswersIt(boolean isEncrypted) throws Exception {
        try (var one = start("n1", "127.0.96.1", isEncrypted);
                var two = start("n2", "127.0.96.2", isEncrypted)) {
            OverlayNetwork onOne = one.network(network(isEncrypted));
            OverlayNetwork onTwo = two.network(network(isEncrypted));
            Endpoint ingress = onOne.attach(EndpointSpec.named("ingress-n1")
                    .address("10.0.0.2")
                    .address("fd00::2")
                    .sockets());
            ingress.actAsIngress();
            Endpoint names = onTwo.attach(EndpointSpec.named("names.1")
                    .address("10.0.0.3")
                    .address("fd00::3")
                    .service("names")
                    .sockets());
            onOne.service(NAMES);
            await(() -> isReady(onOne) && isReady(onTwo));
            try (var backend = names.datagramSocket(5353)) {
                asks(ingress, backend, "203.0.113.10", "10.0.0.80");
                asks(ingress, backend, "2001:db8::10", "fd00::80");
            }
            UdpFlow refused = open(ingress, "203.0.113.11", "10.0.0.80");
            send(ingress, refused, new byte[1]);
            await(() -> SocketStack.of(ingress.socketHost()).withUdp(_ -> refused.takeRefusal()));
        }
    }

    private static boolean isReady(OverlayNetwork network) {
        var service = ServiceNodes.service(network, "names");
        return service != null && service.backends().size() == 1;
    }

    @Test
    void aBackendOnTheIngressNodeSeesTheClientToo() throws Exception {
        try (var one = start("n1", "127.0.96.1", false)) {
            OverlayNetwork network = one.network(network(false));
            Endpoint ingress = network.attach(
                    EndpointSpec.named("ingress-n1").address("10.0.0.2").sockets());
            ingress.actAsIngress();
            Endpoint names = network.attach(EndpointSpec.named("names.1")
                    .address("10.0.0.3")
                    .service("names")
                    .sockets());
            network.service(NAMES);
            await(() -> isReady(network));
            try (var backend = names.datagramSocket(5353)) {
                asks(ingress, backend, "203.0.113.10", "10.0.0.80");
            }
        }
    }
}
