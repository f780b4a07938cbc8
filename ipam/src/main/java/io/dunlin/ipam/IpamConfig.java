package io.dunlin.ipam;

import io.dunlin.ipam.Refusal.Invalid;
import io.dunlin.ipam.Refusal.Overlaps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The address pools and the allocation policy. {@link #refusal} rejects some configurations that Docker accepts
 * silently, such as overlapping pools.
 *
 * @param pools the pools from which subnets are allocated, in order; each pool is exhausted before the next pool of the
 *     same address family is used
 * @param exclusions networks that are in use elsewhere, such as host routes and underlay networks. Subnets that overlap
 *     an excluded network are never allocated
 * @param policy how the next free subnet, address, VNI or port is chosen
 * @param quarantine the delay before a released value can be allocated to another requester. It keeps the new owner of
 *     an address from receiving traffic for old flows. The delay is truncated to milliseconds, and zero disables it. A
 *     delay longer than the longest idle connection timeout is safe, but keeps more addresses unavailable
 */
public record IpamConfig(List<AddressPool> pools, List<Subnet> exclusions, Policy policy, Duration quarantine) {
    /** The maximum number of address pools. The number is limited because every request scans the pools. */
    public static final int MAX_POOLS = 256;

    public static final int MAX_EXCLUSIONS = 65_536;

    public static final Duration MAX_QUARANTINE = Duration.ofDays(30);

    private static final Duration DEFAULT_QUARANTINE = Duration.ofMinutes(1);

    public IpamConfig {
        Objects.requireNonNull(policy, "policy");
        Objects.requireNonNull(quarantine, "quarantine");
        pools = List.copyOf(pools);
        exclusions = List.copyOf(exclusions);
    }

    /**
     * Returns the default configuration: /24 subnets of 10.0.0.0/8, next-fit allocation, and a quarantine of one
     * minute. Pools that are added to it are used only after 10.0.0.0/8. To replace that pool, start with {@link #of}.
     */
    public static IpamConfig defaults() {
        return of(AddressPool.DEFAULT);
    }

    /**
     * Returns a configuration with only the given pools, next-fit allocation, and a quarantine of one minute. For
     * example, {@code of().pool("10.20.0.0/16", 26)} replaces the default pool.
     */
    public static IpamConfig of(AddressPool... pools) {
        return new IpamConfig(List.of(pools), List.of(), Policy.NEXT_FIT, DEFAULT_QUARANTINE);
    }

    /** Returns a copy with a pool added after the existing ones, for example {@code pool("fd00::/8", 64)}. */
    public IpamConfig pool(String range, int subnetPrefix) {
        return pool(new AddressPool(Subnet.parse(range), subnetPrefix));
    }

    /** Returns a copy with {@code pool} added after the existing ones. */
    public IpamConfig pool(AddressPool pool) {
        var more = new ArrayList<>(pools);
        more.add(pool);
        return new IpamConfig(more, exclusions, policy, quarantine);
    }

    /** Returns a copy with the given networks added to the excluded networks. */
    public IpamConfig exclude(Subnet... more) {
        var all = new ArrayList<>(exclusions);
        all.addAll(List.of(more));
        return new IpamConfig(pools, all, policy, quarantine);
    }

    public IpamConfig policy(Policy other) {
        return new IpamConfig(pools, exclusions, other, quarantine);
    }

    /** Returns a copy with the given quarantine period, which delays the reuse of released values. */
    public IpamConfig quarantine(Duration other) {
        return new IpamConfig(pools, exclusions, policy, other);
    }

    List<AddressPool> pools(Family family) {
        return pools.stream().filter(pool -> pool.range().family() == family).toList();
    }

    /**
     * Returns the reason why this configuration is invalid, or empty if it is valid. This method does not detect a pool
     * that is fully covered by several excluded networks together. That error is reported when the allocator is
     * created.
     */
    public Optional<Refusal> refusal() {
        if (pools.isEmpty() || pools.size() > MAX_POOLS) {
            return invalid("invalid address pool count " + pools.size() + ": expected 1 to " + MAX_POOLS);
        }
        if (exclusions.size() > MAX_EXCLUSIONS) {
            return invalid("invalid excluded network count " + exclusions.size() + ": expected 0 to " + MAX_EXCLUSIONS);
        }
        if (quarantine.isNegative() || quarantine.compareTo(MAX_QUARANTINE) > 0) {
            return invalid("invalid quarantine of " + quarantine + ": expected 0 to " + MAX_QUARANTINE);
        }
        for (int i = 0; i < pools.size(); i++) {
            Optional<Refusal> refusal = refusal(pools.get(i));
            for (int j = 0; j < i && refusal.isEmpty(); j++) {
                refusal = overlap(pools.get(i), pools.get(j));
            }
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return tooMany();
    }

    private Optional<Refusal> refusal(AddressPool pool) {
        Subnet range = pool.range();
        int maxPrefix = range.family().bits() - 1;
        int minPrefix = range.family() == Family.IPV6 ? AddressPlan.MIN_IPV6_PREFIX : 1;
        int prefix = pool.subnetPrefix();
        Optional<Refusal> special = SpecialRange.refusal(range);
        if (special.isPresent()) {
            return special;
        }
        if (range.prefix() > maxPrefix) {
            return invalid("pool " + range + " is a single address: it cannot be divided into subnets");
        }
        if (prefix < minPrefix) {
            return invalid("mask length " + prefix + " of pool " + range + " is too short: expected " + minPrefix
                    + " to " + maxPrefix);
        }
        if (prefix > maxPrefix) {
            return invalid("mask length " + prefix + " of pool " + range
                    + " leaves no usable address besides the gateway: expected " + minPrefix + " to " + maxPrefix);
        }
        if (prefix < range.prefix()) {
            return invalid("a /" + prefix + " subnet is larger than its pool " + range + ": expected a mask length of "
                    + Math.max(minPrefix, range.prefix()) + " to " + maxPrefix);
        }
        if (pool.bits() > AddressPool.MAX_BITS) {
            return invalid(
                    "pool " + pool + " has 2^" + pool.bits() + " subnets: the maximum is 2^" + AddressPool.MAX_BITS);
        }
        return exclusions.stream()
                .filter(exclusion -> exclusion.contains(range))
                .findFirst()
                .map(exclusion -> new Overlaps(range, exclusion, "and lies entirely within the excluded network"));
    }

    private static Optional<Refusal> overlap(AddressPool pool, AddressPool earlier) {
        return pool.range().overlaps(earlier.range())
                ? Optional.of(new Overlaps(pool.range(), earlier.range(), "the pool"))
                : Optional.empty();
    }

    private Optional<Refusal> tooMany() {
        for (Family family : Family.values()) {
            long maxSubnets = 1L << (AddressPool.MAX_BITS + 1);
            long sum = 0;
            for (AddressPool pool : pools(family)) {
                sum += pool.size();
                if (sum > maxSubnets) {
                    return invalid("all " + family + " pools together have " + sum + " subnets or more: the maximum is "
                            + maxSubnets);
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<Refusal> invalid(String reason) {
        return Optional.of(new Invalid(reason));
    }
}
