package io.dunlin.node.packet.path;

import static io.dunlin.testkit.Frames.payload;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the translation between stand-in addresses and the underlay, with a scripted socket. */
class StandInSocketTest {
    private static final int CLUSTER_PORT = 4789;
    private static final IpAddress HOST = IpAddress.parse("192.0.2.2");
    private static final IpAddress B = StandInAddress.of("b");
    private static final IpAddress C = StandInAddress.of("c");

    private final StandIns standIns = new StandIns();
    private final PacketBatch batch = new PacketBatch(16, 2048);

    /** Receives one datagram from each of the given ports, and records where datagrams are sent. */
    private static final class ScriptedSocket implements UdpBatchSocket {
        private final InetSocketAddress local;
        IpAddress sender = HOST;
        int[] sourcePorts = {};

        @Nullable
        List<String> sent = new ArrayList<>();

        @Nullable
        DropReason refusal;

        ScriptedSocket(String address, int port) {
            local = new InetSocketAddress(IpAddress.parse(address).toInetAddress(), port);
        }

        @Override
        public int receive(PacketBatch batch) {
            for (int port : sourcePorts) {
                int index = batch.append(100);
                batch.setPeer(index, sender.high(), sender.low());
                batch.setSourcePort(index, port);
            }
            return sourcePorts.length;
        }

        @Override
        public void send(PacketBatch batch, int from, int to) {
            for (int i = from; i < to; i++) {
                if (refusal != null) {
                    batch.drop(i, refusal);
                } else if (sent != null && !batch.isDropped(i)) {
                    sent.add(new IpAddress(batch.peerHigh(i), batch.peerLow(i)) + " " + batch.peerPort(i));
                }
            }
        }

        @Override
        public InetSocketAddress localAddress() {
            return local;
        }

        @Override
        public String kind() {
            return "scripted";
        }

        @Override
        public int descriptor() {
            return NO_DESCRIPTOR;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void signalTo(Signal signal) {}

        @Override
        public void close() {}
    }

    private static InetSocketAddress at(int port) {
        return new InetSocketAddress(HOST.toInetAddress(), port);
    }

    /** Returns the sender of each received datagram, or its drop reason. */
    private List<Object> receive(ScriptedSocket socket, int... sourcePorts) throws IOException {
        socket.sourcePorts = sourcePorts;
        batch.clear();
        new StandInSocket(socket, standIns, CLUSTER_PORT).receive(batch);
        return IntStream.range(0, batch.count())
                .<Object>mapToObj(i -> batch.isDropped(i)
                        ? String.valueOf(batch.dropReason(i))
                        : new IpAddress(batch.peerHigh(i), batch.peerLow(i)))
                .toList();
    }

    private void send(ScriptedSocket socket, IpAddress... vteps) {
        batch.clear();
        for (IpAddress vtep : vteps) {
            batch.setPeer(batch.append(100), vtep.high(), vtep.low());
        }
        new StandInSocket(socket, standIns, CLUSTER_PORT).send(batch, 0, batch.count());
    }

    @Test
    void aStandInIsTheDiscardPrefixAndTheStartOfTheNamesSha256() {
        // The hash of "abc" is the first example of FIPS 180-2, appendix B.
        assertThat(StandInAddress.of("abc")).isEqualTo(IpAddress.parse("100::ba78:16bf:8f01:cfea"));
    }

    @Test
    void aPeerOnTheClustersPortKeepsItsSourcePorts() throws IOException {
        standIns.replace(Map.of(B, at(0), C, at(46_002)));
        var ordinary = new ScriptedSocket("192.0.2.1", CLUSTER_PORT);
        assertThat(receive(ordinary, 50_000, 46_002, CLUSTER_PORT)).containsExactly(B, C, B);
        send(ordinary, B, C);
        assertThat(ordinary.sent).containsExactly("192.0.2.2 0", "192.0.2.2 46002");
        assertThat(standIns.describe(B)).isEqualTo("192.0.2.2");

        var onFreePort = new ScriptedSocket("192.0.2.1", 46_100);
        assertThat(receive(onFreePort, 50_000, CLUSTER_PORT)).containsExactly("UNKNOWN_VTEP", B);
        send(onFreePort, B);
        assertThat(onFreePort.sent).containsExactly("192.0.2.2 4789");

        for (ScriptedSocket socket : List.of(ordinary, onFreePort)) {
            socket.refusal = DropReason.UNDERLAY_TOO_BIG;
            send(socket, B);
            assertThat(new IpAddress(batch.peerHigh(0), batch.peerLow(0))).isEqualTo(B);
        }
    }

