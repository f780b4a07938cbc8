package io.dunlin.ipam;

import io.dunlin.ipam.Refusal.Invalid;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes how the addresses of a subnet are allocated.
 *
 * @param subnet an IPv4 subnet, or an IPv6 subnet with a prefix length of at least 64
 * @param gateway the address reserved for the gateway, or null for the first usable address; a /32 or /128 has no
 *     gateway
 * @param range the range for dynamic allocation, or null for the whole subnet. Addresses outside it can only be claimed
 *     explicitly
 */
public record AddressPlan(
        Subnet subnet, @Nullable Address gateway, @Nullable Subnet range) {
    /**
     * The number of reserved anycast addresses at the end of an IPv6 subnet (RFC 2526). They are excluded from
     * allocation only in /64 subnets, which are so large that the loss is negligible.
     */
    private static final long ANYCAST = 128;

    /** The minimum IPv6 prefix length, which ensures that the host part of an address fits in an unsigned long. */
    static final int MIN_IPV6_PREFIX = 64;

    public AddressPlan {
        Objects.requireNonNull(subnet, "subnet");
    }

    /** Returns an address plan that uses the default gateway address and allocates from the whole subnet. */
    public static AddressPlan of(Subnet subnet) {
        return new AddressPlan(subnet, null, null);
    }

    /** Returns a copy with the given gateway address. */
    public AddressPlan gateway(Address address) {
        return new AddressPlan(subnet, address, range);
    }

    /** Returns a copy that restricts dynamic allocation to the given range within the subnet. */
    public AddressPlan range(Subnet part) {
        return new AddressPlan(subnet, gateway, part);
    }

    /** Returns the reason why this plan is invalid, or empty if it is valid. */
    public Optional<Refusal> refusal() {
        if (subnet.prefix() == 0) {
            return invalid(subnet + " has prefix length 0 and would cover the entire address space");
        }
        if (subnet.family() == Family.IPV6 && subnet.prefix() < MIN_IPV6_PREFIX) {
            return invalid(subnet + " is too large: an IPv6 subnet can be at most a /" + MIN_IPV6_PREFIX
                    + " (RFC 4291 section 2.5.4)");
        }
        Optional<Refusal> special = SpecialRange.refusal(subnet);
        if (special.isPresent()) {
            return special;
        }
        if (gateway != null && (!subnet.contains(gateway) || !isUsable(subnet.hostOf(gateway)))) {
            return invalid("gateway " + gateway + " is not a usable host address in " + subnet);
        }
        if (gateway != null && subnet.hostBits() == 0) {
            return invalid("gateway " + gateway + " would leave no usable address in " + subnet);
        }
        if (range != null && !subnet.contains(range)) {
            return invalid("range " + range + " is not within its subnet " + subnet);
        }
        if (Long.compareUnsigned(firstInRange(), lastInRange()) > 0
                || firstInRange() == lastInRange() && gatewayHost() == firstInRange()) {
            return invalid("range " + range + " leaves no usable address in " + subnet);
        }
        return Optional.empty();
    }

    private static Optional<Refusal> invalid(String reason) {
        return Optional.of(new Invalid(reason));
    }

    /** Returns the gateway address, or empty if the subnet has only one address. */
    public Optional<Address> gatewayAddress() {
        long host = gatewayHost();
        return host == CellTree.NONE ? Optional.empty() : Optional.of(subnet.address(host));
    }

    long gatewayHost() {
        if (gateway != null) {
            return subnet.hostOf(gateway);
        }
        return subnet.hostBits() == 0 ? CellTree.NONE : firstUsable();
    }

    /**
     * Returns the offset of the first usable address within the subnet. The offset is 0 in subnets of one or two
     * addresses (RFC 3021, RFC 6164). In larger subnets it is 1, because offset 0 is the network address or the
     * subnet-router anycast address.
     */
    long firstUsable() {
        return subnet.hostBits() <= 1 ? 0 : 1;
    }

    long lastUsable() {
        int bits = subnet.hostBits();
        if (bits == MIN_IPV6_PREFIX) {
            return -1L - ANYCAST;
        }
        long last = (1L << bits) - 1;
        return subnet.family() == Family.IPV4 && bits > 1 ? last - 1 : last;
    }

    boolean isUsable(long host) {
        return Long.compareUnsigned(host, firstUsable()) >= 0 && Long.compareUnsigned(host, lastUsable()) <= 0;
    }

    long firstInRange() {
        long first = range == null ? 0 : subnet.hostOf(range.base());
        return Long.compareUnsigned(first, firstUsable()) > 0 ? first : firstUsable();
    }

    long lastInRange() {
        long last = range == null ? lastUsable() : subnet.hostOf(range.last());
        return Long.compareUnsigned(last, lastUsable()) < 0 ? last : lastUsable();
    }
}
