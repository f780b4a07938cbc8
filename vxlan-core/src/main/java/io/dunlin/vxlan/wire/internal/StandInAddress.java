package io.dunlin.vxlan.wire.internal;

import io.dunlin.common.crypto.Sha256;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Stand-in addresses, which identify VTEPs that have no underlay address of their own. A stand-in address consists of
 * the discard-only prefix {@code 100::/64} (RFC 6666), which no host uses, and 64 bits of a hash of the node's name. It
 * is used only in a node's tables, and never appears in a packet.
 */
public final class StandInAddress {
    /** The high 64 bits of every stand-in address. */
    public static final long PREFIX = 0x0100_0000_0000_0000L;

    private StandInAddress() {}

    /** Returns the stand-in address of the node with the given name. */
    public static IpAddress of(String node) {
        byte[] hash = Sha256.of(node.getBytes(StandardCharsets.UTF_8));
        return new IpAddress(PREFIX, ByteBuffer.wrap(hash).getLong());
    }

    /** Returns whether an address with the given {@linkplain IpAddress#high() high 64 bits} is a stand-in address. */
    public static boolean is(long high) {
        return high == PREFIX;
    }
}
