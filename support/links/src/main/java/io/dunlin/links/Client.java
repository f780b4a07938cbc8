package io.dunlin.links;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/**
 * The source to which limits charge a connection that has proven nothing: an IPv4 address, or an IPv6 /64 prefix,
 * within which a host chooses its addresses freely.
 */
record Client(boolean isIpv6, long prefix) {
    static Client of(InetAddress address) {
        var bytes = ByteBuffer.wrap(address.getAddress());
        return address instanceof Inet6Address ? new Client(true, bytes.getLong()) : new Client(false, bytes.getInt());
    }
}
