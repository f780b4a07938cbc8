package io.dunlin.examples;

import io.dunlin.node.EndpointSpec;
import io.dunlin.overlay.Overlay;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;

/**
 * Connects two nodes in one JVM over loopback, and sends an encrypted packet between their endpoints. It needs no TUN device and
 * no privileges:
 * <pre>{@code java -cp examples/target/overlay-node.jar io.dunlin.examples.TwoNodesInOneJvm}</pre>
 */
public final class TwoNodesInOneJvm {
    private TwoNodesInOneJvm() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        try (var left = Overlay.named("left").key(key).address("127.0.0.1").start();
                var right =
                        Overlay.named("right").key(key).join(left.joinAddress()).start()) {
            var alice = left.network().attach(EndpointSpec.named("alice").inMemory());
            var bob = right.network().attach(EndpointSpec.named("bob").inMemory());
            if (left.network().peers().await("bob", Duration.ofSeconds(30)).isEmpty()
                    || right.network()
                            .peers()
                            .await("alice", Duration.ofSeconds(30))
                            .isEmpty()) {
                throw new IOException("the endpoints have not discovered each other");
            }

            var hello = "Hello, Bob".getBytes(StandardCharsets.UTF_8);
            IpAddress from = alice.spec().addresses().getFirst();
            IpAddress to = bob.spec().addresses().getFirst();
            alice.packets().write(IpPacket.udp(from, 7, to, 7, hello).bytes());
            var received = ByteBuffer.allocate(bob.packets().mtu());
            if (bob.packets().read(received, Duration.ofSeconds(5)) == 0) {
                throw new IOException("no packet was received; drop counters: "
                        + right.node().stats().drops());
            }
            var text =
                    StandardCharsets.UTF_8.decode(IpPacket.read(received.flip()).data());
            System.out.println(
                    "bob received \"" + text + "\" over " + right.node().socketKind());
        }
    }
}