    @Test
    void theSourcePortTellsNodesOnOneAddressApart() throws IOException {
        standIns.replace(Map.of(B, at(46_000), C, at(46_002)));
        var socket = new ScriptedSocket("192.0.2.1", CLUSTER_PORT);

        assertThat(receive(socket, 46_000, 46_000, 50_000, 46_002, CLUSTER_PORT, 46_000))
                .containsExactly(B, B, HOST, C, HOST, B);
        socket.sender = IpAddress.parse("192.0.2.3");
        assertThat(receive(socket, 46_000)).containsExactly(socket.sender);
    }

    @Test
    void aDatagramWhoseSourceIsAStandInIsDropped() throws IOException {
        standIns.replace(Map.of(B, at(46_000)));
        var socket = new ScriptedSocket("fd00::1", CLUSTER_PORT);
        socket.sender = B;

        assertThat(receive(socket, 50_000)).containsExactly("UNKNOWN_VTEP");
    }

    @Test
    void aNodeOnAFreePortUsesOnlyListeningPorts() throws IOException {
        var socket = new ScriptedSocket("192.0.2.1", 46_100);

        assertThat(receive(socket, CLUSTER_PORT, 50_000, 46_000)).containsExactly(HOST, "UNKNOWN_VTEP", "UNKNOWN_VTEP");
        send(socket, HOST);
        assertThat(socket.sent).containsExactly("192.0.2.2 4789");
    }

    @Test
    void onlyPacketsToStandInsAreReaddressed() {
        standIns.replace(Map.of(B, at(46_000)));
        var socket = new ScriptedSocket("192.0.2.1", CLUSTER_PORT);

        send(socket, B, HOST, C);
        assertThat(socket.sent).containsExactly("192.0.2.2 46000", "192.0.2.2 0");
        assertThat(batch.dropReason(2)).isEqualTo(DropReason.UNDERLAY_UNREACHABLE);
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1, 1350", "fd00::1, 1330"})
    void thePathMtuBelongsToTheStandInAndTheOverheadToTheUnderlay(String own, int innerMtu) {
        standIns.replace(Map.of(B, at(46_000)));
        var socket = new ScriptedSocket(own, CLUSTER_PORT);
        try (var node = new PathFixture(new StandInSocket(socket, standIns, CLUSTER_PORT))) {
            node.network(7, 1430).local(7, "web", "10.0.0.2").remote(7, B.toString(), "10.0.0.3");
            socket.refusal = DropReason.UNDERLAY_TOO_BIG;
            node.send("web", 7, packetOf(1430));
            assertThat(node.mtus.drainRejected()).containsExactly(B);

            socket.refusal = null;
            node.mtus.replace(Map.of(B, 1400));
            node.send("web", 7, packetOf(innerMtu));
            assertThat(node.arrived("web")).isEmpty();
            node.send("web", 7, packetOf(innerMtu + 1));
            assertThat(node.arrived("web")).as("the ICMP error").hasSize(1);
            assertThat(socket.sent).hasSize(1);
        }
    }

    private static byte[] packetOf(int length) {
        return Ipv4Packet.of("10.0.0.2", "10.0.0.3")
                .carrying(Transport.udp(1, 2, payload(length - 28)))
                .bytes();
    }

    @Test
    void translationAllocatesNothing() throws IOException {
        standIns.replace(Map.of(B, at(46_000), C, at(46_002)));
        var socket = new ScriptedSocket("192.0.2.1", 46_100);
        socket.sourcePorts = new int[] {46_000, 46_002, CLUSTER_PORT, 50_000};
        socket.sent = null;
        var translated = new StandInSocket(socket, standIns, CLUSTER_PORT);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int batches = 20_000;
        long allocated = 0;
        for (int round = 0; round < 2; round++) { // The first round loads classes.
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < batches; i++) {
                batch.clear();
                translated.send(batch, 0, translated.receive(batch));
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }

        assertThat(allocated).as("less than a byte per batch").isLessThan(batches);
    }
}
