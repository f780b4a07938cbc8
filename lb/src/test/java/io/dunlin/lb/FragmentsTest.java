package io.dunlin.lb;

import static io.dunlin.lb.Balancer.Verdict.DROPPED;
import static io.dunlin.lb.Balancer.Verdict.PASSED;
import static io.dunlin.lb.Balancer.Verdict.REWRITTEN;
import static io.dunlin.lb.BalancerFixture.CLIENT;
import static io.dunlin.lb.BalancerFixture.CLIENT6;
import static io.dunlin.lb.BalancerFixture.VIP;
import static io.dunlin.lb.BalancerFixture.VIP6;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.TestPackets.AddressPort;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Extension;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests the translation of 1,008-byte datagrams that are split into fragments of 808 and 200 bytes. */
class FragmentsTest {
    private static final AddressPort DNS = new AddressPort(VIP.address(), 53);
    private static final AddressPort DNS6 = new AddressPort(VIP6.address(), 53);
    private static final int CUT = 808;

    private final BalancerFixture bench = new BalancerFixture();

    @Test
    void laterFragmentsFollowTheFirst() {
        byte[] whole = TestPackets.udp(CLIENT, DNS, 1000);
        assertThat(bench.out(fragment(whole, 7, true))).isEqualTo(REWRITTEN);
        byte[] first = bench.bytes();
        assertThat(bench.out(fragment(whole, 7, false))).isEqualTo(REWRITTEN);
        byte[] second = bench.bytes();
        assertThat(Ipv4Header.isChecksumRight(Memory.of(second), 0, Ipv4Header.LENGTH))
                .isTrue();
        assertThat(reassembled(first, second, Ipv4Header.LENGTH))
                .isEqualTo(
                        transport(TestPackets.udp(CLIENT, BalancerFixture.backendEnd(1, 53), 1000), Ipv4Header.LENGTH));
        assertThat(Memory.of(second).i32(Ipv4Header.DESTINATION))
                .isEqualTo(BalancerFixture.backendEnd(1, 53).address().lowInt());
    }

    @Test
    void fragmentedRepliesComeFromTheVip() {
        bench.out(TestPackets.udp(CLIENT, DNS, 30));
        AddressPort backend = bench.destination();
        byte[] whole = TestPackets.udp(backend, CLIENT, 1000);
        assertThat(bench.in(fragment(whole, 9, true))).isEqualTo(REWRITTEN);
        byte[] first = bench.bytes();
        assertThat(bench.in(fragment(whole, 9, false))).isEqualTo(REWRITTEN);
        assertThat(Memory.of(bench.bytes()).i32(Ipv4Header.SOURCE))
                .isEqualTo(VIP.address().lowInt());
        assertThat(reassembled(first, bench.bytes(), Ipv4Header.LENGTH))
                .isEqualTo(transport(TestPackets.udp(DNS, CLIENT, 1000), Ipv4Header.LENGTH));
    }

    @Test
    void translatesIpv6Fragments() {
        byte[] whole = TestPackets.udp(CLIENT6, DNS6, 1000);
        assertThat(bench.out(fragment6(whole, 7, true))).isEqualTo(REWRITTEN);
        byte[] first = bench.bytes();
        assertThat(bench.out(fragment6(whole, 7, false))).isEqualTo(REWRITTEN);
        int header = Ipv6Header.LENGTH + Ipv6Extension.LENGTH;
        var backend = AddressPort.of("fd00::11", 53);
        assertThat(reassembled(first, bench.bytes(), header))
                .isEqualTo(transport(TestPackets.udp(CLIENT6, backend, 1000), Ipv6Header.LENGTH));
        assertThat(Ipv6Header.destinationLow(Memory.of(bench.bytes()), 0))
                .isEqualTo(backend.address().low());
    }

