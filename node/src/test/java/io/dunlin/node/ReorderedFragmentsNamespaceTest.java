package io.dunlin.node;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.lb.ServicePort;
import io.dunlin.vxlan.packet.DropReason;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A Python client and server exchange 3,000-byte datagrams through a VIP. Each is sent as three fragments in reverse
 * order, as can happen on a multipath network. Linux reassembles them, and the client accepts only replies from the
 * VIP.
 * <pre>
 *   c 10.0.0.2, queries VIP 10.0.0.80:53     b 10.0.0.11:5353, replies
 *        │                                        │
 *   h1: n1, 192.168.39.1 ─────────────────── h2: n2, 192.168.39.2
 * </pre>
 */
@Timeout(120)
@Tag("slow")
class ReorderedFragmentsNamespaceTest {
    private static final String BACKWARDS = """
            import socket, struct, sys
            def send(source, destination, data, identification):
                udp = struct.pack("!HHHH", source[1], destination[1], 8 + len(data), 0) + data
                raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
                for at in reversed(range(0, len(udp), 1200)):
                    part = udp[at:at + 1200]
                    fragment = at // 8 | (0x2000 if at + 1200 < len(udp) else 0)
                    raw.sendto(struct.pack("!BBHHHBBH4s4s", 0x45, 0, 20 + len(part), identification, fragment, 64, 17, 0,
                        socket.inet_aton(source[0]), socket.inet_aton(destination[0])) + part, destination)
            s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            """;
    private static final String SERVER = BACKWARDS + """
            s.bind(("10.0.0.11", 5353))
            print("ready", flush=True)
            for number in range(1, 1000):
                data, client = s.recvfrom(65536)
                send(("10.0.0.11", 5353), client, data.upper(), number)
            """;
    private static final String CLIENT = BACKWARDS + """
            s.bind(("10.0.0.2", 21234))
            s.settimeout(10)
            for number in range(1, 21):
                data = b"%d: " % number + b"fragments " * 300
                send(("10.0.0.2", 21234), ("10.0.0.80", 53), data, number)
                answer, server = s.recvfrom(65536)
                assert answer == data.upper(), answer[:99]
                assert server == ("10.0.0.80", 53), server
            print("all came")
            """;

    private final Hosts hosts = new Hosts(1500);
    private final OverlayNode[] nodes = new OverlayNode[2];

    @BeforeEach
    void start() throws IOException {
        Hosts.assumePossible("python3");
        for (int i = 0; i < 2; i++) {
            String address = "192.168.39." + (i + 1);
            hosts.lab().host("h" + (i + 1), address + "/24");
            var gossip =
                    GossipConfig.named("n" + (i + 1)).listen(address + ":7946").profile(Profile.local());
            nodes[i] = hosts.start(
                    "h" + (i + 1),
                    NodeConfig.named("n" + (i + 1))
                            .dataPath(address)
                            .gossip(i == 0 ? gossip : gossip.join("192.168.39.1:7946")));
        }
    }

    @AfterEach
    void tearDown() throws IOException {
        hosts.close();
    }

    @Test
    void datagramsInFragmentsOfAnyOrderGetThroughAVipAndBack() throws IOException {
        var spec = NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24");
        var near = nodes[0].network(spec);
        var far = nodes[1].network(spec);
        hosts.lab().namespace("b");
        far.attach(EndpointSpec.named("b")
                .service("dns")
                .address("10.0.0.11")
                .namespace(hosts.lab().path("b").toString())
                .device("eth0"));
        hosts.attach(near, "c", "10.0.0.2");
        near.service(ServiceSpec.named("dns").vip("10.0.0.80").port(ServicePort.parse("53:5353/udp")));
        Process server = hosts.lab().start("b", "/usr/bin/python3", "-c", SERVER);
        assertThat(server.inputReader().readLine()).isEqualTo("ready");
        await(() -> near.services()
                .status("dns")
                .filter(status -> !status.backends().isEmpty())
                .isPresent());
        await(() -> hosts.reaches("c", "10.0.0.11"));
        assertThat(hosts.lab()
                        .run("c", "/usr/bin/python3", "-c", CLIENT)
                        .orFail()
                        .output())
                .isEqualTo("all came\n");
        assertThat(nodes[0].stats().drops()).doesNotContainKey(DropReason.SERVICE_FRAGMENT);
    }
}
