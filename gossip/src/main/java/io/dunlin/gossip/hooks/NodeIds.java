package io.dunlin.gossip.hooks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.crypto.Sha256;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;

/**
 * Node IDs, and the stand-in addresses that contain them. A node ID is the first 64 bits of the SHA-256 hash of a
 * member's name. A stand-in address is the discard-only prefix {@code 100::/64} (RFC 6666) followed by a node ID. The
 * data path derives the same address from a name.
 */
public final class NodeIds {
    private static final long PREFIX = 0x0100_0000_0000_0000L;

    /** The port of an outbound-only member's address. It is fixed, so that the address survives a restart. */
    private static final int MEMBER_PORT = 7946;

    private static final int LINK_PORT = 1;

    private NodeIds() {}

    public static long of(String name) {
        return ByteBuffer.wrap(Sha256.of(name.getBytes(UTF_8))).getLong();
    }

    /** Returns the node ID in a stand-in address. */
    public static long of(InetSocketAddress standIn) {
        return ByteBuffer.wrap(standIn.getAddress().getAddress()).getLong(Long.BYTES);
    }

    /** Returns the address that an outbound-only member advertises. */
    public static InetSocketAddress standIn(long id) {
        return address(id, MEMBER_PORT);
    }

    /** Returns a local alias for the other end of a link, which need not be a member yet. It is never announced. */
    public static InetSocketAddress linkPeer(long id) {
        return address(id, LINK_PORT);
    }

    /** Returns whether an address came from {@link #standIn} or {@link #linkPeer}. */
    public static boolean isStandIn(InetSocketAddress address) {
        return address.getAddress() instanceof Inet6Address ip
                && ByteBuffer.wrap(ip.getAddress()).getLong() == PREFIX;
    }

    public static boolean isLinkPeer(InetSocketAddress address) {
        return address.getPort() == LINK_PORT && isStandIn(address);
    }

    private static InetSocketAddress address(long id, int port) {
        byte[] bytes = ByteBuffer.allocate(16).putLong(PREFIX).putLong(id).array();
        try {
            return new InetSocketAddress(InetAddress.getByAddress(bytes), port);
        } catch (UnknownHostException e) {
            throw new AssertionError("16 bytes are a valid address", e);
        }
    }
}
