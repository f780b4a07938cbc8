package io.dunlin.vxlan.wire;

import io.dunlin.common.text.Excerpt;

/**
 * An address range in CIDR notation, such as 10.0.0.0/24 or fd00::/64. An IPv6 range never contains an IPv4 address.
 * This holds even for ::/0, although {@link IpAddress} stores IPv4 addresses in IPv4-mapped IPv6 form.
 *
 * @param base the first address, whose host bits must be 0
 * @param prefix the prefix length: 0 to 32 for IPv4, 0 to 128 for IPv6
 */
public record Cidr(IpAddress base, int prefix) {
    public Cidr {
        if (prefix < 0 || prefix > base.bits()) {
            throw new IllegalArgumentException(
                    "prefix length /" + prefix + " of " + base + " is out of range: expected 0 to " + base.bits());
        }
        if (!mask(base, prefix).equals(base)) {
            throw new IllegalArgumentException(base + "/" + prefix + " has host bits set: did you mean "
                    + mask(base, prefix) + "/" + prefix + "?");
        }
        if (last(base, prefix).isIpv4() != base.isIpv4()) {
            throw new IllegalArgumentException(base + "/" + prefix
                    + " overlaps the IPv4-mapped range ::ffff:0:0/96, which is reserved for IPv4 addresses");
        }
    }

    /**
     * Parses {@code ADDRESS/PREFIX}.
     *
     * @throws IllegalArgumentException if the text is not valid CIDR notation; the message names the input and the
     *     expected form
     */
    public static Cidr parse(String text) {
        int slash = text.indexOf('/');
        if (slash < 0 || !text.substring(slash + 1).matches("\\d{1,3}")) {
            throw new IllegalArgumentException(
                    "not a CIDR: \"" + Excerpt.of(text) + "\" (like 10.0.0.0/24 or fd00::/64)");
        }
        return new Cidr(IpAddress.parse(text.substring(0, slash)), Integer.parseInt(text.substring(slash + 1)));
    }

    public boolean contains(IpAddress address) {
        return contains(address.high(), address.low());
    }

    /** An allocation-free variant of {@link #contains(IpAddress)} for an address given as two longs. */
    public boolean contains(long high, long low) {
        int hostBits = base.bits() - prefix;
        return IpAddress.isIpv4(high, low) == base.isIpv4()
                && (high & highMask(hostBits)) == base.high()
                && (low & lowMask(hostBits)) == base.low();
    }

    public boolean overlaps(Cidr other) {
        return contains(other.base) || other.contains(base);
    }

    /** Returns the address at {@code offset} from the base. The offset is not checked against the size of the range. */
    public IpAddress address(int offset) {
        return new IpAddress(base.high(), base.low() + offset);
    }

    /** Returns the last address of the range, which for an IPv4 subnet is the broadcast address. */
    public IpAddress last() {
        return last(base, prefix);
    }

    private static IpAddress last(IpAddress base, int prefix) {
        int hostBits = base.bits() - prefix;
        return new IpAddress(
                base.high() | (hostBits > 64 ? ones(hostBits - 64) : 0), base.low() | ones(Math.min(hostBits, 64)));
    }

    private static IpAddress mask(IpAddress address, int prefix) {
        int hostBits = address.bits() - prefix;
        return new IpAddress(address.high() & highMask(hostBits), address.low() & lowMask(hostBits));
    }

    private static long highMask(int hostBits) {
        return hostBits > 64 ? ~ones(hostBits - 64) : -1L;
    }

    private static long lowMask(int hostBits) {
        return ~ones(Math.min(hostBits, 64));
    }

    private static long ones(int bits) {
        return bits == 64 ? -1L : (1L << bits) - 1;
    }

    @Override
    public String toString() {
        return base + "/" + prefix;
    }
}
