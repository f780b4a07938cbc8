package io.dunlin.gossip;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.RoutedCluster.Node;
import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.links.Link;
import io.dunlin.links.envelope.Envelope;
import io.dunlin.links.envelope.LinkMessage;
import io.dunlin.links.envelope.LinkMessageCodec;
import io.dunlin.links.envelope.PortFrame;
import io.dunlin.links.envelope.PortFrameCodec;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Sends envelopes that no correct member would, past the authentication, to a running cluster. */
class RouterFuzzTest {
    private static final List<String> NAMES = List.of("n1", "n2", "n3", "stranger");
    private static final int MAX_INPUT = 2000;

    private RoutedCluster cluster = new RoutedCluster(1);

    private void start() {
        cluster = new RoutedCluster(1);
        cluster.ordinary(1);
        cluster.ordinary(2, 1);
        cluster.behindNat(3, 1);
        cluster.converge(ofSeconds(5));
    }

    /** Each four bytes of the input select the header of an envelope and its route, or start a raw link message. */
    @FuzzTest
    void theClusterKeepsWorking(byte[] data) {
        start();
        var in = ByteBuffer.wrap(data, 0, Math.min(data.length, MAX_INPUT));
        while (in.remaining() >= Integer.BYTES) {
            int bits = in.getInt();
            var payload = new byte[Math.min(bits >>> 27, in.remaining())];
            in.get(payload);
            var envelope = new Envelope(
                    List.of(Envelope.Type.values()).get((bits & 7) % 6),
                    NodeIds.of(NAMES.get(bits >> 3 & 3)),
                    (bits & 1 << 5) != 0,
                    NodeIds.of(NAMES.get(bits >> 6 & 3)),
                    List.of(Envelope.Target.values()).get((bits >> 8 & 3) % 3),
                    in.position(),
                    bits >> 10 & 3,
                    bits >> 12 & 3,
                    Bytes.wrap(payload));
            Node node = cluster.node(1 + (bits >> 14 & 3) % 3);
            int route = bits >> 16 & 3;
            if (route == 0) {
                toGossipPort(node, NAMES.get(bits >> 18 & 3), envelope);
            } else {
                byte[] message = route == 1 ? payload : LinkMessageCodec.encode(envelope);
                node.routing.links().forEach(link -> link.send(message));
            }
            cluster.run(ofMillis(5));
        }
        cluster.run(ofSeconds(10));
        cluster.converge(ofSeconds(40));
        cluster.assertAllTalk();
    }

    @Test
    void theClusterKeepsWorkingAfterRandomInput() {
        for (int seed = 0; seed < 10; seed++) {
            var data = new byte[MAX_INPUT];
            new SplittableRandom(seed).nextBytes(data);
            theClusterKeepsWorking(data);
        }
    }

    private static void toGossipPort(Node node, String sender, Envelope envelope) {
        byte[] frame = new PortFrameCodec("", node.ring).encode(new PortFrame.Signed(NodeIds.of(sender), envelope));
        node.host.packet(RoutedCluster.NAT_ADDRESS, frame);
    }

    private static Envelope packet(String source, String destination, Envelope.Target target, int hopsLeft) {
        return new Envelope(
                Envelope.Type.PACKET,
                NodeIds.of(source),
                false,
                NodeIds.of(destination),
                target,
                0,
                0,
                hopsLeft,
                Bytes.EMPTY);
    }

    private void assertCounted(String reason, Runnable cause) {
        long before = cluster.node(1).protocol.drops().getOrDefault(reason, 0L);
        cause.run();
        cluster.run(ofMillis(50));
        assertThat(cluster.node(1).protocol.drops()).containsEntry(reason, before + 1);
    }

