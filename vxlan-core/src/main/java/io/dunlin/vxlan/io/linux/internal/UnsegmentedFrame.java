package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.EthernetHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.VxlanHeader;

/**
 * Distinguishes GRO-coalesced datagrams from a single large VXLAN frame that was never segmented. Linux reports a
 * UDP_GRO segment size in both cases. The second case occurs when a Linux VXLAN device sends a UDP GSO packet over a
 * veth; the reported size then refers to the inner datagrams ({@code udp_cmsg_recv} in include/linux/udp.h checks only
 * SKB_GSO_UDP_L4).
 */
public final class UnsegmentedFrame {
    private static final int IP_OFFSET = VxlanHeader.LENGTH + EthernetHeader.LENGTH;

    private UnsegmentedFrame() {}

    /**
     * Returns whether the received data is a single VXLAN frame. This is the case if the inner IP length field accounts
     * for all {@code bytes} bytes.
     */
    public static boolean is(Memory memory, int at, int bytes) {
        int ip = at + IP_OFFSET;
        int packet = bytes - IP_OFFSET;
        return packet >= Ipv6Header.LENGTH
                && (VxlanHeader.flags(memory, at) & VxlanHeader.FLAG_VNI) != 0
                && switch (EthernetHeader.type(memory, at + VxlanHeader.LENGTH)) {
                    case EthernetHeader.TYPE_IPV4 -> Ipv4Header.totalLength(memory, ip) == packet;
                    case EthernetHeader.TYPE_IPV6 -> Ipv6Header.payloadLength(memory, ip) == packet - Ipv6Header.LENGTH;
                    default -> false;
                };
    }
}
