package io.dunlin.nio.stream;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Validates the addresses that are passed to a channel. A null family stands for the JDK's default. */
public final class Addresses {
    private Addresses() {}

    static void requireInternet(@Nullable ProtocolFamily family) {
        if (family != null
                && !family.equals(StandardProtocolFamily.INET)
                && !family.equals(StandardProtocolFamily.INET6)) {
            throw new UnsupportedOperationException("Protocol family not supported");
        }
    }

    /** Returns the address to bind, where null stands for the wildcard address and any port. */
    static InetSocketAddress local(@Nullable SocketAddress address, @Nullable ProtocolFamily family) {
        if (address != null) {
            return checked(address, family);
        }
        return StandardProtocolFamily.INET.equals(family)
                ? new InetSocketAddress(IpAddress.parse("0.0.0.0").toInetAddress(), 0)
                : new InetSocketAddress(0);
    }

    /** Returns a resolved IP address of the family. For any other address, throws what the JDK's channels do. */
    public static InetSocketAddress checked(SocketAddress address, @Nullable ProtocolFamily family) {
        if (!(Objects.requireNonNull(address) instanceof InetSocketAddress internet)) {
            throw new UnsupportedAddressTypeException();
        }
        if (internet.isUnresolved()) {
            throw new UnresolvedAddressException();
        }
        if (StandardProtocolFamily.INET.equals(family) && !(internet.getAddress() instanceof Inet4Address)) {
            throw new UnsupportedAddressTypeException();
        }
        return internet;
    }
}
