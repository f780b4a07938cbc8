package io.dunlin.metrics;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The nodes host1 and host2, on addresses unique to this test run. They share the encrypted network "backend" and its
 * service "web", which has one backend on each node.
 */
record ExampleNodes(OverlayNode first, OverlayNode second) implements AutoCloseable {
    private static final long PID = ProcessHandle.current().pid();

    static ExampleNodes start() throws IOException {
        OverlayNode first = start(1);
        try {
            var nodes = new ExampleNodes(first, start(2));
            nodes.fill();
            return nodes;
        } catch (IOException | RuntimeException | Error e) {
            first.close();
            throw e;
        }
    }

    private static String address(int host) {
        return "127." + (64 + (PID >> 8) % 64) + "." + PID % 256 + "." + host;
    }

    private static OverlayNode start(int number) throws IOException {
        var gossip = GossipConfig.named("host" + number)
                .listen(address(number))
                .profile(Profile.local())
                .encrypted(KeyRing.of("k".repeat(32).getBytes(UTF_8)));
        return OverlayNode.start(NodeConfig.named("host" + number)
                .dataPath(address(number))
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(number == 1 ? gossip : gossip.join(address(1))));
    }

    private void fill() throws IOException {
        for (OverlayNode node : new OverlayNode[] {first, second}) {
            int number = node == first ? 1 : 2;
            OverlayNetwork network = node.network(
                    NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24").encrypted());
            network.attach(EndpointSpec.named("web." + number)
                    .address("10.0.0." + (number + 1))
                    .service("web")
                    .inMemory());
        }
        first.networks().getFirst().service(ServiceSpec.named("web").vip("10.0.0.80"));
        await(() -> first.stats() + " " + second.stats(), this::areAcquainted);
    }

    private boolean areAcquainted() {
        return first.networks().getFirst().peers().count() == 1
                && first.waitsFor().isEmpty()
                && first.networks()
                                .getFirst()
                                .services()
                                .all()
                                .getFirst()
                                .backends()
                                .size()
                        == 2;
    }

    /** Sends a 100-byte UDP packet from web.1 to an address in the network. */
    void send(String to) {
        byte[] packet = Ipv4Packet.of("10.0.0.2", to)
                .carrying(Transport.udp(1, 2, Frames.payload(72)))
                .bytes();
        first.networks().getFirst().endpoints().getFirst().packets().write(ByteBuffer.wrap(packet));
    }

    @Override
    public void close() throws IOException {
        try {
            second.close();
        } finally {
            first.close();
        }
    }
}
