package io.dunlin.ipam;

import io.dunlin.ipam.Refusal.Invalid;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address range in CIDR notation, such as 10.0.0.0/24 or fd00::/64. Subnets are ordered by base address, and then by
 * ascending prefix length.
 *
 * @param base the first address, whose host bits are 0
 * @param prefix the prefix length: 0 to 32 for IPv4, 0 to 128 for IPv6
 */
public record Subnet(Address base, int prefix) implements Comparable<Subnet> {
    private static final Pattern TEXT = Pattern.compile("([^/]{1,64})/(0|[1-9][0-9]{0,2})");

    public Subnet {
        String reason = validationError(base, prefix);
        if (!reason.isEmpty()) {
            throw new IllegalArgumentException(reason);
        }
    }

    private static String validationError(Address base, int prefix) {
        int bits = base.family().bits();
        if (prefix < 0 || prefix > bits) {
            return "prefix length /" + prefix + " of " + base + " is out of range: expected 0 to " + bits;
        }
        Address masked = masked(base, prefix);
        if (!masked.equals(base)) {
            return base + "/" + prefix + " has host bits set: did you mean " + masked + "/" + prefix + "?";
        }
        if (last(base, prefix).family() != base.family()) {
            return base + "/" + prefix + " ends inside ::ffff:0:0/96, which is reserved for IPv4-mapped addresses";
        }
        return "";
    }

    /** Parses a subnet in the form {@code ADDRESS/PREFIX}. */
    public static Result<Subnet> read(String text) {
        Matcher matcher = TEXT.matcher(text);
        if (!matcher.matches()) {
            return Invalid.because("not a subnet: " + Invalid.quote(text) + " (like 10.0.0.0/24 or fd00::/64)");
        }
        int prefix = Integer.parseInt(matcher.group(2));
        return switch (Address.read(matcher.group(1))) {
            case Granted<Address>(Address base) -> {
                String reason = validationError(base, prefix);
                yield reason.isEmpty() ? new Granted<>(new Subnet(base, prefix)) : Invalid.because(reason);
            }
            case Refused<Address>(Refusal why) -> new Refused<>(why);
        };
    }

    /**
     * Parses a subnet in CIDR notation, throwing an exception if it is invalid.
     *
     * @throws IllegalArgumentException if {@link #read} rejects the string
     */
    public static Subnet parse(String text) {
        return read(text).orElseThrow();
    }

    public Family family() {
        return base.family();
    }

    /** Returns the number of host bits in an address of this subnet. */
    public int hostBits() {
        return family().bits() - prefix;
    }

    /** Returns the subnet with the given prefix length that contains {@code address}. */
    public static Subnet of(Address address, int prefix) {
        return new Subnet(masked(address, prefix), prefix);
    }

    public boolean contains(Address address) {
        return address.family() == family() && masked(address, prefix).equals(base);
    }

    public boolean contains(Subnet other) {
        return other.prefix >= prefix && contains(other.base);
    }

    public boolean overlaps(Subnet other) {
        return contains(other) || other.contains(this);
    }

    /** Returns the last address, which for IPv4 is the broadcast address. */
    public Address last() {
        return last(base, prefix);
    }

    /**
     * Returns the address at the given unsigned offset from the base address. The offset is not checked against the
     * subnet's size.
     */
    Address address(long host) {
        return new Address(base.high(), base.low() | host);
    }

    /**
     * Returns the offset of an address from this subnet's base address, that is, its host part. The subnet must have at
     * most 64 host bits.
     */
    long hostOf(Address address) {
        return address.low() ^ base.low();
    }

    private static Address last(Address base, int prefix) {
        int hostBits = base.family().bits() - prefix;
        return new Address(base.high() | ones(hostBits - 64), base.low() | ones(hostBits));
    }

    private static Address masked(Address address, int prefix) {
        int hostBits = address.family().bits() - prefix;
        return new Address(address.high() & ~ones(hostBits - 64), address.low() & ~ones(hostBits));
    }

    /** Returns a mask of the lowest {@code bits} bits, with {@code bits} clamped to the range 0 to 64. */
    private static long ones(int bits) {
        return bits <= 0 ? 0 : -1L >>> Math.max(0, 64 - bits);
    }

    @Override
    public int compareTo(Subnet other) {
        int byBase = base.compareTo(other.base);
        return byBase != 0 ? byBase : Integer.compare(prefix, other.prefix);
    }

    @Override
    public String toString() {
        return base + "/" + prefix;
    }
}
