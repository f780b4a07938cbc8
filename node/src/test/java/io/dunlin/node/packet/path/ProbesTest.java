package io.dunlin.node.packet.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.SimulatedUnderlay;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests data-path probes between two nodes. The golden bytes were generated with Scapy, and Wireshark decodes them as
 * Seamless BFD.
 */
class ProbesTest {
    private static final int NUMBER = 0x11223344;

    private static final String PROBE = "0800000000000100" + "00005e005202" + "0242c0000202" + "0800"
            + "4500003400004000ff113ab5c00002027f000001" + "c0001e6800200000"
            + "2042011811223344" + "0000004d" + "000f4240" + "0000000000000000";
    private static final String RESPONSE = "0800000000000100" + "00005e005202" + "0242c0000201" + "0800"
            + "4500003400004000ff113ab6c00002017f000001" + "1e68c00000200000"
            + "20c001180000004d" + "11223344" + "000f4240" + "000f4240" + "00000000";
    private static final String QUESTION_IPV6 = "0800000000000100" + "00005e005202" + "024200000002" + "86dd"
            + "60000000002011ff20010db800000000000000000000000200000000000000000000ffff7f000001" + "c0001e6800200000"
            + "2042011811223344" + "0000004d" + "000f4240" + "0000000000000000";

    private final TwoNodes nodes = TwoNodes.inTheClear();

    @AfterEach
    void close() {
        nodes.close();
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    /** Sends a probe from east to west. */
    private void ask(int discriminator, int round) {
        nodes.east.outbound.sendProbes(
                nodes.eastHost.address(),
                List.of(new ProbeStage.Probe(nodes.westHost.address(), discriminator, NUMBER, round)));
    }

    @Test
    void aProbeGetsAResponse() {
        ask(PathFixture.DISCRIMINATOR, 0);
        nodes.west.receive();
        nodes.east.receive();
        assertThat(nodes.east.answers).containsExactly(NUMBER);
        assertThat(nodes.west.answers).isEmpty();
        assertThat(nodes.west.counters.drops()).isEmpty();
        assertThat(nodes.east.counters.drops()).isEmpty();
        assertThat(nodes.east.count(Counter.UNDERLAY_SENT_PACKETS)).isEqualTo(1);
        assertThat(nodes.westHost.waiting()).isZero();
    }

    @Test
    void matchesTheGoldenBytes() {
        ask(PathFixture.DISCRIMINATOR, 0);
        assertThat(nodes.westHost.take()).isEqualTo(bytes(PROBE));
        nodes.westReceives(bytes(PROBE));
        assertThat(nodes.eastHost.take()).isEqualTo(bytes(RESPONSE));
    }

    @Test
    void matchesTheGoldenBytesOverIpv6() {
        var underlay = new SimulatedUnderlay(1);
        SimulatedUnderlay.Host one = underlay.host("2001:db8::1");
        SimulatedUnderlay.Host other = underlay.host("2001:db8::2");
        try (var here = new PathFixture(one);
                var there = new PathFixture(other)) {
            there.outbound.sendProbes(
                    other.address(),
                    List.of(new ProbeStage.Probe(one.address(), PathFixture.DISCRIMINATOR, NUMBER, 0)));
            assertThat(one.take()).isEqualTo(bytes(QUESTION_IPV6));
            one.deliver(other.address(), bytes(QUESTION_IPV6));
            here.receive();
            there.receive();
            assertThat(there.answers).containsExactly(NUMBER);
            one.deliver(other.address(), bytes(PROBE)); // wrong IP version
            here.receive();
            assertThat(here.counters.drops()).isEqualTo(Map.of(DropReason.UNKNOWN_VNI, 1L));
        }
    }

    @Test
    void manyProbesAreSentInSeveralBatches() {
        var question = new ProbeStage.Probe(nodes.westHost.address(), PathFixture.DISCRIMINATOR, NUMBER, 0);
        nodes.east.outbound.sendProbes(nodes.eastHost.address(), Collections.nCopies(200, question));
        assertThat(nodes.westHost.waiting()).isEqualTo(200);
    }

    @Test
    void aProbeWithTheWrongDiscriminatorIsIgnored() {
        ask(PathFixture.DISCRIMINATOR + 1, 0);
        nodes.west.receive();
        nodes.assertWestDropped(DropReason.UNKNOWN_VNI);
    }

    @Test
    void anAnswerIsNotAnsweredSoThatNoPacketGoesRoundForEver() {
        nodes.westReceives(bytes(RESPONSE));
        assertThat(nodes.west.answers).containsExactly(NUMBER);
        assertThat(nodes.eastHost.waiting()).isZero();
    }

    /** Path MTU discovery needs large probes. Responses are short, so probes cannot be used for amplification. */
    @Test
    void aLargeProbeGetsAShortResponse() {
        nodes.westReceives(Arrays.copyOf(bytes(PROBE), 1450));
        assertThat(nodes.eastHost.take()).isEqualTo(bytes(RESPONSE));
    }

    @Test
    void truncatedProbesAreDropped() {
        byte[] question = bytes(PROBE);
        for (int length = 8; length < question.length; length++) {
            nodes.westReceives(Arrays.copyOf(question, length));
        }
        nodes.assertWestDropped(DropReason.UNKNOWN_VNI, question.length - 8);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            value = {
                "20420118/40420118", // another version of BFD
                "20420118/20430118", // multipoint
                "20420118/20460118", // authenticated
                "20420118/20420018", // a detection time of 0
                "20420118/20420117", // invalid length
                "1122334400/0000000000", // zero discriminator
                "1e680020/1e690020", // another port
                "ff11/fe11", // TTL decremented by a router
                "ff11/ff06", // TCP
                "45000034/46000034", // IP options
                "00004000ff/00002000ff" // a fragment
            })
    void invalidProbesAreDropped(String part, String otherwise) {
        String changed = PROBE.replace(part, otherwise);
        assertThat(changed).isNotEqualTo(PROBE);
        nodes.westReceives(bytes(changed));
        nodes.assertWestDropped(DropReason.UNKNOWN_VNI);
    }

    @Test
    void responsesAreRateLimited() {
        for (int i = 0; i < 3 * IcmpErrorLimit.BURST; i++) {
            nodes.westReceives(bytes(PROBE));
        }
        assertThat(PathFixture.takeAll(nodes.eastHost)).hasSize(IcmpErrorLimit.BURST);
        nodes.west.now += 1_000_000_000;
        nodes.westReceives(bytes(PROBE));
        assertThat(nodes.eastHost.waiting()).isEqualTo(1);
    }

    /** VNI 1, which probes use, is also valid for workloads. */
    @Test
    void aNetworkWithTheProbeVniKeepsWorking() {
        var underlay = new SimulatedUnderlay(1);
        SimulatedUnderlay.Host host = underlay.host("192.0.2.1");
        IpAddress peer = underlay.host("192.0.2.2").address();
        try (var node = new PathFixture(host)
                .network(1, 1450)
                .local(1, "web", "10.0.0.2")
                .remote(1, "192.0.2.2", "10.0.0.3")) {
            host.deliver(peer, TwoNodes.datagram(1));
            host.deliver(peer, bytes(RESPONSE));
            node.receive();
            assertThat(node.arrived("web")).hasSize(1);
            assertThat(node.answers).containsExactly(NUMBER);
        }
    }
}