    @Test
    void eachDroppedEnvelopeIsCounted() {
        start();
        Node node = cluster.node(1);
        Envelope.Target standIn = Envelope.Target.STAND_IN;

        assertCounted("NOT_BETWEEN_MEMBERS", () -> toGossipPort(node, "n2", packet("stranger", "n3", standIn, 3)));
        assertCounted("NOT_BETWEEN_MEMBERS", () -> toGossipPort(node, "n2", packet("n2", "stranger", standIn, 3)));
        assertCounted("NOT_BETWEEN_MEMBERS", () -> toGossipPort(node, "stranger", packet("n1", "n3", standIn, 3)));
        assertCounted("NO_ROUTE", () -> toGossipPort(node, "n2", packet("n2", "n3", standIn, 0)));
        assertCounted("FORMER_ADDRESS", () -> toGossipPort(node, "n2", packet("n2", "n1", standIn, 3)));
    }

    private Link linkToFirst(int number) {
        return cluster.node(number).routing.links().stream()
                .filter(each -> each.peer().equals("n1"))
                .findAny()
                .orElseThrow();
    }

    @Test
    void aNeighborThatForwardsNothingSpeaksOnlyForItself() {
        start();
        byte[] forged = LinkMessageCodec.encode(packet("n2", "n1", Envelope.Target.ORDINARY, 3));

        assertCounted("NOT_BETWEEN_MEMBERS", () -> linkToFirst(3).send(forged));
        assertCounted(
                "NOT_BETWEEN_MEMBERS",
                () -> toGossipPort(cluster.node(1), "n2", packet("n2", "n1", Envelope.Target.LINK_PEER, 3)));
    }

    @Test
    void aReplayedCallIsNotForwardedAgain() {
        start();
        var call = new Envelope(
                Envelope.Type.CALL,
                NodeIds.of("n3"),
                true,
                NodeIds.of("n2"),
                Envelope.Target.ORDINARY,
                0,
                0,
                3,
                Bytes.wrap(new byte[5000]));
        var forwarded = new AtomicInteger();
        cluster.network.setTap((_, _, bytes) -> forwarded.addAndGet(bytes.length > 5000 ? 1 : 0));

        for (int i = 0; i < 3; i++) {
            toGossipPort(cluster.node(1), "n3", call);
        }

        assertThat(forwarded).hasValue(1);
    }

    @Test
    void aStrangerCannotHaveTokensSentToLoopbackOrLinkLocalAddresses() {
        cluster.hasKey = false;
        Node node = cluster.ordinary(1);
        var dial = cluster.ordinary(2).links.dial(List.of(new HostPort("10.0.0.1", 7946)), null, ofSeconds(1));
        cluster.run(ofSeconds(1));

        for (String host : List.of("127.0.0.9", "169.254.7.9", "10.0.0.9")) {
            InetSocketAddress address = new HostPort(host, 7946).address();
            var request = new LinkMessage.CheckRequest(Bytes.wrap(new byte[16]), 7, address, address);
            var _ = dial.resultNow().send(LinkMessageCodec.encode(request));
        }
        cluster.run(ofSeconds(1));

        assertThat(node.destinations).containsExactly(new HostPort("10.0.0.9", 7946).address());
    }

    @Test
    void aFloodOnALinkIsCutOffAtTheMemoryLimit() {
        start();
        Link link = linkToFirst(3);

        assertCounted("ROUTING_OVERLOADED", () -> {
            for (int i = 0; i < 3; i++) {
                var _ = link.send(new byte[5 << 20]);
            }
        });
    }

    @Test
    void aLinkWithoutAKeyCarriesNoEnvelopes() {
        cluster.hasKey = false;
        cluster.ordinary(1);
        var dial = cluster.ordinary(2).links.dial(List.of(new HostPort("10.0.0.1", 7946)), null, ofSeconds(1));
        cluster.run(ofSeconds(1));

        assertCounted(
                "UNAUTHENTICATED_LINK",
                () -> dial.resultNow().send(LinkMessageCodec.encode(packet("n2", "n1", Envelope.Target.ORDINARY, 3))));
    }
}
