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
import static io.dunlin.testkit.Transport.RST;
import static io.dunlin.testkit.Transport.SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.FlowFilter;
import io.dunlin.node.state.identity.IdentityTable;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what access rules admit and how they refuse. "web" is on another node than "db", and "near" on the same. */
class AccessRulesInPathsTest {
    private final GuardedNodes nodes = new GuardedNodes(TwoNodes.inTheClear());

    @AfterEach
    void tearDown() {
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "near"})
    void onlyTheListedSourceProtocolAndPortPass(String client) {
        nodes.allow("db", client + ":5432/tcp");
        assertThat(nodes.reaches(client, "db", tcp(4000, 5432, SYN))).isTrue();
        assertThat(nodes.reaches("db", client, tcp(5432, 4000, SYN | ACK))).isTrue();
        assertThat(nodes.denied()).isZero();

        assertThat(nodes.reaches(client, "db", tcp(4000, 5433, SYN))).isFalse();
        assertThat(nodes.reaches(client, "db", udp(4000, 5432))).isFalse();
        assertThat(nodes.reaches(client, "db", Transport.icmp(8, 0, 1, payload(8))))
                .isFalse();
        assertThat(nodes.reaches("app", "db", tcp(4000, 5432, SYN))).isFalse();
        assertThat(nodes.east.counters.drops()).isEqualTo(Map.of(DropReason.DENIED, 4L));
        assertThat(nodes.east.guards.denied(NETWORK, "DB")).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "near"})
    void aRefusalComesFromTheAddressThatWasDialed(String client) {
        nodes.allow("db", "app");
        for (String target : List.of(DB, VIP)) {
            int port = target.equals(DB) ? 4000 : 4001;
            nodes.send(client, packet(address(client), target, tcp(port, 5432, SYN)));
            nodes.send(client, packet(address(client), target, udp(port, 53)));
            assertThat(nodes.arrived(client))
                    .containsExactly("RST from " + target + ":5432 seq 0 ack 1000001", "ICMP 3/13 from " + target);
        }
        String source = addresses(client).getLast().toString();
        nodes.send(client, packet(source, "fd00::3", tcp(4000, 5432, SYN)));
        nodes.send(client, packet(source, "fd00::3", Transport.udp(4000, 53, payload(1001))));
        assertThat(nodes.arrived(client))
                .containsExactly("RST from fd00::3:5432 seq 0 ack 1000001", "ICMP 1/1 from fd00::3");
        assertThat(nodes.arrived("db")).isEmpty();
    }

    @Test
    void refusalsAreEncryptedInAnEncryptedNetwork() {
        try (var encrypted = new GuardedNodes(TwoNodes.encrypted())) {
            encrypted.allow("db", "app");
            assertThat(encrypted.reaches("web", "db", tcp(4000, 5432, SYN))).isFalse();
            assertThat(encrypted.arrived("web")).singleElement().asString().startsWith("RST");
            assertThat(encrypted.east.count(Counter.ESP_SEALED)).isOne();
        }
    }

    @Test
    void resetsAndErrorsAreNeverAnswered() {
        nodes.allow("db", "app");
        assertThat(nodes.reaches("web", "db", tcp(4000, 5432, RST | ACK))).isFalse();
        byte[] quoted = packet(DB, address("web"), udp(1, 2));
        assertThat(nodes.reaches("web", "db", Transport.icmp(3, 3, 0, quoted))).isFalse();
        assertThat(nodes.arrived("web")).isEmpty();
        assertThat(nodes.denied()).isEqualTo(2);
    }

    @Test
    void refusalsAreRateLimitedAndErrorsDoNotUseUpResets() {
        nodes.allow("db", "app");
        assertThat(refusalsOf(100, udp(4000, 53))).isEqualTo(64);
        assertThat(refusalsOf(1100, tcp(4000, 53, SYN))).isEqualTo(1024);
        nodes.advance(SECOND / 1000);
        assertThat(refusalsOf(100, udp(4000, 53))).isOne();
        assertThat(refusalsOf(100, tcp(4000, 53, SYN))).isEqualTo(50);
        assertThat(nodes.denied()).isEqualTo(1400);
    }

    private int refusalsOf(int packets, Transport transport) {
        int refusals = 0;
        for (int i = 0; i < packets; i++) {
            nodes.send("web", packet(address("web"), DB, transport));
            refusals += nodes.arrived("web").size();
        }
        return refusals;
    }

    /** Queues packets on the underlay, so that east receives them in one batch. */
    private void burst(Transport... transports) {
        for (Transport transport : transports) {
            nodes.west.send("web", VNI, packet(address("web"), DB, transport));
        }
        nodes.settle();
    }

    @Test
    void aHeaderRunDoesNotCarryDeniedPacketsAlong() {
        nodes.allow("db", "web:53");
        burst(udp(1, 53), udp(1, 53), udp(1, 54), udp(1, 54), udp(1, 53));
        assertThat(nodes.arrived("db")).hasSize(3);
        assertThat(nodes.denied()).isEqualTo(2);
    }

    @Test
    void aBurstOfOneConnectionGetsOneSetOfResetsAndEachConnectionGetsItsOwn() {
        nodes.allow("db", "app");
        burst(tcp(1, 80, ACK), tcp(1, 80, ACK), tcp(1, 80, ACK), tcp(2, 80, ACK));
        assertThat(nodes.arrived("web")).hasSize(2);
        assertThat(nodes.arrived("db")).hasSize(4).allMatch(each -> each.startsWith("RST"));
    }

    @Test
    void anAuditCountsEveryIncomingPacketAndDropsNothing() {
        nodes.guard("db", AccessPolicy.allowFrom("web:53").audit());
        burst(udp(1, 53), udp(1, 54), udp(1, 54), udp(1, 54));
        assertThat(nodes.arrived("db")).hasSize(4);
        assertThat(nodes.reaches("db", "web", udp(54, 1))).isTrue();
        assertThat(nodes.reaches("web", "db", udp(1, 54))).isTrue();
        assertThat(nodes.east.count(Counter.POLICY_AUDITED)).isEqualTo(4);
        assertThat(nodes.east.guards.audited(NETWORK, "db")).isEqualTo(4);
        assertThat(nodes.east.guards.denied(NETWORK, "db")).isZero();

        nodes.allow("db", "web:53");
        assertThat(nodes.reaches("web", "db", udp(1, 54))).isFalse();
    }

    @Test
    void anEndpointAdmitsTheUnionOfItsEnforcedPolicies() {
        var policies = Map.of(
                "a", AccessPolicy.allowFrom("web:1"),
                "b", AccessPolicy.allowFrom("web:2"),
                "c", AccessPolicy.allowFrom("web:3").audit(),
                "d", AccessPolicy.OPEN);
        nodes.east.guards.put(NETWORK, addresses("db"), policies, Set::of);
        burst(udp(9, 1), udp(9, 2), udp(9, 3));
        assertThat(nodes.arrived("db")).hasSize(2);
        assertThat(List.of("a", "b", "c", "d"))
                .map(service -> nodes.east.guards.denied(NETWORK, service))
                .containsExactly(1L, 1L, 0L, 0L);

        nodes.east.guards.put(NETWORK, addresses("db"), Map.of(), Set::of);
        assertThat(nodes.east.guards.isEmpty()).isTrue();
        assertThat(nodes.reaches("web", "db", udp(9, 3))).isTrue();
    }

    @Test
    void rulesDoNotAffectTheSameAddressInAnotherNetwork() {
        nodes.allow("db", "app");
        nodes.west.send("red", TwoNodes.OTHER, packet("10.0.0.2", DB, udp(1, 2)));
        nodes.settle();
        assertThat(nodes.east.arrived("blue")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"west-ingress", "east-ingress"})
    void clientsOfPublishedPortsMatchOutsideAndTheirOwnSubnet(String ingress) {
        nodes.allow("db", "outside:1", "203.0.113.0/24:2", "10.0.0.0/24:3", "label=team=web:3");
        var passed = new ArrayList<String>();
        for (String source : List.of(CLIENT, address(ingress))) {
            for (int port = 1; port <= 3; port++) {
                nodes.send(ingress, packet(source, VIP, tcp(4000 + port, port, SYN)));
                if (nodes.arrived("db").isEmpty()) {
                    assertThat(nodes.arrived(ingress))
                            .singleElement()
                            .asString()
                            .startsWith("RST from " + VIP);
                } else {
                    nodes.send("db", packet(DB, source, tcp(port, 4000 + port, SYN | ACK)));
                    assertThat(nodes.arrived(ingress)).containsExactly("TCP from " + VIP + ":" + port);
                    passed.add((source.equals(CLIENT) ? "kept " : "SNAT ") + port);
                }
            }
        }
        assertThat(passed).containsExactly("kept 1", "kept 2", "SNAT 1");
        assertThat(nodes.reaches("web", "db", tcp(4000, 1, SYN)))
                .as("an endpoint is not outside")
                .isFalse();
    }

    @Test
    void aPortInHostModeIsGuardedToo() {
        nodes.allow("db", "outside:1");
        nodes.send("east-ingress", packet(CLIENT, DB, tcp(4000, 1, SYN)));
        nodes.send("east-ingress", packet(CLIENT, DB, tcp(4000, 2, SYN)));
        assertThat(nodes.arrived("db")).hasSize(1);
        assertThat(nodes.arrived("east-ingress")).singleElement().asString().startsWith("RST from " + DB + ":2");
    }

    @Test
    void aRoutedAddressWithoutIdentityMatchesNoRule() {
        nodes.allow("db", "outside", "0.0.0.0/0");
        nodes.east.identities = IdentityTable.EMPTY;
        assertThat(nodes.reaches("west-ingress", "db", udp(1, 2))).isFalse();
    }

    @Test
    void portsAreReadBehindExtensionHeadersAndUnknownProtocolsHaveNone() {
        nodes.allow("db", "web:53");
        for (int port : new int[] {53, 54}) {
            var packet = Ipv6Packet.of("fd00::2", "fd00::3").options(Ipv6Packet.DESTINATION_OPTIONS, 1);
            nodes.send("web", packet.carrying(udp(1, port)).bytes());
        }
        assertThat(nodes.east.arrived("db")).hasSize(1);
        assertThat(nodes.reaches("web", "db", Transport.raw(132, udp(1, 53).bytes())))
                .isTrue();
        assertThat(nodes.reaches("web", "db", Transport.raw(47, udp(1, 53).bytes())))
                .isFalse();
        nodes.allow("db", "web/icmp");
        assertThat(nodes.reaches("web", "db", Transport.raw(58, payload(8))))
                .as("ICMPv6 over IPv4")
                .isFalse();
        nodes.allow("db", "web");
        assertThat(nodes.reaches("web", "db", Transport.raw(47, payload(8)))).isTrue();
    }

    private static byte[] fragment(String source, boolean isFirst, int port) {
        Transport part = isFirst ? udp(1, port) : Transport.raw(17, payload(24));
        return source.contains(":")
                ? Ipv6Packet.of(source, "fd00::3")
                        .fragment(isFirst ? 0 : 24, isFirst)
                        .carrying(part)
                        .bytes()
                : Ipv4Packet.of(source, DB)
                        .flagsAndOffset(isFirst ? 0x2000 : 3)
                        .carrying(part)
                        .bytes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.2", "fd00::2"})
    void laterFragmentsFollowTheFirst(String source) {
        nodes.allow("db", "web:53");
        for (int port : new int[] {53, 54}) {
            nodes.send("web", fragment(source, true, port));
            nodes.send("web", fragment(source, false, port));
            assertThat(nodes.east.arrived("db")).hasSize(port == 53 ? 2 : 0);
        }
        assertThat(nodes.arrived("web")).as("errors").hasSize(1);
    }

    @Test
    void anEarlyFragmentPassesOnlyFromASourceThatCouldSendItsFirst() {
        nodes.allow("db", "web:53");
        nodes.send("web", fragment(address("web"), false, 0));
        assertThat(nodes.east.arrived("db")).hasSize(1);
        nodes.send("app", fragment(address("app"), false, 0));
        assertThat(nodes.east.arrived("db")).isEmpty();

        assertThat(nodes.reaches("db", "app", udp(4000, 53))).isTrue();
        nodes.send("app", fragment(address("app"), false, 0));
        assertThat(nodes.east.arrived("db")).hasSize(1);
    }

    @Test
    void aTraceNamesTheSourceAndTheRule() throws IOException {
        nodes.allow("db", "label=team=web:5432");
        var lines = new ArrayList<String>();
        var trace = new PacketTrace(
                new PacketTrace.Lines(2, FlowFilter.ALL, lines::add, new StandIns()),
                nodes.east.inboundBatch.capacity());
        nodes.west.send("web", VNI, packet(address("web"), DB, tcp(4000, 5432, SYN)));
        nodes.west.send("app", VNI, packet(address("app"), DB, tcp(4000, 5432, SYN)));
        nodes.east.inbound.run(nodes.east.table, trace, 0);
        assertThat(lines.getFirst())
                .contains("| endpoint web.1 (service web) allowed by rule label=team=web:5432 | sent");
        assertThat(lines.getLast())
                .contains("| no rule of db allows endpoint app.1 (service app) to use 5432/tcp | dropped DENIED");
    }
}
