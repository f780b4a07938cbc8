package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;

/**
 * Explicit Congestion Notification (RFC 3168): the low two bits of the IPv4 type of service and the IPv6 traffic class.
 * <pre>
 *   00 Not-ECT   the sender is not ECN-capable, so congestion is signaled by loss
 *   01 ECT(1)    the sender is ECN-capable
 *   10 ECT(0)    the sender is ECN-capable
 *   11 CE        a router on the path was congested
 * </pre>
 */
public final class Ecn {
    public static final int NOT_ECT = 0;
    public static final int ECT_1 = 1;
    public static final int ECT_0 = 2;
    public static final int CE = 3;

    private static final int MASK = 3;

    /** The position of the ECN bits in the second byte of an IPv6 header. */
    private static final int IPV6_SHIFT = 4;

    private Ecn() {}

    /** Returns the ECN field of the IP header at {@code at}. */
    public static int of(Memory memory, int at) {
        int second = memory.u8(at + 1);
        return (IpHeader.version(memory, at) == 4 ? second : second >>> IPV6_SHIFT) & MASK;
    }

    /** Sets the ECN field and, for IPv4, updates the header checksum. */
    public static void set(Memory memory, int at, int ecn) {
        int before = memory.u16(at);
        if (IpHeader.version(memory, at) == 4) {
            int after = before & ~MASK | ecn;
            int checksum = memory.u16(at + Ipv4Header.CHECKSUM);
            memory.u16(at, after);
            memory.u16(at + Ipv4Header.CHECKSUM, InternetChecksum.update(checksum, before, after));
        } else {
            memory.u16(at, before & ~(MASK << IPV6_SHIFT) | ecn << IPV6_SHIFT);
        }
    }
}
