package io.dunlin.tcp.linux;

import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ecn;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Inspects and rewrites TCP packets over IPv4, as the devices along a path would. */
public final class Packets {
    private static final int TCP = 20;
    private static final int PROTOCOL = 9;

    private Packets() {}

    static boolean isTcp(byte[] packet) {
        return packet[0] == 0x45 && packet[PROTOCOL] == IpProtocol.TCP;
    }

    static boolean has(byte[] packet, int flag) {
        return (TcpHeader.flags(Memory.of(packet), TCP) & flag) != 0;
    }

    static boolean hasData(byte[] packet) {
        return packet.length > headers(packet);
    }

    private static int headers(byte[] packet) {
        return TCP + TcpHeader.headerLength(Memory.of(packet), TCP);
    }

    /** Splits a GSO packet into segments with the given payload size. */
    static List<byte[]> split(byte[] packet, int size) {
        Memory whole = Memory.of(packet);
        int headers = headers(packet);
        var segments = new ArrayList<byte[]>();
        for (int at = headers; at < packet.length; at += size) {
            int payload = Math.min(size, packet.length - at);
            byte[] segment = Arrays.copyOf(packet, headers + payload);
            System.arraycopy(packet, at, segment, headers, payload);
            Memory part = Memory.of(segment);
            IpHeader.write(
                    part,
                    0,
                    segment.length - TCP,
                    64,
                    IpProtocol.TCP,
                    IpHeader.source(whole, 0),
                    IpHeader.destination(whole, 0));
            Ecn.set(part, 0, Ecn.of(whole, 0));
            part.i32(TCP + TcpHeader.SEQUENCE, TcpHeader.sequence(whole, TCP) + at - headers);
            segments.add(segment);
        }
        return segments;
    }

    /** Overwrites the options of the given kinds with padding. */
    public static void removeOptions(byte[] packet, Set<Integer> kinds) {
        int at = TCP + TcpHeader.LENGTH;
        while (at < headers(packet) && packet[at] != TcpHeader.OPTION_END) {
            int length = packet[at] == TcpHeader.OPTION_NOP ? 1 : packet[at + 1];
            if (kinds.contains((int) packet[at])) {
                Arrays.fill(packet, at, at + length, (byte) TcpHeader.OPTION_NOP);
            }
            at += length;
        }
    }

    public static void setChecksum(byte[] packet) {
        Memory memory = Memory.of(packet);
        long pseudoHeader = InternetChecksum.pseudoHeader(memory, 0, IpProtocol.TCP, packet.length - TCP);
        memory.u16(TCP + TcpHeader.CHECKSUM, InternetChecksum.partial(pseudoHeader));
        InternetChecksum.complete(memory, TCP, TCP + TcpHeader.CHECKSUM, packet.length);
    }
}
