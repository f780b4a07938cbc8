package io.dunlin.node.state.addresses;

import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of numbers, which is stored as ranges. An address's number is its last 32 bits, plus 2<sup>32</sup> for
 * IPv6, so a subnet allocates from at most its first 2<sup>32</sup> addresses.
 */
final class AddressSet {
    static final AddressSet EMPTY = new AddressSet(new long[0]);

    /** Stands for no number. */
    static final long NONE = -1;

    private static final long LOW_BITS = 0xffff_ffffL;
    private static final long MAX_NUMBER = 2 * LOW_BITS + 1;

    /** The start and the exclusive end of each range, strictly ascending. */
    private final long[] bounds;

    private AddressSet(long[] bounds) {
        this.bounds = bounds;
    }

    static AddressSet range(long start, long end) {
        return start < end ? new AddressSet(new long[] {start, end}) : EMPTY;
    }

    static AddressSet of(long number) {
        return number == NONE ? EMPTY : range(number, number + 1);
    }

    static AddressSet of(Collection<IpAddress> addresses) {
        return union(addresses.stream().map(each -> of(numberOf(each))).toList());
    }

    /** Returns the addresses that a subnet allocates: all but its first, its gateway and its IPv4 broadcast address. */
    static AddressSet allocatable(Cidr subnet) {
        long base = numberOf(subnet.base());
        long size = 1L << Math.min(subnet.base().bits() - subnet.prefix(), Integer.SIZE);
        return range(base + 2, base + size - (subnet.base().isIpv4() ? 1 : 0));
    }

    /** Returns those of the addresses that the subnet allocates. */
    static AddressSet within(Cidr subnet, Collection<IpAddress> addresses) {
        return of(addresses.stream()
                        .filter(each -> each.equals(address(subnet, numberOf(each))))
                        .toList())
                .intersect(allocatable(subnet));
    }

    static long numberOf(IpAddress address) {
        return (address.low() & LOW_BITS) + (address.isIpv4() ? 0 : LOW_BITS + 1);
    }

    static IpAddress address(Cidr subnet, long number) {
        return new IpAddress(subnet.base().high(), (subnet.base().low() & ~LOW_BITS) | (number & LOW_BITS));
    }

    static AddressSet union(List<AddressSet> sets) {
        if (sets.size() <= 1) {
            return sets.isEmpty() ? EMPTY : sets.getFirst();
        }
        int half = sets.size() / 2;
        return union(sets.subList(0, half)).plus(union(sets.subList(half, sets.size())));
    }

    AddressSet plus(AddressSet other) {
        return isEmpty() ? other : other.isEmpty() ? this : combine(other, 0b1110);
    }

    AddressSet minus(AddressSet other) {
        return isEmpty() || other.isEmpty() ? this : combine(other, 0b0010);
    }

    AddressSet intersect(AddressSet other) {
        return isEmpty() || other.isEmpty() ? EMPTY : combine(other, 0b1000);
    }

    /** Bit 1 of the truth table selects the numbers that only this set has, bit 2 those of the other, and bit 3 those of both. */
    private AddressSet combine(AddressSet other, int truthTable) {
        var result = new long[bounds.length + other.bounds.length];
        int length = 0;
        int i = 0;
        int j = 0;
        while (i < bounds.length || j < other.bounds.length) {
            long next = Math.min(boundAt(i), other.boundAt(j));
            i += boundAt(i) == next ? 1 : 0;
            j += other.boundAt(j) == next ? 1 : 0;
            if ((truthTable >> (i % 2 + j % 2 * 2)) % 2 != length % 2) {
                result[length++] = next;
            }
        }
        return new AddressSet(Arrays.copyOf(result, length));
    }

    private long boundAt(int index) {
        return index < bounds.length ? bounds[index] : Long.MAX_VALUE;
    }

    boolean isEmpty() {
        return bounds.length == 0;
    }

    boolean contains(long number) {
        return number != NONE && ceiling(number) == number;
    }

    long first() {
        return ceiling(0);
    }

    /** Returns the lowest member that is at least the given number, or {@link #NONE}. */
    long ceiling(long number) {
        int found = Arrays.binarySearch(bounds, number);
        int above = found >= 0 ? found + 1 : -found - 1;
        return above % 2 == 1 ? number : above < bounds.length ? bounds[above] : NONE;
    }

    long size() {
        return lengths().sum();
    }

    long longestRun() {
        return lengths().max().orElse(0);
    }

    private LongStream lengths() {
        return IntStream.range(0, bounds.length / 2).mapToLong(i -> bounds[2 * i + 1] - bounds[2 * i]);
    }

    LongStream numbers() {
        return LongStream.iterate(first(), number -> number != NONE, number -> ceiling(number + 1));
    }

    /** Returns the given number of members, or all if there are fewer. */
    AddressSet lowest(long count) {
        long left = count;
        for (int i = 0; i < bounds.length; i += 2) {
            if (left <= bounds[i + 1] - bounds[i]) {
                return intersect(range(0, bounds[i] + left));
            }
            left -= bounds[i + 1] - bounds[i];
        }
        return this;
    }

    AddressSet highest(long count) {
        return minus(lowest(size() - count));
    }

    /** Writes the number of ranges, and then each bound's distance from the previous one. */
    void write(RecordWriter out) {
        out.varint(bounds.length / 2);
        for (int i = 0; i < bounds.length; i++) {
            out.varint(bounds[i] - (i == 0 ? 0 : bounds[i - 1]));
        }
    }

    static AddressSet read(RecordReader in) {
        LongStream.Builder bounds = LongStream.builder();
        long count = 2 * in.varint();
        long bound = 0;
        for (long i = 0; i < count && !in.isMalformed(); i++) {
            long distance = in.varint();
            bound += distance;
            if ((distance == 0 && i > 0) || bound > MAX_NUMBER + 1) {
                in.markMalformed();
            }
            bounds.add(bound);
        }
        return in.isMalformed() ? EMPTY : new AddressSet(bounds.build().toArray());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AddressSet that && Arrays.equals(bounds, that.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }

    @Override
    public String toString() {
        return Arrays.toString(bounds);
    }
}
