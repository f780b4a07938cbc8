package io.dunlin.examples;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.RemoteSpec;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Connects two nodes in one JVM over loopback, and sends a packet between their endpoints. It needs no TUN device and
 * no privileges:
 * <pre>{@code java -cp examples/target/overlay-node.jar io.dunlin.examples.TwoNodesInOneJvm}</pre>
 */
public final class TwoNodesInOneJvm {
    private TwoNodesInOneJvm() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var backend = NetworkSpec.named("backend").vni(4096).subnet("10.0.0.0/24");
        // Set the underlay MTU explicitly: all of 127.0.0.0/8 is local, but no interface has the address 127.0.0.2, so
        // the MTU cannot be detected.
        try (var left = OverlayNode.start(
                        NodeConfig.named("left").dataPath("127.0.0.1").underlayMtu(1500));
                var right = OverlayNode.start(
                        NodeConfig.named("right").dataPath("127.0.0.2").underlayMtu(1500))) {
            var leftNet = left.network(backend);
            leftNet.remote(RemoteSpec.named("bob").address("10.0.0.3").vtep("127.0.0.2"));
            var alice = leftNet.attach(
                    EndpointSpec.named("alice").address("10.0.0.2").inMemory());

            var rightNet = right.network(backend);
            rightNet.remote(RemoteSpec.named("alice").address("10.0.0.2").vtep("127.0.0.1"));
            var bob = rightNet.attach(
                    EndpointSpec.named("bob").address("10.0.0.3").inMemory());

            var hello = "Hello, Bob".getBytes(StandardCharsets.UTF_8);
            alice.packets()
                    .write(IpPacket.udp(IpAddress.parse("10.0.0.2"), 7, IpAddress.parse("10.0.0.3"), 7, hello)
                            .bytes());
            var received = ByteBuffer.allocate(bob.packets().mtu());
            if (bob.packets().read(received, Duration.ofSeconds(5)) == 0) {
                throw new IOException("no packet was received; drop counters: "
                        + right.stats().drops());
            }
            var text =
                    StandardCharsets.UTF_8.decode(IpPacket.read(received.flip()).data());
            System.out.println("bob received \"" + text + "\" over " + right.socketKind());
        }
    }
}
