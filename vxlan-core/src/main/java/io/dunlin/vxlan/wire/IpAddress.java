package io.dunlin.vxlan.wire;

import io.dunlin.common.text.Excerpt;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/**
 * An IPv4 or IPv6 address as 128 bits. IPv4 addresses use the mapped form ::ffff:a.b.c.d (RFC 4291 section 2.5.5.2), so
 * that the same tables and comparisons serve both families. The data path passes the two longs directly instead of this
 * record.
 *
 * @param high the high 64 bits; 0 for IPv4
 * @param low the low 64 bits; for IPv4, 0x0000ffff followed by the four address bytes
 */
public record IpAddress(long high, long low) implements Comparable<IpAddress> {
    // Precompiled, because a configuration file may contain tens of thousands of addresses.
    private static final Pattern IPV4 = Pattern.compile("(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}");
    private static final Pattern IPV6 = Pattern.compile("(?=.*:)[0-9a-fA-F:.]+");

    /** The IPv4-mapped prefix ({@code ::ffff:0:0/96}), as it appears in the low 64 bits of an address. */
    public static final long IPV4_PREFIX = 0x0000_ffff_0000_0000L;

    /** Returns the IPv4 address whose first octet is the most significant byte of {@code bits}. */
    public static IpAddress ofIpv4(int bits) {
        return new IpAddress(0, IPV4_PREFIX | Integer.toUnsignedLong(bits));
    }

    public static IpAddress of(InetAddress address) {
        byte[] bytes = address.getAddress();
        var buffer = ByteBuffer.wrap(bytes);
        return bytes.length == 4 ? ofIpv4(buffer.getInt()) : new IpAddress(buffer.getLong(), buffer.getLong());
    }

    /**
     * Parses a literal such as {@code 10.0.0.1} or {@code fd00::1}. Never performs a DNS lookup.
     *
     * @throws IllegalArgumentException if the text is not an IP address
     */
    public static IpAddress parse(String text) {
        // Stricter than the JDK: rejects abbreviated IPv4 literals ("10.1"), leading zeros, which some parsers read
        // as octal (RFC 6943 section 3.1.1), and zones ("fe80::1%eth0").
        if (!IPV4.matcher(text).matches() && !IPV6.matcher(text).matches()) {
            throw notAnAddress(text);
        }
        try {
            // The JDK never looks up a string in brackets.
            return text.contains(":") ? of(InetAddress.getByName("[" + text + "]")) : parseIpv4(text);
        } catch (UnknownHostException e) {
            throw notAnAddress(text);
        }
    }

    private static IpAddress parseIpv4(String text) throws UnknownHostException {
        int bits = 0;
        for (String part : text.split("\\.", -1)) {
            int octet = Integer.parseInt(part);
            if (octet > 255) {
                throw new UnknownHostException(text);
            }
            bits = bits << Byte.SIZE | octet;
        }
        return ofIpv4(bits);
    }

    private static IllegalArgumentException notAnAddress(String text) {
        return new IllegalArgumentException(
                "not an IP address: \"" + Excerpt.of(text) + "\" (like 10.0.0.2 or fd00::2)");
    }

    /** Returns whether the address with these high and low 64 bits is an IPv4 address, without allocating. */
    public static boolean isIpv4(long high, long low) {
        return high == 0 && (low & 0xffff_ffff_0000_0000L) == IPV4_PREFIX;
    }

    public boolean isIpv4() {
        return isIpv4(high, low);
    }

    /** Returns the low 32 bits, which for IPv4 are the whole address. */
    public int lowInt() {
        return (int) low;
    }

    /** Returns the address length in bits: 32 or 128. */
    public int bits() {
        return isIpv4() ? 32 : 128;
    }

    public InetAddress toInetAddress() {
        try {
            // Build each family explicitly; the JDK would convert a mapped address to an Inet4Address anyway.
            return isIpv4()
                    ? InetAddress.getByAddress(
                            ByteBuffer.allocate(4).putInt(lowInt()).array())
                    : Inet6Address.getByAddress(
                            null,
                            ByteBuffer.allocate(16).putLong(high).putLong(low).array(),
                            -1);
        } catch (UnknownHostException e) {
            throw new AssertionError("4 and 16 bytes are valid address lengths", e);
        }
    }

    /** Compares addresses as unsigned 128-bit numbers. */
    @Override
    public int compareTo(IpAddress other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    /** Returns dotted-decimal notation for IPv4, and the canonical RFC 5952 form for IPv6. */
    @Override
    public String toString() {
        if (isIpv4()) {
            return Inet4Address.class.cast(toInetAddress()).getHostAddress();
        }
        var groups = new int[8];
        for (int i = 0; i < 8; i++) {
            groups[i] = (int) ((i < 4 ? high : low) >>> (48 - 16 * (i & 3))) & 0xffff;
        }
        int bestStart = -1;
        int bestLength = 1; // a single zero group is not shortened
        for (int i = 0; i < 8; i++) {
            int end = i;
            while (end < 8 && groups[end] == 0) {
                end++;
            }
            if (end - i > bestLength) {
                bestStart = i;
                bestLength = end - i;
            }
        }
        var text = new StringBuilder();
        for (int i = 0; i < 8; i++) {
            if (i == bestStart) {
                text.append("::");
                i += bestLength - 1;
                continue;
            }
            if (!text.isEmpty() && text.charAt(text.length() - 1) != ':') {
                text.append(':');
            }
            text.append(Integer.toHexString(groups[i]));
        }
        return text.toString();
    }
}
