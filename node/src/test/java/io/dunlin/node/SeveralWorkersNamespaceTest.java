package io.dunlin.node;

import static io.dunlin.node.PolicyNodes.IPV4;
import static io.dunlin.node.PolicyNodes.IPV6;
import static io.dunlin.node.PolicyNodes.TIMEOUT_MILLIS;
import static io.dunlin.node.PolicyNodes.endpoint;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.NodeConfig.SocketKind;
import io.dunlin.tcp.sockets.OverlayDatagramSocket;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests access rules and multicast on nodes with four workers, between a TUN device and sockets. Each test uses enough
 * flows for a packet and its reply to meet different workers.
 * <pre>
 *   n1: db.1 .2 (TUN), near .3 (sockets)        n2: far .4 (sockets)
 * </pre>
 */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SeveralWorkersNamespaceTest {
    private static final Duration TIMEOUT = Duration.ofMillis(TIMEOUT_MILLIS);
    private static final int FLOWS = 16;
    private static final int FRAGMENTED = 5000;
    private static final String GROUP = "239.1.2.3";

    /** Listens on TCP port 80, and sends each datagram for the group's port 5007 to the group's port 5008. */
    private static final String SERVER = """
            import socket
            listener = socket.create_server(("::", 80), family=socket.AF_INET6, dualstack_ipv6=True, backlog=256)
            s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            s.bind(('', 5007))
            s.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton('239.1.2.3') + bytes(4))
            print('ready')
            while True:
                data = s.recv(65535)
                socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(data, ('239.1.2.3', 5008))
            """;

    /** Opens TCP connections and UDP flows to port 7 of a host, and waits for a reply on each. */
    private static final String CLIENT = """
            import socket, sys
            for _ in range(int(sys.argv[2])):
                assert socket.create_connection((sys.argv[1], 7), 30).recv(1)
                s = socket.socket(socket.AF_INET6 if ':' in sys.argv[1] else socket.AF_INET, socket.SOCK_DGRAM)
                s.settimeout(30)
                s.sendto(b'a', (sys.argv[1], 7))
                assert len(s.recv(65535)) == int(sys.argv[3])
            """;

    private final LoopbackNodes loopback = new LoopbackNodes();
    private final List<OverlayNode> nodes = new ArrayList<>();
    private NamespaceLab lab;
    private OverlayNetwork here;
    private OverlayNetwork there;
    private Endpoint db;
    private Endpoint near;
    private Endpoint far;

    @BeforeEach
    void start() throws IOException {
        Hosts.assumePossible("python3");
        lab = new NamespaceLab(1500);
        lab.namespace("db");
        here = startNode(1);
        there = startNode(2);
        db = here.attach(
                endpoint("db.1", 2).service("db").namespace(lab.path("db").toString()));
        near = here.attach(endpoint("near", 3).sockets());
        far = there.attach(endpoint("far", 4).sockets());
        PolicyNodes.awaitEndpoints(here, there);
        assertThat(lab.start("db", "python3", "-uc", SERVER).inputReader().readLine())
                .isEqualTo("ready");
    }

    private OverlayNetwork startNode(int number) throws IOException {
        String name = "n" + number;
        nodes.add(loopback.start(loopback.config(name, "127.0.209." + number)
                .socket(SocketKind.LINUX)
                .workers(4)
                .gossip(loopback.gossip(name))));
        return nodes.getLast().network(PolicyNodes.NETWORK, NetworkOptions.DEFAULT.multicast());
    }

    @AfterEach
    void stop() throws IOException {
        for (OverlayNode node : nodes) {
            node.close();
        }
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void everyWorkerEnforcesTheRulesAndHealthChecksNeedNone() throws IOException {
        here.policies().set("db", AccessPolicy.allowFrom("nobody"));
        assertThat(here.services().probe("db.1", HealthCheck.tcp(80))).isTrue();
        assertThat(here.policies().denied("db")).isZero();

        for (Endpoint allowed : List.of(near, far)) {
            Endpoint denied = allowed.equals(near) ? far : near;
            here.policies()
                    .set(
                            "db",
                            AccessPolicy.allowFrom("endpoint=" + allowed.spec().name() + ":80"));
            for (int flow = 0; flow < FLOWS; flow++) {
                String address = (flow % 2 == 0 ? IPV4 : IPV6) + 2;
                PolicyNodes.dial(allowed, address, 80).close();
                assertThatThrownBy(() -> PolicyNodes.dial(denied, address, 80)).isInstanceOf(ConnectException.class);
            }
        }
    }

    @Test
    void repliesPassWhicheverWorkerSawTheRequest() throws Exception {
        here.policies().set("db", AccessPolicy.allowFrom("nobody"));
        for (Endpoint server : List.of(near, far)) {
            try (ServerSocket listener = server.serverSocketFactory().createServerSocket(7);
                    OverlayDatagramSocket datagrams = server.datagramSocket(7)) {
                listener.setSoTimeout(TIMEOUT_MILLIS);
                for (IpAddress address : server.spec().addresses()) {
                    Process client =
                            lab.start("db", "python3", "-c", CLIENT, "" + address, "" + FLOWS, "" + FRAGMENTED);
                    for (int flow = 0; flow < FLOWS; flow++) {
                        try (Socket accepted = listener.accept()) {
                            accepted.getOutputStream().write(1);
                        }
                        datagrams.send(
                                new byte[FRAGMENTED], datagrams.receive(TIMEOUT).sender());
                    }
                    assertThat(client.waitFor()).isZero();
                }
            }
        }
        assertThat(here.policies().denied("db")).isZero();
    }

    @Test
    void socketsAndATunDeviceShareAGroupUnderRules() throws IOException {
        here.policies().set("db", AccessPolicy.allowFrom("endpoint=far:5007"));
        var group = new InetSocketAddress(GROUP, 5007);
        try (OverlayDatagramSocket nearMember = near.datagramSocket(5008);
                OverlayDatagramSocket farMember = far.datagramSocket(5008)) {
            nearMember.joinGroup(group.getAddress());
            farMember.joinGroup(group.getAddress());
            await(() -> db.groups().joined().contains(IpAddress.parse(GROUP)));
            MulticastTest.awaitVteps(here, GROUP, 1);
            MulticastTest.awaitVteps(there, GROUP, 1);

            for (int flow = 0; flow < FLOWS; flow++) {
                try (OverlayDatagramSocket denied = near.datagramSocket(0);
                        OverlayDatagramSocket allowed = far.datagramSocket(0)) {
                    denied.send(new byte[1], group);
                    allowed.send(new byte[FRAGMENTED + flow], group);
                    assertThat(nearMember.receive(TIMEOUT).toBytes()).hasSize(FRAGMENTED + flow);
                    assertThat(farMember.receive(TIMEOUT).toBytes()).hasSize(FRAGMENTED + flow);
                }
            }
            await(() -> here.policies().denied("db") == FLOWS);
        }
    }
}
