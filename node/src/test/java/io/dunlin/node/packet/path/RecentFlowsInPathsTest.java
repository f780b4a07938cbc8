package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.GuardedNodes.CLIENT;
import static io.dunlin.node.packet.path.GuardedNodes.DB;
import static io.dunlin.node.packet.path.GuardedNodes.NETWORK;
import static io.dunlin.node.packet.path.GuardedNodes.SECOND;
import static io.dunlin.node.packet.path.GuardedNodes.VIP;
import static io.dunlin.node.packet.path.GuardedNodes.address;
import static io.dunlin.node.packet.path.GuardedNodes.packet;
import static io.dunlin.node.packet.path.GuardedNodes.tcp;
import static io.dunlin.node.packet.path.GuardedNodes.udp;
import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.testkit.Frames.payload;
import static io.dunlin.testkit.Transport.ACK;
import static io.dunlin.testkit.Transport.SYN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.Backend;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.FlowFilter;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.RecentFlow;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the paths record and trace. "web" is on another node than "db", and "near" on the same. */
class RecentFlowsInPathsTest {
    private static final String WEB = address("web");
    private static final Backend BACKEND = Backend.of("db.1", "east", IpAddress.parse(DB));

    private final GuardedNodes nodes = new GuardedNodes(TwoNodes.inTheClear());

    @AfterEach
    void tearDown() {
        nodes.close();
    }

    private static List<String> flows(PathFixture node) {
        return node.recentFlows().stream().map(RecentFlowsInPathsTest::describe).toList();
    }

    private static String describe(RecentFlow flow) {
        String target = flow.target().endpoint().isEmpty()
                ? flow.target().address().toString()
                : flow.target().endpoint();
        return "%s>%s:%d/%s %s x%d%s"
                .formatted(
                        flow.caller().endpoint(),
                        target,
                        flow.port(),
                        flow.protocol() == IpProtocol.TCP ? "tcp" : "udp",
                        flow.verdict().text(),
                        flow.count(),
                        flow.isAnswered() ? " answered" : "");
    }

    /** Maps port 80 of the virtual IP to port 8080. */
    private void offer(Backend backend) {
        Service service = Service.named(NETWORK, "db")
                .vip(VIP)
                .port(ServicePort.tcp(80).to(8080))
                .port(ServicePort.udp(80).to(8080))
                .backend(backend);
        for (PathFixture node : List.of(nodes.west, nodes.east)) {
            node.services.table().setRelease(node.services.table().getPlain().with(edit -> edit.putService(service)));
        }
    }

