package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.GuardedNodes.CLIENT;
import static io.dunlin.node.packet.path.GuardedNodes.DB;
import static io.dunlin.node.packet.path.GuardedNodes.NETWORK;
import static io.dunlin.node.packet.path.GuardedNodes.SECOND;
import static io.dunlin.node.packet.path.GuardedNodes.VIP;
import static io.dunlin.node.packet.path.GuardedNodes.address;
import static io.dunlin.node.packet.path.GuardedNodes.addresses;
import static io.dunlin.node.packet.path.GuardedNodes.packet;
import static io.dunlin.node.packet.path.GuardedNodes.tcp;
import static io.dunlin.node.packet.path.GuardedNodes.udp;
import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.testkit.Frames.payload;
import static io.dunlin.testkit.Transport.ACK;
import static io.dunlin.testkit.Transport.SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which packets pass as replies to a guarded endpoint, and how removing a rule ends flows. */
class GuardedFlowsTest {
    private final GuardedNodes nodes = new GuardedNodes(TwoNodes.inTheClear());

    @AfterEach
    void tearDown() {
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "near"})
    void repliesPassOnlyOnTheFlowThatTheEndpointOpened(String server) {
        nodes.allow("db", "nobody");
        assertThat(nodes.reaches("db", server, tcp(4000, 80, SYN))).isTrue();
        assertThat(nodes.reaches("db", server, udp(4001, 53))).isTrue();
        assertThat(nodes.reaches("db", server, Transport.icmp(8, 0, 7 << 16, payload(8))))
                .isTrue();
        assertThat(nodes.reaches(server, "db", tcp(80, 4000, SYN | ACK))).isTrue();
        assertThat(nodes.reaches(server, "db", udp(53, 4001))).isTrue();
        assertThat(nodes.reaches(server, "db", Transport.icmp(0, 0, 7 << 16, payload(8))))
                .isTrue();
        assertThat(nodes.denied()).isZero();

        assertThat(nodes.reaches(server, "db", tcp(80, 4000, SYN)))
                .as("a SYN is never a reply")
                .isFalse();
        assertThat(nodes.reaches(server, "db", udp(54, 4001))).isFalse();
        assertThat(nodes.reaches(server, "db", udp(80, 4000))).isFalse();
        assertThat(nodes.reaches("app", "db", udp(53, 4001))).isFalse();
        assertThat(nodes.reaches(server, "db", Transport.icmp(0, 0, 8 << 16, payload(8))))
                .isFalse();
        assertThat(nodes.reaches(server, "db", Transport.icmp(8, 0, 7 << 16, payload(8))))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "near"})
    void aGuardedClientGetsRepliesAndErrorsThroughAVirtualIp(String client) {
        nodes.allow(client, "nobody");
        nodes.allow("db", client + ":80");
        nodes.send(client, packet(address(client), VIP, tcp(4000, 80, SYN)));
        nodes.send(client, packet(address(client), VIP, udp(4000, 80)));
        nodes.send("db", packet(DB, address(client), tcp(80, 4000, SYN | ACK)));
        nodes.send("db", packet(DB, address(client), udp(80, 4000)));
        nodes.send(
                "db", packet(DB, address(client), Transport.icmp(3, 3, 0, packet(address(client), DB, udp(4000, 80)))));
        assertThat(nodes.arrived(client))
                .containsExactly("TCP from " + VIP + ":80", "protocol 17 from " + VIP + ":80", "ICMP 3/3 from " + VIP);
        assertThat(nodes.denied()).isZero();

        nodes.send(client, packet(address(client), VIP, tcp(4001, 81, SYN)));
        assertThat(nodes.arrived(client)).singleElement().asString().startsWith("RST from " + VIP);
    }

    @Test
    void anEndpointReachesItselfThroughItsVirtualIp() {
        nodes.allow("db", "nobody");
        nodes.send("db", packet(DB, VIP, tcp(4000, 80, SYN)));
        nodes.send("db", packet(DB, VIP, tcp(80, 4000, SYN | ACK)));
        assertThat(nodes.arrived("db")).containsExactly("TCP from " + VIP + ":4000", "TCP from " + VIP + ":80");
    }

    @Test
    void trafficThroughTheEgressGatewayIsExempt() {
        var gateway = new Route.Local(nodes.east.local(VNI, "gateway").device("gateway"), 0);
        nodes.east.table = nodes.east.table.with(edit -> edit.putRoute(NETWORK, IpAddress.parse("0.0.0.0"), gateway));
        nodes.allow("db", "nobody");
        nodes.send("db", packet(DB, "198.51.100.1", tcp(4000, 443, ACK)));
        nodes.send("gateway", packet("198.51.100.1", DB, tcp(443, 4000, ACK)));
        assertThat(nodes.arrived("gateway")).containsExactly("TCP from " + DB + ":4000");
        assertThat(nodes.arrived("db")).containsExactly("TCP from 198.51.100.1:443");
    }

    @Test
    void datagramFlowsExpireAndIdleConnectionsDoNot() {
        nodes.allow("db", "nobody");
        nodes.reaches("db", "web", udp(4000, 53));
        nodes.reaches("db", "web", tcp(4000, 80, SYN));
        nodes.reaches("web", "db", tcp(80, 4000, SYN | ACK));
        for (int i = 0; i < 2; i++) {
            nodes.advance(300 * SECOND);
            assertThat(nodes.reaches("web", "db", udp(53, 4000))).isTrue();
        }
        nodes.advance(301 * SECOND);
        assertThat(nodes.reaches("web", "db", udp(53, 4000))).isFalse();
        nodes.advance(30 * 86_400 * SECOND);
        nodes.send("web", packet(address("web"), DB, tcp(80, 4000, ACK)));
        assertThat(nodes.arrived("db")).containsExactly("TCP from 10.0.0.2:80");
    }

    @Test
    void anErrorPassesOnlyIfItQuotesAnAllowedFlowWithItsSender() {
        nodes.allow("db", "web:5432");
        nodes.reaches("db", "web", udp(4000, 53));
        assertThat(errorPasses("web", packet(DB, address("web"), udp(4000, 53))))
                .isTrue();
        assertThat(errorPasses("web", Arrays.copyOf(packet(DB, address("web"), tcp(5432, 9, ACK)), 28)))
                .isTrue();
        assertThat(errorPasses("web", packet(DB, address("web"), udp(4001, 53))))
                .isFalse();
        assertThat(errorPasses("app", packet(DB, address("web"), udp(4000, 53))))
                .isFalse();
        byte[] whole = packet(DB, address("web"), udp(4000, 53));
        for (int length = 0; length < 28; length++) {
            assertThat(errorPasses("web", Arrays.copyOf(whole, length))).isFalse();
        }
    }

    private boolean errorPasses(String from, byte[] quoted) {
        return nodes.reaches(from, "db", Transport.icmp(3, 4, 1300, quoted));
    }

    @Test
    void anErrorMayQuoteExtensionHeaders() {
        nodes.allow("db", "nobody");
        byte[] sent = Ipv6Packet.of("fd00::3", "fd00::2")
                .fragment(0, true)
                .carrying(udp(4000, 53))
                .bytes();
        nodes.send("db", sent);
        nodes.send("web", packet("fd00::2", "fd00::3", Transport.icmpv6(2, 0, 1280, sent)));
        assertThat(nodes.arrived("db")).containsExactly("ICMP 2/0 from fd00::2");
    }

    private void connectAndRevoke(String client, String source) {
        nodes.allow("db", "outside", "web", "near");
        nodes.send(client, packet(source, VIP, tcp(4000, 80, SYN)));
        nodes.send("db", packet(DB, source, tcp(80, 4000, SYN | ACK)));
        assertThat(nodes.arrived("db")).hasSize(1);
        assertThat(nodes.arrived(client)).hasSize(1);
        nodes.allow("db", "app");
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "near", "west-ingress", "east-ingress"})
    void afterARuleIsRemovedTheClientsNextSegmentResetsBothEnds(String client) {
        String source = client.endsWith("ingress") ? CLIENT : address(client);
        connectAndRevoke(client, source);
        nodes.send(client, packet(source, VIP, tcp(4000, 80, ACK)));
        assertThat(nodes.arrived(client)).containsExactly("RST from " + VIP + ":80 seq 2000000 ack 1000000");
        assertThat(nodes.arrived("db"))
                .containsExactly(
                        "RST from " + source + ":4000 seq 1000000 ack 2000000",
                        "RST from " + source + ":4000 seq 1000001 ack 2000000");
        assertThat(nodes.denied()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "near", "west-ingress", "east-ingress"})
    void afterARuleIsRemovedTheServersNextSegmentResetsBothEnds(String client) {
        String source = client.endsWith("ingress") ? CLIENT : address(client);
        connectAndRevoke(client, source);
        nodes.send("db", packet(DB, source, tcp(80, 4000, ACK)));
        assertThat(nodes.arrived(client))
                .containsExactly(
                        "RST from " + VIP + ":80 seq 1000000 ack 2000000",
                        "RST from " + VIP + ":80 seq 1000001 ack 2000000");
        assertThat(nodes.arrived("db")).containsExactly("RST from " + source + ":4000 seq 2000000 ack 1000000");
        assertThat(nodes.denied()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "near"})
    void aServersRepliesDoNotKeepADatagramFlowAliveWithoutItsRule(String client) {
        nodes.allow("db", client);
        assertThat(nodes.reaches(client, "db", udp(4000, 53))).isTrue();
        assertThat(nodes.reaches("db", client, udp(53, 4000))).isTrue();
        assertThat(nodes.reaches("db", client, udp(5000, 53))).isTrue();
        assertThat(nodes.reaches(client, "db", udp(53, 5000))).isTrue();
        nodes.allow("db", "app");
        assertThat(nodes.reaches("db", client, udp(53, 4000))).isFalse();
        assertThat(nodes.reaches(client, "db", udp(4000, 53))).isFalse();
        assertThat(nodes.reaches(client, "db", udp(53, 5000)))
                .as("the endpoint's own flow")
                .isTrue();

        nodes.advance(61 * SECOND);
        assertThat(nodes.reaches("db", client, udp(53, 4000)))
                .as("a new flow of its own")
                .isTrue();
    }

    @Test
    void aReplyInFlightWhenTheFirstRuleArrivesDoesNotKeepItsClientIn() {
        assertThat(nodes.reaches("web", "db", udp(40_000, 53))).isTrue();
        assertThat(nodes.reaches("app", "db", udp(40_000, 53))).isTrue();
        nodes.allow("db", "app");
        assertThat(nodes.reaches("db", "app", udp(53, 40_000))).isTrue();
        assertThat(nodes.reaches("db", "web", udp(53, 40_000))).isFalse();
        assertThat(nodes.reaches("web", "db", udp(40_000, 53))).isFalse();

        assertThat(nodes.reaches("db", "web", udp(40_001, 53))).isTrue();
        assertThat(nodes.reaches("web", "db", udp(53, 40_001))).isTrue();
        nodes.advance(11 * SECOND);
        assertThat(nodes.reaches("db", "web", udp(53, 40_002))).isTrue();
        assertThat(nodes.reaches("web", "db", udp(40_002, 53))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {CLIENT, "10.0.0.12"})
    void aDatagramToAClientOfAPublishedPortNeverOpensAFlow(String source) {
        nodes.allow("db", "outside");
        nodes.send("east-ingress", packet(source, VIP, udp(4000, 53)));
        nodes.advance(61 * SECOND);
        nodes.send("db", packet(DB, source, udp(53, 4000)));
        assertThat(nodes.arrived("db")).hasSize(1);
        assertThat(nodes.arrived("east-ingress")).hasSize(1);
        nodes.allow("db", "app");
        nodes.send("east-ingress", packet(source, VIP, udp(4000, 53)));
        assertThat(nodes.arrived("db")).isEmpty();
    }

    @Test
    void losingALabelEndsTheFlowsThatItAllowed() {
        nodes.allow("db", "label=team=web");
        assertThat(nodes.reaches("web", "db", udp(4000, 53))).isTrue();
        nodes.identify("web", Identity.of("web.1", "node", List.of("web"), Map.of("team", "other")));
        assertThat(nodes.reaches("web", "db", udp(4000, 53))).isFalse();
    }

    @Test
    void connectionsOpenedBeforeTheFirstRuleSurviveIt() {
        nodes.east.guards.put(NETWORK, addresses("db"), Map.of("db", AccessPolicy.allowFrom("app")), () -> {
            nodes.send("web", packet(address("web"), DB, tcp(80, 4000, ACK)));
            return Set.of(4000);
        });
        nodes.east.guards.put(NETWORK, addresses("db"), Map.of("db", AccessPolicy.allowFrom("nobody")), () -> {
            throw new AssertionError("asked again");
        });
        nodes.send("web", packet(address("web"), DB, tcp(80, 4000, ACK)));
        nodes.send("db", packet(DB, address("web"), tcp(4000, 80, ACK)));
        assertThat(nodes.denied()).isZero();

        nodes.send("web", packet(address("web"), DB, tcp(80, 4000, SYN)));
        nodes.send("web", packet(address("web"), DB, tcp(4001, 5432, ACK)));
        assertThat(nodes.denied()).isEqualTo(2);
    }

    @Test
    void theNextOwnerOfAnAddressInheritsNoFlows() {
        nodes.allow("db", "nobody");
        nodes.reaches("db", "web", udp(4000, 53));
        nodes.east.guards.remove(NETWORK, addresses("db"));
        nodes.allow("db", "nobody");
        assertThat(nodes.reaches("web", "db", udp(53, 4000))).isFalse();
    }
}