    @Test
    void aFragmentToTheVipWaitsForTheFirstOfItsPacket() {
        byte[] whole = TestPackets.udp(CLIENT, DNS, 1000);
        assertThat(bench.out(fragment(whole, 7, false))).isEqualTo(DROPPED);
        assertThat(bench.balancer.isHeld()).isTrue();
        assertThat(bench.batch.isDropped(0)).isFalse();
        assertThat(bench.out(fragment(whole, 8, true))).isEqualTo(REWRITTEN);
        assertThat(bench.batch.count()).as("another packet's").isEqualTo(1);
        assertThat(bench.out(fragment(whole, 7, true))).isEqualTo(REWRITTEN);
        assertThat(bench.balancer.isHeld()).isFalse();
        byte[] first = bench.bytes();
        assertThat(reassembled(first, released(REWRITTEN), Ipv4Header.LENGTH))
                .isEqualTo(
                        transport(TestPackets.udp(CLIENT, BalancerFixture.backendEnd(1, 53), 1000), Ipv4Header.LENGTH));
        bench.out(fragment(whole, 7, true));
        assertThat(bench.batch.count()).as("it came once").isEqualTo(1);
    }

    @Test
    void aReplyFragmentWaitsForTheFirstAndNeverExposesTheBackend() {
        bench.out(TestPackets.udp(CLIENT, DNS, 30));
        byte[] whole = TestPackets.udp(bench.destination(), CLIENT, 1000);
        assertThat(bench.in(fragment(whole, 9, false))).isEqualTo(DROPPED);
        assertThat(bench.balancer.isHeld()).isTrue();
        assertThat(bench.in(fragment(whole, 9, true))).isEqualTo(REWRITTEN);
        assertThat(bench.balancer.isHeld()).isFalse();
        byte[] first = bench.bytes();
        assertThat(reassembled(first, released(REWRITTEN), Ipv4Header.LENGTH))
                .isEqualTo(transport(TestPackets.udp(DNS, CLIENT, 1000), Ipv4Header.LENGTH));
    }

    /** Balances and returns the held fragment that the first fragment released into the batch. */
    private byte[] released(Balancer.Verdict expected) {
        assertThat(bench.batch.count()).isEqualTo(2);
        IpCheck.check(bench.batch, 1);
        assertThat(bench.balancer.outbound(bench.batch, 1, BalancerFixture.VNI, bench.now))
                .isEqualTo(expected);
        return TestPackets.bytes(bench.batch, 1);
    }

    @Test
    void aHeldFragmentExpires() {
        byte[] whole = TestPackets.udp(CLIENT, DNS, 1000);
        bench.out(fragment(whole, 7, false));
        bench.advanceTime(Duration.ofSeconds(61));
        bench.out(fragment(whole, 7, true));
        assertThat(bench.batch.count()).isEqualTo(1);
        bench.advanceTime(Duration.ofSeconds(61));
        bench.out(fragment(whole, 7, false));
        assertThat(bench.balancer.isHeld()).as("so is what the first left").isTrue();
    }

    @Test
    void evictsTheOldestHeldFragment() {
        byte[] whole = TestPackets.udp(CLIENT, DNS, 1000);
        for (int id = 1; id <= 17; id++) {
            bench.out(fragment(whole, id, false));
        }
        assertThat(bench.counters.get(DropReason.SERVICE_FRAGMENT)).isEqualTo(1);
        bench.out(fragment(whole, 1, true));
        assertThat(bench.batch.count()).isEqualTo(1);
        bench.out(fragment(whole, 2, true));
        assertThat(bench.batch.count()).isEqualTo(2);
    }

    @Test
    void anotherNetworksFloodDoesNotEvictAHeldFragment() {
        byte[] whole = TestPackets.udp(CLIENT, DNS, 1000);
        bench.out(fragment(whole, 7, false));
        bench.floodFromAnotherNetwork(10, client -> fragment(TestPackets.udp(client, DNS, 1000), client.port(), false));
        assertThat(bench.counters.get(DropReason.SERVICE_FRAGMENT)).isPositive();

        bench.out(fragment(whole, 7, true));
        assertThat(released(REWRITTEN)).isNotEmpty();
    }

    @Test
    void anotherNetworksFloodDoesNotEvictATranslation() {
        byte[] whole = TestPackets.udp(CLIENT, DNS, 1000);
        bench.out(fragment(whole, 7, true));
        bench.floodFromAnotherNetwork(500, client -> fragment(TestPackets.udp(client, DNS, 1000), client.port(), true));

        assertThat(bench.out(fragment(whole, 7, false))).isEqualTo(REWRITTEN);
    }