    @Test
    void bothNodesCountEachConnectionOnce() {
        for (int port = 4000; port < 4003; port++) {
            nodes.reaches("web", "db", tcp(port, 5432, SYN));
            nodes.reaches("db", "web", tcp(5432, port, SYN | ACK));
            nodes.reaches("web", "db", tcp(port, 5432, ACK));
        }
        nodes.send("web", packet("fd00::2", "fd00::3", tcp(4000, 22, SYN)));

        assertThat(flows(nodes.west))
                .containsExactlyInAnyOrder("web.1>db.1:5432/tcp sent x3 answered", "web.1>db.1:22/tcp sent x1");
        assertThat(flows(nodes.east))
                .containsExactlyInAnyOrder("web.1>db.1:5432/tcp allowed x3 answered", "web.1>db.1:22/tcp allowed x1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "near"})
    void aCallToAVirtualIpHasThePortOfTheBackend(String client) {
        offer(BACKEND);
        nodes.send(client, packet(address(client), VIP, tcp(4000, 80, SYN)));
        nodes.reaches("db", client, tcp(8080, 4000, SYN | ACK));
        nodes.send(client, packet(address(client), VIP, udp(4000, 80)));
        nodes.reaches("db", client, udp(8080, 4000));

        assertThat(flows(nodes.east))
                .containsExactlyInAnyOrder(
                        client + ".1>db.1:8080/tcp allowed x1 answered",
                        client + ".1>db.1:8080/udp allowed x1 answered");
        assertThat(nodes.east.recentFlows())
                .extracting(flow -> flow.rule().orElseThrow().toString())
                .containsExactlyInAnyOrder(client + ":8080/tcp", client + ":8080/udp");
    }

    @Test
    void repliesToDatagramsAreNoCallsHoweverLateTheyCome() {
        nodes.reaches("web", "db", udp(4000, 53));
        nodes.reaches("web", "db", udp(4000, 53));
        nodes.reaches("web", "db", udp(4001, 53));
        for (int i = 0; i < 3; i++) {
            nodes.advance(600 * SECOND);
            nodes.reaches("db", "web", udp(53, 4000));
            nodes.reaches("web", "db", udp(4000, 53));
        }

        assertThat(flows(nodes.east)).containsExactly("web.1>db.1:53/udp allowed x2 answered");
        assertThat(nodes.east.recentFlows().getFirst().last())
                .isEqualTo(nodes.east.recentFlows().getFirst().first().plusSeconds(1800));
    }

    @Test
    void peersThatUseTheSamePortCallEachOther() {
        nodes.reaches("near", "db", udp(7946, 7946));
        nodes.reaches("db", "near", udp(7946, 7946));

        assertThat(flows(nodes.east))
                .containsExactlyInAnyOrder(
                        "near.1>db.1:7946/udp allowed x1 answered", "db.1>near.1:7946/udp allowed x1");
    }

    @Test
    void rulesDecideTheVerdict() {
        nodes.allow("db", "near:5432");
        nodes.reaches("near", "db", tcp(4000, 5432, SYN));
        nodes.reaches("web", "db", tcp(4000, 5432, SYN));
        nodes.reaches("near", "db", udp(4000, 53));
        nodes.guard("db", AccessPolicy.allowFrom("near:5432").audit());
        nodes.reaches("web", "db", tcp(4001, 5432, SYN));

        assertThat(flows(nodes.east))
                .containsExactlyInAnyOrder(
                        "near.1>db.1:5432/tcp allowed x1",
                        "web.1>db.1:5432/tcp denied x1",
                        "near.1>db.1:53/udp denied x1",
                        "web.1>db.1:5432/tcp audited x1");
    }

    @Test
    void theCallersNodeRecordsWhatItRefuses() {
        offer(BACKEND.unhealthy());
        nodes.send("web", packet(WEB, VIP, tcp(4000, 80, SYN)));
        nodes.send("web", packet(WEB, VIP, tcp(4000, 81, SYN)));
        nodes.send("web", packet(WEB, VIP, udp(4000, 81)));
        nodes.send("web", packet(WEB, "10.0.0.99", tcp(4000, 81, SYN)));

        assertThat(flows(nodes.west))
                .containsExactlyInAnyOrder(
                        "web.1>10.0.0.80:8080/tcp no-backend x1",
                        "web.1>10.0.0.80:81/tcp port-not-offered x1",
                        "web.1>10.0.0.80:81/udp port-not-offered x1",
                        "web.1>10.0.0.99:81/tcp dropped x1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"west-ingress", "east-ingress"})
    void allClientsOfPublishedPortsAreOneCaller(String ingress) {
        nodes.send(ingress, packet(CLIENT, VIP, tcp(4000, 80, SYN)));
        nodes.send(ingress, packet(address(ingress), VIP, tcp(4001, 80, SYN)));
        nodes.send("db", packet(DB, CLIENT, tcp(80, 4000, SYN | ACK)));
        nodes.send(ingress, packet(CLIENT, DB, udp(4000, 53)));
        nodes.send("db", packet(DB, CLIENT, udp(53, 4000)));

        assertThat(flows(nodes.east))
                .containsExactlyInAnyOrder(">db.1:80/tcp allowed x2 answered", ">db.1:53/udp allowed x1 answered");
        assertThat(nodes.east.recentFlows())
                .extracting(flow -> flow.rule().orElseThrow().toString())
                .containsExactlyInAnyOrder("outside:80/tcp", "outside:53/udp");
    }

    @Test
    void aCallerKeepsItsNameWhenItsAddressIsReused() {
        nodes.reaches("web", "db", tcp(4000, 5432, SYN));
        nodes.identify("web", Identity.of("batch.1", "node", List.of("batch"), Map.of()));
        nodes.reaches("web", "db", tcp(4001, 5432, SYN));
        nodes.identify("web", Identity.of("batch.1", "node", List.of("batch"), Map.of("a", "label")));
        nodes.reaches("web", "db", tcp(4002, 5432, SYN));

        assertThat(flows(nodes.east))
                .containsExactlyInAnyOrder("web.1>db.1:5432/tcp allowed x1", "batch.1>db.1:5432/tcp allowed x2");
    }

    @Test
    void forgedSourcesAndTrafficToTheGatewayOrToItselfAreNotRecorded() {
        nodes.send("web", packet(address("app"), DB, tcp(4000, 5432, SYN)));
        nodes.send("web", packet(CLIENT, DB, udp(4000, 53)));
        nodes.send("web", packet(WEB, "10.0.0.1", tcp(4000, 80, SYN)));
        nodes.send("web", packet(WEB, "10.0.0.1", udp(4000, 53)));
        nodes.send("web", packet(WEB, WEB, tcp(4000, 80, SYN)));

        assertThat(flows(nodes.west)).isEmpty();
    }

    @Test
    void aFrameToAGroupAddressIsNotRecorded() {
        byte[] datagram = TwoNodes.datagram(VNI, packet(address("app"), WEB, tcp(4000, 80, SYN)));
        datagram[8] |= 1; // This is the group bit of the destination MAC address.
        nodes.nodes.westReceives(datagram);

        nodes.nodes.assertWestDropped(DropReason.MULTICAST);
        assertThat(flows(nodes.west)).isEmpty();
    }

    @Test
    void repliesThroughTheEgressGatewayAreNoCallsFromOutside() {
        nodes.west.local(VNI, "egress", "0.0.0.0");
        nodes.west.send("web", VNI, packet(WEB, CLIENT, udp(4000, 123)));
        nodes.west.send("egress", VNI, packet(CLIENT, WEB, udp(123, 4000)));

        assertThat(nodes.arrived("web")).hasSize(1);
        assertThat(flows(nodes.west)).isEmpty();
    }

    private List<String> trace(FlowFilter filter, byte[]... packets) throws IOException {
        var lines = new ArrayList<String>();
        var trace = new PacketTrace(new PacketTrace.Lines(10, filter, lines::add, new StandIns()), 256);
        for (byte[] packet : packets) {
            nodes.west.device("web").write(ByteBuffer.wrap(packet));
        }
        nodes.west.outbound.run(nodes.west.device("web"), VNI, nodes.west.table, trace, 0);
        return lines;
    }

    @Test
    void aTraceGivesTheReasonForEachRefusal() throws IOException {
        offer(BACKEND.unhealthy());

        assertThat(trace(
                        FlowFilter.ALL,
                        packet(WEB, VIP, tcp(4000, 80, SYN)),
                        packet(WEB, VIP, udp(4000, 81)),
                        packet(WEB, VIP, tcp(4000, 80, ACK)),
                        packet(WEB, "10.0.0.1", tcp(4000, 80, SYN)),
                        packet(WEB, DB, Transport.udp(1, 2, payload(2000)))))
                .extracting(line -> line.substring(line.lastIndexOf("| ") + 2))
                .satisfiesExactly(
                        line -> assertThat(line)
                                .isEqualTo(
                                        "refused SERVICE_UNAVAILABLE: service db has no available backend on 8080/tcp"),
                        line -> assertThat(line)
                                .isEqualTo("refused SERVICE_UNAVAILABLE: service db does not offer 81/udp"),
                        line -> assertThat(line).startsWith("refused SERVICE_NO_FLOW: "),
                        line -> assertThat(line).startsWith("refused GATEWAY: "),
                        line -> assertThat(line).contains(" TOO_BIG: "));
    }

    @Test
    void aTraceCountsOnlyWhatItsFilterSelects() throws IOException {
        offer(BACKEND);
        byte[][] packets = {
            new byte[] {0x45},
            packet(WEB, address("app"), udp(1, 1)),
            packet(WEB, VIP, udp(2, 80)),
            packet(WEB, VIP, udp(3, 81))
        };

        assertThat(trace(FlowFilter.ALL.endpoint("APP"), packets))
                .singleElement()
                .asString()
                .startsWith("#1 ")
                .contains("UDP 1 → 1");
        assertThat(trace(FlowFilter.ALL.service("db"), packets)).hasSize(2);
        assertThat(trace(FlowFilter.ALL.service("db").verdicts(FlowVerdict.SENT), packets))
                .singleElement()
                .asString()
                .contains("UDP 2 → 80");
        assertThat(trace(FlowFilter.ALL.verdicts(FlowVerdict.DROPPED), packets))
                .singleElement()
                .asString()
                .contains("IP_TRUNCATED");
    }
}
