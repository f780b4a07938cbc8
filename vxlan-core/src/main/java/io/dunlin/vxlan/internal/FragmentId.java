package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Extension;
import io.dunlin.vxlan.wire.internal.Ipv6Header;

/**
 * Reads the IP identification field, which together with the addresses identifies the fragments of one packet (RFC 791,
 * RFC 8200 section 4.5).
 */
public final class FragmentId {
    /** The value for a packet that is not a fragment. */
    public static final long NONE = -1;

    private FragmentId() {}

    /**
     * Returns a fragment's IP identification field (at most 32 bits), or {@link #NONE} if the packet is not a fragment.
     * The packet must have passed {@link IpCheck}.
     */
    public static long of(PacketBatch batch, int index) {
        Memory memory = batch.memory();
        int ip = batch.start(index);
        if (IpHeader.version(memory, ip) == 4) {
            return Ipv4Header.isFragment(memory, ip) ? Ipv4Header.identification(memory, ip) : NONE;
        }
        int type = Ipv6Header.nextHeader(memory, ip);
        int at = ip + Ipv6Header.LENGTH;
        while (Ipv6Extension.isExtension(type)) {
            if (type == Ipv6Extension.FRAGMENT) {
                return Integer.toUnsignedLong(Ipv6Extension.identification(memory, at));
            }
            int next = Ipv6Extension.nextHeader(memory, at);
            at += Ipv6Extension.headerLength(memory, at, type);
            type = next;
        }
        return NONE;
    }
}
