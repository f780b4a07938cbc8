package io.dunlin.gossip.wire.internal;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * An IPv4 address that was received in its 16-byte IPv4-mapped form, as sent by members that listen on the wildcard
 * address. The form must be preserved: memberlist compares the raw bytes ({@code aliveNode} in state.go), so it would
 * report a name conflict if the address were relayed in 4 bytes. Within this library, the 16-byte and 4-byte forms of
 * an address are equal.
 */
final class Ipv4MappedAddress extends InetSocketAddress {
    private static final long serialVersionUID = 1;
    private static final int LENGTH = 16;

    private Ipv4MappedAddress(InetAddress address, int port) {
        super(address, port);
    }

    /**
     * Creates a socket address from raw IP address bytes and a port, or returns null if the bytes are not a valid
     * address. The result remembers whether an IPv4 address was encoded in 4 or 16 bytes.
     */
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
