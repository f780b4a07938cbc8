package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.LossyRelay;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that TCP data arrives intact despite packet loss, duplication and delay. Each node uses one of the relay's
 * addresses as its peer's VTEP.
 * <pre>
 *   w1 [eth0 10.0.0.2]                                                            w2 [eth0 10.0.0.3]
 *        |  TUN                                                                        |  TUN
 *   h1 node A, 192.168.39.1 ---- relay, 192.168.39.11 and .12, on the bridge ---- h2 node B, 192.168.39.2
 * </pre>
 */
@SuppressWarnings("NullAway.Init") // each test initializes the fields
@Tag("slow")
class LossyUnderlayNamespaceTest {
    private static final NetworkSpec BACKEND =
            NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24");

    private Hosts hosts;
    private LossyRelay relay;
    private OverlayNode nodeB;

    @AfterEach
    void tearDown() throws IOException {
        try {
            if (relay != null) {
                relay.close();
            }
        } finally {
            if (hosts != null) {
                hosts.close();
            }
        }
    }

    /** Starts the relay and both nodes, and returns each node's network. */
    private List<OverlayNetwork> start(LossyRelay.Faults faults) throws IOException {
        Hosts.assumePossible("socat");
        hosts = new Hosts(1500);
        var lab = hosts.lab()
                .host("h1", "192.168.39.1/24")
                .host("h2", "192.168.39.2/24")
                .host("relay", "192.168.39.11/24", "192.168.39.12/24");
        relay = LossyRelay.start(
                NetworkNamespace.of(lab.path("relay")),
                vtep("192.168.39.1"),
                vtep("192.168.39.11"),
                vtep("192.168.39.12"),
                vtep("192.168.39.2"),
                faults,
                null,
                42);
        OverlayNode a = hosts.start("h1", NodeConfig.named("a").dataPath("192.168.39.1"));
        nodeB = hosts.start("h2", NodeConfig.named("b").dataPath("192.168.39.2"));
        OverlayNetwork onA = a.network(BACKEND);
        OverlayNetwork onB = nodeB.network(BACKEND);
        onA.remote(RemoteSpec.named("w2").address("10.0.0.3").vtep("192.168.39.11"));
        onB.remote(RemoteSpec.named("w1").address("10.0.0.2").vtep("192.168.39.12"));
        hosts.attach(onB, "w2", "10.0.0.3");
        return List.of(onA, onB);
    }

    @Test
    void bytesArriveAsTheyWereSent() throws IOException {
        List<OverlayNetwork> networks = start(new LossyRelay.Faults(0.005, 0.01, 0.01, 0));
        hosts.attach(networks.getFirst(), "w1", "10.0.0.2");
        var lab = hosts.lab();

        Transfer.of(LongTests.either(30, 2000))
                .from(lab, "w1")
                .to("w2", "10.0.0.3")
                .check();
        Transfer.of(LongTests.either(5, 200))
                .from(lab, "w2")
                .to("w1", "10.0.0.2")
                .check();

        assertThat(relay.faults()).isGreaterThan(100);
        assertThat(nodeB.stats().drops()).isEmpty();
    }

    /**
     * The TCP checksum detects every single-bit error in a segment; the data path's validation detects those in the
     * preceding headers.
     */
    @Test
    void socketsWithoutDeviceCarryBytesAsTheyWereSent() throws Exception {
        List<OverlayNetwork> networks = start(new LossyRelay.Faults(0.005, 0.01, 0.01, 0.002));
        Endpoint app = networks.getFirst()
                .attach(EndpointSpec.named("w1").address("10.0.0.2").sockets());
        Process echo = hosts.lab().start("w2", "socat", "-t20", "TCP4-LISTEN:80,reuseaddr", "EXEC:cat");
        try (Socket socket = SocketsNamespaceTest.dial(app.socketFactory(), IpAddress.parse("10.0.0.3"), 80)) {
            EchoedBytes.check(socket, LongTests.either(20, 1000) * 1_000_000L);
        }
        assertThat(echo.waitFor()).isZero();
        assertThat(relay.faults()).isGreaterThan(100);
    }

    private static InetSocketAddress vtep(String address) {
        return new InetSocketAddress(address, NodeConfig.VXLAN_PORT);
    }
}
