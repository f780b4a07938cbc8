package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.Associations.sealed;
import static io.dunlin.node.packet.path.TwoNodes.EAST_TO_WEST;
import static io.dunlin.node.packet.path.TwoNodes.ENCRYPTED_MTU;
import static io.dunlin.node.packet.path.TwoNodes.OTHER;
import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.node.packet.path.TwoNodes.datagram;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.SimulatedUnderlay;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that {@link TwoNodes} on an encrypted network drop plaintext, and malformed or misdirected ESP. */
class DroppedEncryptedPacketsTest {
    private final TwoNodes nodes = TwoNodes.encrypted();
    private final SimulatedUnderlay.Host westHost = nodes.westHost;
    private final SimulatedUnderlay.Host eastHost = nodes.eastHost;
    private final PathFixture west = nodes.west;

    @AfterEach
    void close() {
        nodes.close();
    }

    // ---- no plaintext is accepted

    @Test
    void dropsAPlainPacketOfAnEncryptedNetwork() {
        nodes.westReceives(datagram(VNI));
        nodes.assertWestDropped(DropReason.NOT_ENCRYPTED);
    }

    @Test
    void dropsAPlainPacketOfAnEncryptedNetworkAlsoFromThisHost() {
        westHost.deliver(IpAddress.parse("127.0.0.1"), datagram(VNI));
        westHost.deliver(westHost.address(), datagram(VNI));
        west.receive();
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.NOT_ENCRYPTED, 2L));
        assertThat(west.arrivedAnywhere()).isZero();
    }

    @Test
    void dropsASealedPacketOfANetworkThatIsNotEncrypted() {
        nodes.westReceives(sealed(Associations.outbound(EAST_TO_WEST), datagram(OTHER)));
        nodes.assertWestDropped(DropReason.NETWORK_NOT_ENCRYPTED);
    }

    /** The plaintext packet has the same headers as the encrypted one that precedes it in the batch. */
    @Test
    void aPlainPacketDoesNotSlipInBehindASealedOne() {
        var sa = Associations.outbound(EAST_TO_WEST);
        westHost.deliver(eastHost.address(), sealed(sa, datagram(VNI)));
        westHost.deliver(eastHost.address(), datagram(VNI));
        westHost.deliver(eastHost.address(), sealed(sa, datagram(VNI)));
        west.receive();
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.NOT_ENCRYPTED, 1L));
        assertThat(west.arrived("web")).hasSize(2);
    }

    // ---- malformed or misdirected ESP

    @Test
    void dropsAPacketModifiedAtAnyByte() {
        byte[] datagram = sealed(Associations.outbound(EAST_TO_WEST), datagram(VNI));
        for (int i = 0; i < datagram.length; i++) {
            byte[] changed = datagram.clone();
            changed[i] ^= 4;
            westHost.deliver(eastHost.address(), changed);
        }
        west.receive();
        assertThat(west.arrivedAnywhere()).isZero();
        assertThat(west.counters.drops().values().stream()
                        .mapToLong(Long::longValue)
                        .sum())
                .isEqualTo(datagram.length);
        assertThat(west.counters.drops().keySet())
                .containsExactlyInAnyOrder(
                        DropReason.ESP_UNKNOWN_SPI, DropReason.ESP_REPLAYED, DropReason.ESP_NOT_AUTHENTIC);
        nodes.westReceives(datagram);
        assertThat(west.arrived("web")).as("the packet as it was is still good").hasSize(1);
    }

    @Test
    void dropsAReplayedPacket() {
        byte[] datagram = sealed(Associations.outbound(EAST_TO_WEST), datagram(VNI));
        nodes.westReceives(datagram);
        assertThat(west.arrived("web")).hasSize(1);
        nodes.westReceives(datagram);
        nodes.assertWestDropped(DropReason.ESP_REPLAYED);
    }

    @Test
    void dropsTheReplaysInABatchThatMixesAssociations() {
        List<Integer> spis = List.of(0x8000_0041, 0x8000_0042, 0xc000_0041);
        west.esp.adopt(
                new SecurityAssociations(
                        List.of(),
                        spis.stream()
                                .map(spi ->
                                        new SecurityAssociations.Inbound(eastHost.address(), Associations.inbound(spi)))
                                .toList()),
                Associations.jdk());
        for (int sender : new int[] {0, 1, 0, 2, 1, 1, 2}) { // Each packet has the sequence number 1.
            westHost.deliver(eastHost.address(), sealed(Associations.outbound(spis.get(sender)), datagram(VNI)));
        }
        west.receive();

        assertThat(west.arrived("web")).hasSize(3);
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.ESP_REPLAYED, 4L));
    }

    @Test
    void dropsAnUnknownSpi() {
        nodes.westReceives(sealed(Associations.outbound(0x8000_0033), datagram(VNI)));
        nodes.assertWestDropped(DropReason.ESP_UNKNOWN_SPI);
    }

    /** The sender is a known VTEP and has the key, but the association belongs to another VTEP. */
    @Test
    void dropsAnAssociationThatAnotherVtepUses() {
        west.remote(VNI, "192.0.2.66", "10.0.0.66");
        westHost.deliver(IpAddress.parse("192.0.2.66"), sealed(Associations.outbound(EAST_TO_WEST), datagram(VNI)));
        west.receive();
        nodes.assertWestDropped(DropReason.ESP_UNKNOWN_SPI);
    }

    @Test
    void anAuthenticatedVtepIsRejectedOnANetworkItIsNotAttachedTo() {
        west.network(9, ENCRYPTED_MTU, true).local(9, "green", "10.0.0.2");
        nodes.westReceives(sealed(Associations.outbound(EAST_TO_WEST), datagram(9)));
        nodes.assertWestDropped(DropReason.UNKNOWN_VTEP);
    }

    @Test
    void ignoresAndCountsKeepalives() {
        nodes.westReceives(Frames.bytes(0xff));
        nodes.assertWestDropped(DropReason.NAT_KEEPALIVE);
    }

    @Test
    void dropsEspThatIsTooShort() {
        for (int length = 1; length < 36; length++) {
            var datagram = new byte[length];
            datagram[0] = (byte) 0x80;
            if (length >= 4) {
                datagram[3] = 0x22;
            }
            westHost.deliver(eastHost.address(), datagram);
        }
        west.receive();
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.ESP_MALFORMED, 35L));
    }

    @Test
    void dropsEspThatDoesNotContainVxlan() {
        byte[] frame = datagram(VNI);
        nodes.westReceives(sealed(Associations.outbound(EAST_TO_WEST), 4790, 8 + frame.length, IpProtocol.UDP, frame));
        nodes.assertWestDropped(DropReason.ESP_OTHER_PROTOCOL);
    }

    @Test
    void dropsDummies() {
        int noNextHeader = 59;
        nodes.westReceives(sealed(Associations.outbound(EAST_TO_WEST), 4789, 8, noNextHeader, new byte[20]));
        nodes.assertWestDropped(DropReason.ESP_OTHER_PROTOCOL);
    }

    @Test
    void dropsAnInnerDatagramThatIsLongerThanWhatCame() {
        byte[] frame = datagram(VNI);
        nodes.westReceives(
                sealed(Associations.outbound(EAST_TO_WEST), 4789, 8 + frame.length + 1, IpProtocol.UDP, frame));
        nodes.assertWestDropped(DropReason.ESP_MALFORMED);
    }

    /** Traffic flow confidentiality padding follows the datagram to hide its length (RFC 4303 section 2.7). */
    @Test
    void skipsTfcPadding() {
        byte[] frame = datagram(VNI);
        byte[] longer = Arrays.copyOf(frame, frame.length + 100);
        nodes.westReceives(sealed(Associations.outbound(EAST_TO_WEST), 4789, 8 + frame.length, IpProtocol.UDP, longer));
        assertThat(west.arrived("web")).hasSize(1);
    }
}
