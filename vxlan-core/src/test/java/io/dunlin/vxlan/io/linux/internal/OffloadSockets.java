package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A per-test fixture with three loopback sockets, a send batch, a receive batch and the expected datagrams. */
abstract class OffloadSockets {
    static final IpAddress ONE = IpAddress.parse("127.0.21.1");
    static final IpAddress TWO = IpAddress.parse("127.0.21.2");
    static final IpAddress THREE = IpAddress.parse("127.0.21.3");
    static final IpAddress IPV6 = IpAddress.parse("::1");

    /** The maximum UDP payload over IPv4, in bytes. */
    static final int MAX_PAYLOAD = 65_507;

    LinuxUdpSocket sender;
    LinuxUdpSocket groSocket;
    LinuxUdpSocket plain;
    PacketBatch sent;
    PacketBatch received;
    /** The datagrams appended to {@link #sent}. */
    final List<byte[]> expected = new ArrayList<>();
    /** The number of slots, and thus messages, that the last {@link #arrived} received. */
    int messages;

    @BeforeEach
    void open() throws IOException {
        sender = LinuxUdpSocket.open(ONE, 0);
        int port = sender.localAddress().getPort();
        groSocket = LinuxUdpSocket.open(TWO, port);
        plain = LinuxUdpSocket.open(THREE, port, 1, false);
        sent = new PacketBatch(256, 65_535, 8192);
        received = new PacketBatch(64, 65_535, 8192);
    }

    @AfterEach
    void close() {
        sender.close();
        groSocket.close();
        plain.close();
        sent.close();
        received.close();
    }

    int append(IpAddress peer, int flow, int size) {
        byte[] content = content(flow, size);
        int index = Packets.append(sent, peer, content);
        sent.setFlow(index, flow);
        expected.add(content);
        return index;
    }

    /**
     * Appends a segmented packet with 40 bytes of headers, and expects one datagram of head and payload per segment.
     */
    int appendSegmented(IpAddress peer, int flow, int headBytes, int size, int payload) {
        byte[] packet = content(flow, 40 + payload);
        int index = Packets.append(sent, peer, packet);
        sent.setFlow(index, flow);
        sent.setSegmentSize(index, size);
        sent.cut(index, 40, headBytes);
        for (int k = 0; k < sent.segments(index); k++) {
            byte[] head = content(flow, headBytes);
            sent.memory().put(sent.head(index, k), head, 0, headBytes);
            int from = 40 + k * size;
            int bytes = Math.min(size, packet.length - from);
            byte[] segment = Arrays.copyOf(head, headBytes + bytes);
            System.arraycopy(packet, from, segment, headBytes, bytes);
            expected.add(segment);
        }
        return index;
    }

    /**
     * Appends a GSO packet stored as contiguous datagrams of {@code full} bytes each and {@code total} bytes overall.
     */
    int appendContiguous(IpAddress peer, int flow, int full, int total) {
        int before = 24;
        int head = 60;
        int after = 16;
        int around = before + head + after;
        int segments = (total + full - 1) / full;
        int last = total - (segments - 1) * full;
        int size = full - around;
        int lastSize = Math.max(1, last - around);
        int payload = (segments - 1) * size + lastSize;
        int index = Packets.append(sent, peer, content(flow, 40 + payload));
        sent.setFlow(index, flow);
        sent.setSegmentSize(index, size);
        sent.cut(index, 40, head);
        sent.laySideBySide(index, full, around + lastSize);
        for (int k = 0; k < sent.segments(index); k++) {
            byte[] datagram = content(flow, sent.datagramLength(index, k));
            sent.memory().put(sent.datagram(index, k), datagram);
            expected.add(datagram);
        }
        return index;
    }

    byte[] content(int flow, int size) {
        var bytes = new byte[size];
        new Random(expected.size() * 31L + size).nextBytes(bytes);
        if (size > 0) {
            bytes[0] = (byte) (expected.size() << 3 | flow);
        }
        return bytes;
    }

    /** Receives from a socket until at least {@code count} datagrams have arrived, and returns them. */
    List<byte[]> arrived(LinuxUdpSocket socket, int count) throws IOException {
        var all = new ArrayList<byte[]>();
        messages = 0;
        while (all.size() < count) {
            received.clear();
            Packets.receive(socket, socket::receive, received, 1);
            for (int i = 0; i < received.count(); i++) {
                assertThat(received.dropReason(i)).isNull();
                all.add(Packets.bytes(received, i));
            }
            messages += received.slotsUsed();
        }
        return all;
    }
}
