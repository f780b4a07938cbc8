package io.dunlin.node.packet.path;

import static io.dunlin.node.packet.path.TwoNodes.VNI;
import static io.dunlin.node.packet.path.TwoNodes.datagram;
import static io.dunlin.testkit.Frames.macOf;
import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Checksum;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Ipv6Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.packet.DropReason;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that the receiving node completes the checksums and segmentation that a Linux peer offloaded to an interface
 * that never performed them.
 */
class PeerOffloadsTest {
    private static final byte[] NOTHING = {};
    private static final int TCP_HEADERS = 40;

    private final TwoNodes nodes = TwoNodes.inTheClear();
    private final PathFixture west = nodes.west;

    @AfterEach
    void close() {
        nodes.close();
    }

    private static Transport tcp(int flags, int bytes) {
        return Transport.tcp(2000, 1000, flags, NOTHING, payload(bytes));
    }

    private static Ipv4Packet ipv4(Transport carried) {
        return Ipv4Packet.of("10.0.0.3", "10.0.0.2").carrying(carried);
    }

    private static Ipv6Packet ipv6(Transport carried) {
        return Ipv6Packet.of("fd00::3", "fd00::2").carrying(carried);
    }

    /** Returns the packet with a partial checksum: the uncomplemented sum of the pseudo-header. */
    private static byte[] unfinished(byte[] packet) {
        boolean ipv4 = packet[0] >>> 4 == 4;
        int protocol = packet[ipv4 ? 9 : 6];
        int ip = ipv4 ? 20 : 40;
        byte[] addresses = ipv4 ? Arrays.copyOfRange(packet, 12, 20) : Arrays.copyOfRange(packet, 8, 40);
        byte[] rest = ByteBuffer.allocate(8)
                .putInt(packet.length - ip)
                .putInt(protocol)
                .array();
        int at = ip + (protocol == 6 ? 16 : 6);
        return ByteBuffer.wrap(packet.clone())
                .putShort(at, (short) ~Checksum.of(addresses, rest))
                .array();
    }

    @Test
    void checksumsAreFinished() {
        List<byte[]> packets = List.of(
                ipv4(Transport.udp(1, 2, payload(33))).bytes(),
                ipv4(Transport.udp(1, 2, payload(33))).bytes(), // continues the previous packet's run
                ipv4(tcp(Transport.SYN, 0)).bytes(),
                ipv4(tcp(Transport.ACK, 101)).bytes(),
                ipv6(Transport.udp(1, 2, payload(33))).bytes(),
                ipv6(tcp(Transport.ACK, 101)).bytes());
        for (byte[] packet : packets) {
            byte[] datagram = packet[0] >>> 4 == 4
                    ? datagram(VNI, unfinished(packet))
                    : Frames.vxlan(VNI, Frames.ethernet(macOf("fd00::2"), macOf("fd00::3"), unfinished(packet)));
            nodes.westHost.deliver(nodes.eastHost.address(), datagram);
        }
        west.receive();
        List<byte[]> arrived = west.arrived("web");
        assertThat(arrived).hasSameSizeAs(packets);
        for (int i = 0; i < packets.size(); i++) {
            assertThat(arrived.get(i)).isEqualTo(packets.get(i));
        }
    }

    @Test
    void damagedPacketsStayDamaged() {
        byte[] packet = ipv4(tcp(Transport.ACK, 101)).bytes();
        packet[60] ^= 1;
        byte[] fragment = unfinished(ipv4(Transport.udp(1, 2, payload(64)).unchecked())
                .flagsAndOffset(0x2000)
                .bytes());
        nodes.westReceives(datagram(VNI, packet));
        nodes.westReceives(datagram(VNI, fragment));
        assertThat(west.arrived("web")).usingElementComparator(Arrays::compare).containsExactly(packet, fragment);
    }

    @Test
    void unsegmentedTcpIsSegmented() {
        nodes.westReceives(
                datagram(VNI, unfinished(ipv4(tcp(Transport.ACK, 5000)).bytes())));
        List<byte[]> segments = west.arrived("web");
        assertThat(segments).extracting(segment -> segment.length).containsExactly(1450, 1450, 1450, 810);
        var together = new ByteArrayOutputStream();
        for (byte[] segment : segments) {
            assertThat(unfinishedSum(segment)).isZero();
            together.write(segment, TCP_HEADERS, segment.length - TCP_HEADERS);
        }
        assertThat(together.toByteArray()).isEqualTo(payload(5000));
    }

    /**
     * Returns the checksum over the pseudo-header and the segment, which shows how far the stored checksum is from
     * correct.
     */
    private static int unfinishedSum(byte[] packet) {
        byte[] rest =
                ByteBuffer.allocate(8).putInt(packet.length - 20).putInt(6).array();
        return Checksum.of(Arrays.copyOfRange(packet, 12, 20), rest, Arrays.copyOfRange(packet, 20, packet.length));
    }

    @Test
    void onlyTcpWithAPartialChecksumIsTreatedAsUnsegmented() {
        nodes.westReceives(datagram(VNI, ipv4(tcp(Transport.ACK, 5000)).bytes()));
        nodes.westReceives(datagram(
                VNI, unfinished(ipv4(Transport.udp(1, 2, payload(5000))).bytes())));
        assertThat(west.counters.drops()).isEqualTo(Map.of(DropReason.TOO_BIG, 2L));
    }
}
