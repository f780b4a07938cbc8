package io.dunlin.ipam;

import io.dunlin.ipam.Refusal.Invalid;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/**
 * An IPv4 or IPv6 address in 128 bits. IPv4 addresses use the mapped form ::ffff:a.b.c.d (RFC 4291 section 2.5.5.2), so
 * both families share one ordering.
 *
 * @param high the upper 64 bits, which are 0 for IPv4
 * @param low the lower 64 bits; for IPv4, 0x0000ffff followed by the four address bytes
 */
public record Address(long high, long low) implements Comparable<Address> {
    private static final long IPV4 = 0x0000_ffff_0000_0000L;

    /**
     * Matches a dotted-decimal IPv4 address with all four octets. Leading zeros are rejected, because some parsers read
     * such octets as octal (RFC 6943 section 3.1.1).
     */
    private static final Pattern IPV4_TEXT = Pattern.compile("(0|[1-9][0-9]{0,2})(\\.(0|[1-9][0-9]{0,2})){3}");
    /** Matches the characters of an IPv6 literal without a scope ID. */
    private static final Pattern IPV6_TEXT = Pattern.compile("(?=.*:)[0-9a-fA-F:.]{2,45}");

    /** Returns the IPv4 address whose first octet is the most significant byte of {@code bits}. */
    public static Address ofIpv4(int bits) {
        return new Address(0, IPV4 | Integer.toUnsignedLong(bits));
    }

    public static Address of(InetAddress address) {
        byte[] bytes = address.getAddress();
        var buffer = ByteBuffer.wrap(bytes);
        return bytes.length == Integer.BYTES
                ? ofIpv4(buffer.getInt())
                : new Address(buffer.getLong(), buffer.getLong());
    }

    /** Parses an address literal such as {@code 10.0.0.1} or {@code fd00::1}. Never performs a DNS lookup. */
    public static Result<Address> read(String text) {
        if (IPV4_TEXT.matcher(text).matches() || IPV6_TEXT.matcher(text).matches()) {
            try {
                // The JDK never looks up a string in brackets.
                return new Result.Granted<>(
                        text.contains(":") ? of(InetAddress.getByName("[" + text + "]")) : parseIpv4(text));
            } catch (UnknownHostException _) {
                // fall through to the generic error below
            }
        }
        return Invalid.because("not an IP address: " + Invalid.quote(text) + " (like 10.0.0.2 or fd00::2)");
    }

    private static Address parseIpv4(String text) throws UnknownHostException {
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

    /**
     * Parses an address literal, throwing an exception if it is invalid.
     *
     * @throws IllegalArgumentException if {@link #read} rejects the string
     */
    public static Address parse(String text) {
        return read(text).orElseThrow();
    }

    public Family family() {
        return high == 0 && low >>> 32 == IPV4 >>> 32 ? Family.IPV4 : Family.IPV6;
    }

    public InetAddress toInetAddress() {
        try {
            return family() == Family.IPV4
                    ? InetAddress.getByAddress(
                            ByteBuffer.allocate(Integer.BYTES).putInt((int) low).array())
                    : Inet6Address.getByAddress(null, bytes(), -1);
        } catch (UnknownHostException e) {
            throw new AssertionError("an address of 4 or 16 bytes is always valid", e);
        }
    }

    private byte[] bytes() {
        return ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).array();
    }

    /**
     * Returns the MAC address derived from this IP address: 02:42 followed by the last four bytes of the IP address.
     */
    public Mac mac() {
        return new Mac(Mac.LOCAL_PREFIX | low & 0xffff_ffffL);
    }

    /** Compares the addresses as unsigned 128-bit integers. */
    @Override
    public int compareTo(Address other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    /**
     * Returns dotted-decimal form for IPv4, or RFC 5952 form for IPv6 (lower case, with the longest run of zeros
     * compressed).
     */
    @Override
    public String toString() {
        if (family() == Family.IPV4) {
            int bits = (int) low;
            return (bits >>> 24) + "." + (bits >>> 16 & 0xff) + "." + (bits >>> 8 & 0xff) + "." + (bits & 0xff);
        }
        int longest = -1;
        int length = 1; // a single zero group is not compressed
        for (int i = 0; i < 8; i++) {
            int end = i;
            while (end < 8 && group(end) == 0) {
                end++;
            }
            if (end - i > length) {
                longest = i;
                length = end - i;
            }
        }
        var text = new StringBuilder();
        for (int i = 0; i < 8; i++) {
            if (i == longest) {
                text.append("::");
                i += length - 1;
                continue;
            }
            if (!text.isEmpty() && text.charAt(text.length() - 1) != ':') {
                text.append(':');
            }
            text.append(Integer.toHexString(group(i)));
        }
        return text.toString();
    }

    private int group(int i) {
        return (int) ((i < 4 ? high : low) >>> (48 - 16 * (i & 3))) & 0xffff;
    }
}
