package io.dunlin.node;

import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NodeConfig.SocketKind;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * Starts nodes in this JVM on loopback. Each has its own address in 127.0.0.0/8, and all use the same port. Endpoints
 * are in memory, so no privileges are needed.
 */
final class LoopbackNodes {
    private static final Duration THIRTY_SECONDS = Duration.ofSeconds(30);

    private final int port = FreePort.find();
    private String seed = "";

    int port() {
        return port;
    }

    /** Returns the base configuration, which has no gossip. */
    NodeConfig config(String name, String address) {
        return NodeConfig.named(name)
                .dataPath(address)
                .port(port)
                .underlayMtu(1500)
                .socket(SocketKind.PORTABLE);
    }

    /** Returns a gossip configuration that joins the other nodes. */
    GossipConfig gossip(String name) {
        var gossip = GossipConfig.named(name).listen("127.0.0.1:0").profile(Profile.local());
        return seed.isEmpty() ? gossip : gossip.join(seed);
    }

    /** Makes subsequently started nodes join {@code member} (host and port) instead of the first node. */
    void joinAt(String member) {
        seed = member;
    }

    /** Starts a gossiping node. The first node is the seed for later ones. */
    OverlayNode start(NodeConfig config) throws IOException {
        return start(config, NodeOptions.DEFAULT);
    }

    OverlayNode start(NodeConfig config, NodeOptions options) throws IOException {
        OverlayNode node = OverlayNode.start(config, options);
        if (seed.isEmpty()) {
            seed = HostPort.text(node.parts().membership.member().orElseThrow().address());
        }
        return node;
    }

    /** Sends a packet between two endpoints, using {@code number} as its port, and checks that it arrives unchanged. */
    static void carries(Endpoint from, Endpoint to, int number) throws InterruptedException {
        byte[] packet = Ipv4Packet.of(
                        from.spec().addresses().getFirst().toString(),
                        to.spec().addresses().getFirst().toString())
                .carrying(Transport.udp(1, number, payload(100)))
                .bytes();
        assertThat(from.packets().write(ByteBuffer.wrap(packet))).isTrue();
        assertThat(read(to)).as("packet %d for %s", number, to.spec().name()).isEqualTo(packet);
    }

    /** Waits for the endpoint's next packet. */
    static byte[] read(Endpoint endpoint) throws InterruptedException {
        var into = ByteBuffer.allocate(65_535);
        assertThat(endpoint.packets().read(into, THIRTY_SECONDS))
                .as("a packet for " + endpoint.spec().name())
                .isPositive();
        var packet = new byte[into.position()];
        into.flip().get(packet);
        return packet;
    }
}
