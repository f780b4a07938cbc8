package io.dunlin.lb;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.lb.TestPackets.AddressPort;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.util.Arrays;

/**
 * Fuzzes ICMP quotes and whole packets in both directions. Each is rewritten, passed or dropped, and the validity of
 * its checksum never changes.
 */
class QuotedPacketFuzzTest {
    private static final int MOST = 1400;

    @FuzzTest
    void takesAnyQuote(byte[] data) {
        if (data.length < 2 || data.length > MOST) {
            return;
        }
        var bench = new BalancerFixture(1024);
        bench.connect(BalancerFixture.CLIENT);
        bench.connect(BalancerFixture.CLIENT6);
        bench.out(TestPackets.udp(BalancerFixture.CLIENT, new AddressPort(BalancerFixture.VIP.address(), 53), 5));
        bench.out(TestPackets.ping(BalancerFixture.CLIENT6, BalancerFixture.VIP6, false, 5));
        byte[] quote = Arrays.copyOfRange(data, 1, data.length);
        boolean ipv4 = (data[0] & 1) == 0;
        AddressPort client = ipv4 ? BalancerFixture.CLIENT : BalancerFixture.CLIENT6;
        AddressPort vip = ipv4 ? BalancerFixture.VIP : BalancerFixture.VIP6;

        byte[] inbound = TestPackets.tooBig(vip.address(), client.address(), quote, 1300);
        check(bench, inbound, bench.in(inbound));
        byte[] outbound = TestPackets.tooBig(client.address(), vip.address(), quote, 1300);
        check(bench, outbound, bench.out(outbound));
        whole(bench, quote);
        bench.batch.close();
    }

    private static void check(BalancerFixture bench, byte[] error, Balancer.Verdict verdict) {
        if (verdict == Balancer.Verdict.PASSED) {
            assertThat(bench.bytes()).isEqualTo(error);
        } else if (verdict == Balancer.Verdict.REWRITTEN) {
            TestPackets.assertChecksumsValid(bench.batch, 0);
            assertThat(bench.batch.length(0)).isEqualTo(error.length);
        } else {
            assertThat(bench.batch.isDropped(0)).isTrue();
        }
    }

    private static void whole(BalancerFixture bench, byte[] packet) {
        PacketBatch batch = bench.batch;
        batch.clear();
        batch.memory().put(batch.nextStart(), packet);
        int index = batch.append(packet.length);
        IpCheck.check(batch, index);
        if (batch.isDropped(index)) {
            return;
        }
        boolean right = isRight(batch, index);
        Balancer.Verdict verdict = bench.balancer.outbound(batch, index, BalancerFixture.VNI, bench.now);
        assertThat(batch.isDropped(index)).isEqualTo(verdict == Balancer.Verdict.DROPPED);
        if (verdict == Balancer.Verdict.REWRITTEN && batch.transport(index) != PacketBatch.NO_TRANSPORT) {
            assertThat(isRight(batch, index)).isEqualTo(right);
        }
    }

    private static boolean isRight(PacketBatch batch, int index) {
        int transport = batch.transport(index);
        if (transport == PacketBatch.NO_TRANSPORT) {
            return false;
        }
        int protocol = batch.protocol(index);
        if (protocol == IpProtocol.UDP && UdpHeader.checksum(batch.memory(), transport) == 0) {
            return false; // The datagram has no checksum.
        }
        int bytes = batch.start(index) + batch.length(index) - transport;
        long pseudo = protocol == IpProtocol.ICMP
                ? 0
                : InternetChecksum.pseudoHeader(batch.memory(), batch.start(index), protocol, bytes);
        return InternetChecksum.isRight(pseudo + InternetChecksum.sum(batch.memory(), transport, bytes));
    }
}
