package io.dunlin.node.edge.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.mesh.PublishedSenders;
import io.dunlin.node.edge.shares.SharedResources;
import io.dunlin.node.platform.Platform;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.fragments.Reassembly;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.Vni;
import io.dunlin.vxlan.wire.internal.Fragmenter;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import io.dunlin.vxlan.wire.internal.UdpHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Sends arbitrary egress packets from a workload. Nothing may fail, and each packet gets at most one reply, addressed
 * to its sender. The workload is detached before the event loop runs, so no socket is opened.
 *
 * <p>An input is a sequence of packets, each a byte that selects the fields to repair, a two-byte length, and the data.
 */
class GatewayDeviceFuzzTest {
    private static final IpAddress WORKLOAD = IpAddress.parse("10.0.0.2");
    private static final IpAddress WORKLOAD_IPV6 = IpAddress.parse("fd00::2");
    private static final int MTU = 1450;
    private static final int LEAST = 3;
    private static final int NO_REPAIRS = 3;
    private static final Platform PLATFORM = Platform.portable("");
    private static final Dialer DIALER = new Dialer(
            PLATFORM, new HostAccess(PLATFORM, GatewayRules.DEFAULT, (_, _, _) -> false, () -> 0), new Random(1));

    @FuzzTest
    void survivesAnyPackets(byte[] data) throws IOException {
        take(data);
    }

    @Tag("slow")
    @Test
    void survivesThousandsOfRandomOnes() throws IOException {
        var random = new Random(31);
        for (int i = 0; i < 3000; i++) {
            var data = new byte[random.nextInt(600)];
            random.nextBytes(data);
            for (int at = 0; at + LEAST < data.length; at += 100) { // 97-byte packets with a valid IP version
                data[at + 1] = 0;
                data[at + 2] = 97;
                data[at + LEAST] = (byte) (random.nextBoolean() ? 0x45 : 0x60);
            }
            take(data);
        }
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.2, 203.0.113.1", "fd00::2, 2001:db8::1"})
    void theRulesApplyToAFragmentedDatagram(String from, String to) throws IOException {
        var policy = new EgressPolicy(GatewayRules.DEFAULT.closePort(4789), () -> 0);
        var sockets = new HostSockets(() -> 0, new ErrorLog("fragments"));
        var gateway = new NetworkGateway(
                MTU,
                policy,
                sockets,
                limits(BufferBudget.ofHeap()),
                DIALER,
                new PublishedSenders(),
                _ -> null,
                new Reassembly(),
                () -> 0,
                new Random(1));
        gateway.admit(List.of(WORKLOAD, WORKLOAD_IPV6), new NextHops("app", List::of, _ -> false), false, List.of());
        try (var batch = new PacketBatch(1, 65_535)) {
            for (int port : List.of(4789, 7)) {
                IpPacket datagram =
                        IpPacket.udp(IpAddress.parse(from), 5000, IpAddress.parse(to), port, new byte[4000]);
                new Fragmenter(MTU, port).cut(datagram, fragment -> {
                    var bytes = new byte[fragment.remaining()];
                    fragment.get(bytes);
                    send(gateway, batch, NO_REPAIRS, bytes);
                });
                assertThat(batch.dropReason(0)).isEqualTo(port == 7 ? null : DropReason.OUTSIDE_REFUSED);
            }
        } finally {
            gateway.device().close();
            sockets.close(); // Its thread has never run, so nothing was sent.
        }
    }

    private static GatewayLimits limits(BufferBudget budget) {
        return new GatewayLimits(Limits.unreported(), SharedResources.alone("backend", budget));
    }

    private static void take(byte[] data) throws IOException {
        var errors = new ErrorLog("fuzzed");
        var reach = new EgressPolicy(GatewayRules.DEFAULT.closePort(4789), () -> 0);
        reach.opened(new Vni(4096), List.of(Cidr.parse("10.0.0.0/24"), Cidr.parse("fd00::/64")));
        var budget = BufferBudget.ofHeap();
        var sockets = new HostSockets(() -> 0, errors);
        try (var batch = new PacketBatch(1, 65_535)) {
            var gateway = new NetworkGateway(
                    MTU,
                    reach,
                    sockets,
                    limits(budget),
                    DIALER,
                    new PublishedSenders(),
                    _ -> null,
                    new Reassembly(),
                    () -> 0,
                    new Random(1));
            gateway.admit(
                    List.of(WORKLOAD, WORKLOAD_IPV6), new NextHops("app", List::of, _ -> false), false, List.of());
            var in = ByteBuffer.wrap(data);
            while (in.remaining() > LEAST) {
                int how = in.get();
                var packet = new byte[Math.min(in.getShort() & 0x0fff, in.remaining())];
                in.get(packet);
                send(gateway, batch, how, packet);
                checkAnswers(gateway, batch);
            }
            gateway.remove(List.of(WORKLOAD, WORKLOAD_IPV6)); // The queued tasks run below, and must open no socket.
            gateway.device().close();
        }
        sockets.close();
        sockets.closeAll();
        assertThat(errors.snapshot()).isEmpty();
        assertThat(budget.used()).as("memory that was not released").isZero();
    }

    private static void send(NetworkGateway gateway, PacketBatch batch, int how, byte[] packet) {
        batch.clear();
        Memory memory = batch.memory();
        int ip = batch.nextStart();
        memory.put(ip, packet);
        int i = batch.append(packet.length);
        if ((how & 1) == 0 && packet.length >= 40) {
            repair(memory, ip, packet.length);
        }
        IpCheck.check(batch, i);
        if (batch.isDropped(i)) {
            return;
        }
        int at = batch.transport(i);
        if ((how & 2) == 0 && at != PacketBatch.NO_TRANSPORT) {
            if (batch.protocol(i) == IpProtocol.UDP) {
                UdpHeader.setDatagramLength(memory, at, ip + batch.length(i) - at);
                batch.setChecksumPartial(i, at, at + UdpHeader.CHECKSUM);
            } else if (batch.protocol(i) == IpProtocol.TCP) {
                batch.setChecksumPartial(i, at, at + TcpHeader.CHECKSUM);
            }
        }
        gateway.device().send(batch, i, i + 1);
    }

    /** Sets the workload's address and the header fields that random bytes would almost never get right. */
    private static void repair(Memory memory, int ip, int bytes) {
        if (IpHeader.version(memory, ip) == 4) {
            memory.u16(ip + 2, bytes);
            memory.u16(ip + 6, 0);
            memory.i32(ip + 12, WORKLOAD.lowInt());
            memory.u16(ip + 10, 0);
            memory.u16(ip + 10, InternetChecksum.finish(InternetChecksum.sum(memory, ip, Ipv4Header.LENGTH)));
        } else {
            memory.u16(ip + 4, bytes - 40);
            memory.i64(ip + 8, WORKLOAD_IPV6.high());
            memory.i64(ip + 16, WORKLOAD_IPV6.low());
        }
    }

    private static void checkAnswers(NetworkGateway gateway, PacketBatch batch) throws IOException {
        batch.clear();
        int answers = gateway.device().receive(batch);
        assertThat(answers).isLessThanOrEqualTo(1);
        if (answers > 0) {
            int ip = batch.start(0);
            assertThat(IpHeader.destination(batch.memory(), ip)).isIn(WORKLOAD, WORKLOAD_IPV6);
            IpCheck.check(batch, 0);
            assertThat(batch.dropReason(0)).as("the answer is a packet").isNull();
        }
    }
}
