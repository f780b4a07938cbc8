package io.dunlin.lb.dns;

import io.dunlin.lb.dns.internal.DnsName;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Arrays;

/**
 * Parses the address in a reverse lookup name under in-addr.arpa (RFC 1035 section 3.5) or ip6.arpa (RFC 3596 section
 * 2.5). Reusable, allocation-free and not thread-safe.
 */
final class ReverseName {
    private static final byte[] IPV4_SUFFIX = DnsName.encode("in-addr.arpa");
    private static final byte[] IPV6_SUFFIX = DnsName.encode("ip6.arpa");
    /** The encoded length, in bytes, of the 32 single-digit labels of an ip6.arpa name. */
    private static final int IPV6_DIGITS = 64;

    private static final int NO_NUMBER = -1;

    private long high;
    private long low;

    /**
     * Parses a lower-case name in wire format.
     *
     * @return whether the name denotes a complete address
     */
    boolean read(byte[] name, int length) {
        return readIpv6(name, length) || readIpv4(name, length);
    }

    private boolean readIpv6(byte[] name, int length) {
        if (length != IPV6_DIGITS + IPV6_SUFFIX.length || !endsWith(name, IPV6_DIGITS, length, IPV6_SUFFIX)) {
            return false;
        }
        long upper = 0;
        long lower = 0;
        for (int i = IPV6_DIGITS - 2; i >= 0; i -= 2) { // The digits are in reverse order.
            int digit = name[i] == 1 ? Character.digit(name[i + 1], 16) : NO_NUMBER;
            if (digit < 0) {
                return false;
            }
            upper = upper << 4 | lower >>> 60;
            lower = lower << 4 | digit;
        }
        high = upper;
        low = lower;
        return !IpAddress.isIpv4(upper, lower); // An IPv4-mapped address does not count as an IPv6 address.
    }

    private boolean readIpv4(byte[] name, int length) {
        int at = 0;
        int address = 0;
        for (int i = 0; i < 4; i++) {
            int digits = name[at];
            int number = digits <= 3 && at + digits < length ? number(name, at + 1, digits) : NO_NUMBER;
            if (number < 0) {
                return false;
            }
            address |= number << 8 * i; // The octets are in reverse order.
            at += 1 + digits;
        }
        high = 0;
        low = IpAddress.IPV4_PREFIX | Integer.toUnsignedLong(address);
        return endsWith(name, at, length, IPV4_SUFFIX);
    }

    /** Parses a decimal octet from 0 to 255 without leading zeros, or returns {@link #NO_NUMBER}. */
    private static int number(byte[] name, int at, int digits) {
        if (digits == 0 || digits > 1 && name[at] == '0') {
            return NO_NUMBER;
        }
        int number = 0;
        for (int i = at; i < at + digits; i++) {
            if (name[i] < '0' || name[i] > '9') {
                return NO_NUMBER;
            }
            number = 10 * number + name[i] - '0';
        }
        return number <= 255 ? number : NO_NUMBER;
    }

    private static boolean endsWith(byte[] name, int from, int length, byte[] suffix) {
        return Arrays.equals(name, from, length, suffix, 0, suffix.length);
    }

    /** Returns the upper 64 bits of the address, like {@link IpAddress#high}. */
    long high() {
        return high;
    }

    /** Returns the lower 64 bits of the address, like {@link IpAddress#low}. */
    long low() {
        return low;
    }
}
