package io.dunlin.node.packet.policy;

import io.dunlin.node.AccessRule;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the subnet rules for an address. Two subnets are either disjoint or nested. A binary search therefore finds the
 * last subnet that starts at or before the address, and only that subnet and those around it can contain the address.
 * Immutable.
 */
final class SubnetIndex {
    private static final int NONE = -1;

    /** The subnets, sorted by their first address. Of those that start at the same address, the largest is first. */
    private final Cidr[] subnets;

    private final PortSet[] ports;

    /** The index of the smallest subnet that encloses each subnet, or {@link #NONE}. */
    private final int[] enclosing;

    SubnetIndex(Map<Cidr, List<AccessRule>> rules) {
        Comparator<Cidr> byBase =
                (one, other) -> compare(one, other.base().high(), other.base().low());
        this.subnets = rules.keySet().stream()
                .sorted(byBase.thenComparingInt(Cidr::prefix))
                .toArray(Cidr[]::new);
        this.ports = new PortSet[subnets.length];
        this.enclosing = new int[subnets.length];
        for (int i = 0; i < subnets.length; i++) {
            ports[i] = new PortSet(rules.getOrDefault(subnets[i], List.of()));
            int outer = i - 1;
            while (outer != NONE && !subnets[outer].contains(subnets[i].base())) {
                outer = enclosing[outer];
            }
            enclosing[i] = outer;
        }
    }

    /** Returns a rule that grants the {@linkplain PortSet#target target} to the address, or null if there is none. */
    @Nullable
    AccessRule find(long high, long low, int target) {
        for (int i = lastStartingAtOrBefore(high, low); i != NONE; i = enclosing[i]) {
            AccessRule rule = subnets[i].contains(high, low) ? ports[i].find(target) : null;
            if (rule != null) {
                return rule;
            }
        }
        return null;
    }

    private int lastStartingAtOrBefore(long high, long low) {
        int from = 0;
        int to = subnets.length;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (compare(subnets[middle], high, low) <= 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from - 1;
    }

    /**
     * Compares a subnet's first address with an address. IPv4 sorts before all of IPv6, because an IPv6 subnet such as
     * ::/0 spans the IPv4-mapped range without containing it.
     */
    private static int compare(Cidr subnet, long high, long low) {
        IpAddress base = subnet.base();
        if (base.isIpv4() != IpAddress.isIpv4(high, low)) {
            return base.isIpv4() ? -1 : 1;
        }
        return base.high() != high ? Long.compareUnsigned(base.high(), high) : Long.compareUnsigned(base.low(), low);
    }
}