    @Test
    void passesUnrelatedFragments() {
        bench.out(fragment(TestPackets.udp(CLIENT, DNS, 1000), 7, true));
        byte[] foreign = fragment(TestPackets.udp(BalancerFixture.backendEnd(2, 9), CLIENT, 1000), 7, false);
        assertThat(bench.in(foreign)).isEqualTo(PASSED);
        assertThat(bench.bytes()).isEqualTo(foreign);
    }

    /**
     * This is the reply of a backend that was contacted directly. Its later fragments cannot be classified until the
     * first one arrives.
     */
    @Test
    void passesOtherTrafficOfABackendUnchanged() {
        bench.out(TestPackets.udp(CLIENT, DNS, 30));
        byte[] whole = TestPackets.udp(BalancerFixture.backendEnd(1, 9), CLIENT, 1000);
        assertThat(bench.in(fragment(whole, 7, false))).isEqualTo(DROPPED);
        byte[] first = fragment(whole, 7, true);
        assertThat(bench.in(first)).isEqualTo(PASSED);
        assertThat(bench.bytes()).isEqualTo(first);
        assertThat(released(PASSED)).isEqualTo(fragment(whole, 7, false));
        assertThat(bench.in(fragment(whole, 7, false))).isEqualTo(PASSED);
    }

    @Test
    void keepsTheNewestTranslationsWhenFull() {
        byte[] last = {};
        for (int id = 1; id <= 5000; id++) {
            last = TestPackets.udp(new AddressPort(IpAddress.ofIpv4(0x0a10_0000 + id), 5), DNS, 1000);
            bench.out(fragment(last, id, true));
            bench.now++;
        }
        assertThat(bench.out(fragment(last, 5000, false))).isEqualTo(REWRITTEN);
    }

    private static byte[] fragment(byte[] whole, int identification, boolean first) {
        byte[] body = transport(whole, Ipv4Header.LENGTH);
        byte[] part = first ? Arrays.copyOf(body, CUT) : Arrays.copyOfRange(body, CUT, body.length);
        var packet = Memory.of(new byte[Ipv4Header.LENGTH + part.length]);
        packet.put(0, whole, 0, Ipv4Header.LENGTH);
        packet.put(Ipv4Header.LENGTH, part);
        packet.u16(Ipv4Header.TOTAL_LENGTH, packet.size());
        packet.u16(Ipv4Header.IDENTIFICATION, identification);
        packet.u16(Ipv4Header.FRAGMENT, first ? Ipv4Header.MORE_FRAGMENTS : CUT >> 3);
        packet.u16(Ipv4Header.CHECKSUM, 0);
        packet.u16(Ipv4Header.CHECKSUM, InternetChecksum.finish(InternetChecksum.sum(packet, 0, Ipv4Header.LENGTH)));
        return packet.toArray();
    }

    private static byte[] fragment6(byte[] whole, int identification, boolean first) {
        byte[] body = transport(whole, Ipv6Header.LENGTH);
        byte[] part = first ? Arrays.copyOf(body, CUT) : Arrays.copyOfRange(body, CUT, body.length);
        var packet = Memory.of(new byte[Ipv6Header.LENGTH + Ipv6Extension.LENGTH + part.length]);
        packet.put(0, whole, 0, Ipv6Header.LENGTH);
        packet.u8(Ipv6Header.NEXT_HEADER, Ipv6Extension.FRAGMENT);
        Ipv6Header.setPayloadLength(packet, 0, Ipv6Extension.LENGTH + part.length);
        packet.u8(Ipv6Header.LENGTH, IpProtocol.UDP);
        packet.u16(Ipv6Header.LENGTH + 2, first ? 1 : CUT);
        packet.i32(Ipv6Header.LENGTH + 4, identification);
        packet.put(Ipv6Header.LENGTH + Ipv6Extension.LENGTH, part);
        return packet.toArray();
    }

    private static byte[] transport(byte[] packet, int header) {
        return Arrays.copyOfRange(packet, header, packet.length);
    }

    private static byte[] reassembled(byte[] first, byte[] second, int header) {
        byte[] whole = Arrays.copyOf(transport(first, header), first.length + second.length - 2 * header);
        System.arraycopy(second, header, whole, first.length - header, second.length - header);
        return whole;
    }
}
