package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.IcmpHeader;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;

/**
 * Rewrites an undeliverable packet into an ICMP "destination unreachable" error (RFC 792, RFC 4443 section 3.1), in place. The
 * error's source is the packet's original destination.
 */
public final class UnreachableAnswer {
    private static final int UNUSED = 0;
    private static final int HOST_UNREACHABLE = 1;
    private static final int V6_ADDRESS_UNREACHABLE = 3;
    /**
     * The MTU value that imposes no limit. No limit is needed, because an ICMP error fits in the MTU of any network.
     */
    private static final int ANY_MTU = 65_535;

    private UnreachableAnswer() {}

    /**
     * Rewrites a packet that passed {@link IpCheck} into an ICMP "port unreachable" error.
     *
     * @return true if the packet has become an ICMP error, to be sent back to its source; false, with the packet
     *     unchanged, if an error is forbidden (RFC 1122 section 3.2.2, RFC 4443 section 2.4)
     */
    public static boolean answer(PacketBatch batch, int index) {
        return answer(batch, index, IcmpHeader.PORT_UNREACHABLE, IcmpHeader.V6_PORT_UNREACHABLE);
    }

    /**
     * Like {@link #answer}, but the error is "host unreachable", or "address unreachable" for IPv6.
     *
     * @since 0.7.0
     */
    public static boolean answerHostUnreachable(PacketBatch batch, int index) {
        return answer(batch, index, HOST_UNREACHABLE, V6_ADDRESS_UNREACHABLE);
    }

    private static boolean answer(PacketBatch batch, int index, int ipv4Code, int ipv6Code) {
        if (IcmpError.isForbidden(batch, index)) {
            return false;
        }
        Memory memory = batch.memory();
        int ip = batch.start(index);
        if (IpHeader.version(memory, ip) == 4) {
            IcmpError.replaceIpv4(
                    batch,
                    index,
                    ANY_MTU,
                    Ipv4Header.destination(memory, ip),
                    IcmpHeader.UNREACHABLE,
                    ipv4Code,
                    UNUSED);
        } else {
            IcmpError.replaceIpv6(
                    batch,
                    index,
                    ANY_MTU,
                    Ipv6Header.destinationHigh(memory, ip),
                    Ipv6Header.destinationLow(memory, ip),
                    IcmpHeader.V6_UNREACHABLE,
                    ipv6Code,
                    UNUSED);
        }
        return true;
    }
}
