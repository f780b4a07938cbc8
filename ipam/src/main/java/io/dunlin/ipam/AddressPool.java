package io.dunlin.ipam;

import java.util.Objects;

/**
 * An address range that is divided into subnets of equal size, for example 10.0.0.0/8 into /24 subnets.
 *
 * @param range the range to divide
 * @param subnetPrefix the prefix length of each subnet. It must not be shorter than the range's prefix length, and each
 *     subnet must have room for a gateway and one endpoint
 */
public record AddressPool(Subnet range, int subnetPrefix) {
    /** The default pool: 10.0.0.0/8, divided into 65,536 subnets of 254 usable addresses. */
    public static final AddressPool DEFAULT = new AddressPool(Subnet.parse("10.0.0.0/8"), 24);

    /**
     * The maximum width of a subnet's index within its pool, in bits. A pool thus has at most 2<sup>60</sup> subnets.
     */
    static final int MAX_BITS = 60;

    public AddressPool {
        Objects.requireNonNull(range, "range");
    }

    /**
     * Returns the number of bits needed to index this pool's subnets, which is the subnet prefix length minus the
     * pool's prefix length.
     */
    int bits() {
        return subnetPrefix - range.prefix();
    }

    /**
     * Returns the number of subnets in the pool.
     *
     * @since 0.8.0
     */
    public long size() {
        return 1L << bits();
    }

    /**
     * Returns the subnet with the given index, which must be less than {@link #size}.
     *
     * @since 0.8.0
     */
    public Subnet subnet(long number) {
        int shift = range.family().bits() - subnetPrefix;
        Address base = range.base();
        return new Subnet(
                shift >= Long.SIZE
                        ? new Address(base.high() | number << (shift - Long.SIZE), base.low())
                        : new Address(base.high() | carried(number, shift), base.low() | number << shift),
                subnetPrefix);
    }

    /**
     * Returns the index of the subnet that contains {@code address}, which must be in this pool.
     *
     * @since 0.8.0
     */
    public long numberOf(Address address) {
        int shift = range.family().bits() - subnetPrefix;
        long high = address.high() ^ range.base().high();
        long low = address.low() ^ range.base().low();
        return shift >= Long.SIZE
                ? high >>> (shift - Long.SIZE)
                : low >>> shift | (shift == 0 ? 0 : high << (Long.SIZE - shift));
    }

    /** Returns the bits of {@code number << shift} that overflow 64 bits. */
    private static long carried(long number, int shift) {
        return shift == 0 ? 0 : number >>> (Long.SIZE - shift);
    }

    @Override
    public String toString() {
        return range + " cut into /" + subnetPrefix;
    }
}
