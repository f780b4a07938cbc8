package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Parses an address in resolv.conf. A link-local address may have an interface name or index as its scope, as in
 * {@code fe80::1%eth0} (RFC 4007 section 11).
 */
final class ScopedAddress {
    private ScopedAddress() {}

    /**
     * Parses an address literal without any DNS lookup.
     *
     * @param interfaces maps an interface name to its index, or to 0 if it does not exist
     * @return the address, or null if it is malformed or its interface does not exist
     */
    static @Nullable InetAddress parse(String text, ToIntFunction<String> interfaces) {
        int percent = text.indexOf('%');
        try {
            InetAddress address = IpAddress.parse(percent < 0 ? text : text.substring(0, percent))
                    .toInetAddress();
            if (percent < 0) {
                return address;
            }
            int scope = scope(text.substring(percent + 1), interfaces);
            return scope > 0 && address.isLinkLocalAddress()
                    ? Inet6Address.getByAddress(null, address.getAddress(), scope)
                    : null;
        } catch (IllegalArgumentException | UnknownHostException e) {
            return null;
        }
    }

    private static int scope(String text, ToIntFunction<String> interfaces) {
        int byName = text.isEmpty() ? 0 : interfaces.applyAsInt(text);
        boolean isNumber =
                !text.isEmpty() && text.length() < 10 && text.chars().allMatch(each -> each >= '0' && each <= '9');
        return byName == 0 && isNumber ? Integer.parseInt(text) : byName;
    }
}
