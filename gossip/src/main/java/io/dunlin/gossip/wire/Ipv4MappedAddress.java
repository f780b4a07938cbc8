package io.dunlin.gossip.wire;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * An IPv4 address that was received in its 16-byte form, which members that listen on the wildcard address use.
 * memberlist compares the raw bytes ({@code aliveNode} in state.go), so relaying the address in 4 bytes would cause a
 * name conflict. Within this library it equals the same address received in 4 bytes.
 */
final class Ipv4MappedAddress extends InetSocketAddress {
    private static final long serialVersionUID = 1;
    private static final int LENGTH = 16;

    private Ipv4MappedAddress(InetAddress address, int port) {
        super(address, port);
    }

    /** Returns the address in {@code raw}, preserving its encoded length, or null if it is not a valid address. */
    static @Nullable InetSocketAddress of(byte[] raw, int port) {
        try {
            InetAddress address = InetAddress.getByAddress(raw);
            return raw.length == LENGTH && address instanceof Inet4Address
                    ? new Ipv4MappedAddress(address, port)
                    : new InetSocketAddress(address, port);
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /** Returns the IPv4-mapped IPv6 form of the address (RFC 4291, section 2.5.5.2). */
    byte[] bytes() {
        var bytes = new byte[LENGTH];
        bytes[10] = (byte) 0xff;
        bytes[11] = (byte) 0xff;
        System.arraycopy(getAddress().getAddress(), 0, bytes, 12, 4);
        return bytes;
    }
}
