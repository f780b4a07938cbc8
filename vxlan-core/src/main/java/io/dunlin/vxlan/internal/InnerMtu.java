package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.VxlanEncap;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;
import io.dunlin.vxlan.wire.internal.UdpHeader;

/** Computes the inner MTU: the underlay MTU minus the encapsulation overhead. */
public final class InnerMtu {
    /** The minimum usable inner MTU: the packet size that every IPv4 host must accept (RFC 791). */
    public static final int MIN = 576;

    private InnerMtu() {}

    /**
     * Returns the encapsulation overhead of the largest inner packet, in bytes: 50 on an IPv4 underlay and 70 on an
     * IPv6 underlay. Encryption adds 42 bytes, plus up to 3 bytes of padding to a multiple of four.
     *
     * @param underlayMtu the MTU of the underlay, in bytes
     */
    public static int overhead(int underlayMtu, boolean ipv4Underlay, boolean isEncrypted) {
        return underlayMtu - of(underlayMtu, ipv4Underlay, isEncrypted);
    }

    /**
     * Returns the maximum inner MTU, in bytes.
     *
     * @param underlayMtu the MTU of the underlay, in bytes
     */
    public static int of(int underlayMtu, boolean ipv4Underlay, boolean isEncrypted) {
        int datagram = underlayMtu - (ipv4Underlay ? Ipv4Header.LENGTH : Ipv6Header.LENGTH) - UdpHeader.LENGTH;
        return (isEncrypted ? EspRoom.maxPlaintextSize(datagram) : datagram) - VxlanEncap.OVERHEAD;
    }
}
