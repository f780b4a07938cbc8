package io.dunlin.node.state.multicast;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Extension;
import io.dunlin.vxlan.wire.internal.Ipv6Header;

/**
 * Builds the general queries of IGMPv3 (RFC 3376 section 4.1) and MLDv2 (RFC 3810 section 5.1), which make a host report
 * all its groups. Hosts that use an older version read only the first part, and respond in their version.
 */
final class MembershipQuery {
    /** The time within which a host must respond. It is short, because only one host receives each query. */
    private static final int MAX_RESPONSE_MILLIS = 1000;

    /** The robustness variable and the query interval in seconds, which end a query together with zero sources. */
    private static final int TIMERS = 2 << 8 | (int) Memberships.QUERY_INTERVAL.toSeconds();

    /** The Router Alert option (RFC 2113). */
    private static final int IPV4_ROUTER_ALERT = 0x9404_0000;

    /** A Hop-by-Hop Options header with the Router Alert option for MLD (RFC 2711) and padding, followed by ICMPv6. */
    private static final long IPV6_ROUTER_ALERT = 0x3a00_0502_0000_0100L;

    /** Hosts ignore an MLD query whose source is not link-local. */
    private static final IpAddress MLD_SOURCE = IpAddress.parse("fe80::1");

    private static final int IPV4_HEADER = Ipv4Header.LENGTH + Integer.BYTES;
    private static final int IGMP_LENGTH = 12;
    private static final int MLD_LENGTH = 28;
    private static final int CHECKSUM = 2;
    private static final int MLD_MAX_RESPONSE = 4;

    private MembershipQuery() {}

    /**
     * Returns an IGMP query. Its source is 0.0.0.0, as is usual for a querier that is not a router (RFC 4541 section
     * 2.1.1), so it passes a host's reverse path filter.
     */
    static byte[] igmp() {
        var packet = new byte[IPV4_HEADER + IGMP_LENGTH];
        Memory memory = Memory.of(packet);
        Ipv4Header.write(memory, 0, packet.length, 1, MembershipReport.IGMP, 0, GroupAddress.ALL_HOSTS.lowInt());
        memory.u8(Ipv4Header.VERSION_IHL, 4 << 4 | IPV4_HEADER / Integer.BYTES);
        memory.i32(Ipv4Header.LENGTH, IPV4_ROUTER_ALERT);
        memory.u16(Ipv4Header.CHECKSUM, 0);
        memory.u16(Ipv4Header.CHECKSUM, InternetChecksum.finish(InternetChecksum.sum(memory, 0, IPV4_HEADER)));
        memory.u8(IPV4_HEADER, MembershipReport.IGMP_QUERY);
        memory.u8(IPV4_HEADER + 1, MAX_RESPONSE_MILLIS / 100);
        memory.u16(packet.length - Integer.BYTES, TIMERS);
        memory.u16(
                IPV4_HEADER + CHECKSUM,
                InternetChecksum.finish(InternetChecksum.sum(memory, IPV4_HEADER, IGMP_LENGTH)));
        return packet;
    }

    static byte[] mld() {
        int mld = Ipv6Header.LENGTH + Ipv6Extension.LENGTH;
        var packet = new byte[mld + MLD_LENGTH];
        Memory memory = Memory.of(packet);
        Ipv6Header.write(
                memory,
                0,
                packet.length - Ipv6Header.LENGTH,
                Ipv6Extension.HOP_BY_HOP,
                1,
                MLD_SOURCE.high(),
                MLD_SOURCE.low(),
                GroupAddress.ALL_NODES.high(),
                GroupAddress.ALL_NODES.low());
        memory.i64(Ipv6Header.LENGTH, IPV6_ROUTER_ALERT);
        memory.u8(mld, MembershipReport.MLD_QUERY);
        memory.u16(mld + MLD_MAX_RESPONSE, MAX_RESPONSE_MILLIS);
        memory.u16(packet.length - Integer.BYTES, TIMERS);
        long sum = InternetChecksum.pseudoHeader(memory, 0, IpProtocol.ICMPV6, MLD_LENGTH)
                + InternetChecksum.sum(memory, mld, MLD_LENGTH);
        memory.u16(mld + CHECKSUM, InternetChecksum.finish(sum));
        return packet;
    }
}
