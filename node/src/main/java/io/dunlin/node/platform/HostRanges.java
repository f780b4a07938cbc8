package io.dunlin.node.platform;

import io.dunlin.ipam.AddressPool;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The addresses, routes and name servers of a host. An overlay subnet that overlaps one of them hides real hosts from
 * its workloads. A lookup takes logarithmic time. Immutable.
 */
public final class HostRanges {
    /** The ranges of a node that has no host. */
    public static final HostRanges NONE = new HostRanges(List.of(), List.of(), List.of());

    /** A route with this prefix, or a shorter one, is an aggregate such as 10.0.0.0/8, which tells nothing about its hosts. */
    static final int AGGREGATE_PREFIX = 8;

    private final List<Range> addresses;
    private final List<Range> routes;
    private final List<Range> nameServers;

    /** The addresses and routes that lie within no other, by their first address. They are disjoint. */
    private final NavigableMap<IpAddress, Range> outermost = new TreeMap<>();

    /** The narrowest address or route that starts at each address. */
    private final NavigableMap<IpAddress, Range> innermost = new TreeMap<>();

    /**
     * A range that is in use.
     *
     * @param description completes the sentence "the subnet overlaps"
     */
    public record Range(Cidr cidr, String description) {
        public static Range of(IpAddress address, String description) {
            return new Range(new Cidr(address, address.bits()), description);
        }
    }

    public HostRanges(List<Range> addresses, List<Range> routes, List<Range> nameServers) {
        this.addresses = List.copyOf(addresses);
        this.routes = routes.stream()
                .filter(route -> route.cidr().prefix() > AGGREGATE_PREFIX)
                .toList();
        this.nameServers = List.copyOf(nameServers);
        Stream.concat(this.addresses.stream(), this.routes.stream())
                .sorted(Comparator.comparingInt(range -> range.cidr().prefix()))
                .forEachOrdered(range -> {
                    innermost.put(range.cidr().base(), range);
                    if (addressOrRouteIn(range.cidr()).isEmpty()) {
                        outermost.put(range.cidr().base(), range);
                    }
                });
    }

    /** Drops each route that covers all pools of its IP version, because no choice of a subnet could avoid it. */
    public HostRanges withoutRoutesOver(List<AddressPool> pools) {
        List<Cidr> ranges = pools.stream().map(DefaultPools::cidr).toList();
        return new HostRanges(
                addresses,
                routes.stream()
                        .filter(route -> !coversAll(route.cidr(), ranges))
                        .toList(),
                nameServers);
    }

    private static boolean coversAll(Cidr route, List<Cidr> pools) {
        List<Cidr> ofVersion = pools.stream()
                .filter(pool -> pool.base().isIpv4() == route.base().isIpv4())
                .toList();
        return !ofVersion.isEmpty()
                && ofVersion.stream().allMatch(pool -> route.prefix() <= pool.prefix() && route.overlaps(pool));
    }

    /** Describes a range that the subnet overlaps, if there is one. */
    public Optional<String> overlap(Cidr subnet) {
        return describe(subnet, addressOrRouteIn(subnet));
    }

    /** Like {@link #overlap}, but disregards the routes that are wider than the subnet. */
    public Optional<String> overlapWithin(Cidr subnet) {
        return describe(
                subnet,
                innermost.subMap(subnet.base(), true, subnet.last(), true).values().stream()
                        .filter(range -> range.cidr().prefix() >= subnet.prefix()
                                && range.cidr().overlaps(subnet))
                        .findFirst());
    }

    private Optional<String> describe(Cidr subnet, Optional<Range> addressOrRoute) {
        return nameServers.stream()
                .filter(server -> subnet.overlaps(server.cidr()))
                .findFirst()
                .or(() -> addressOrRoute)
                .map(range -> "subnet " + subnet + " overlaps " + range.description());
    }

    Optional<Range> addressOrRouteIn(Cidr subnet) {
        return Optional.ofNullable(outermost.floorEntry(subnet.last()))
                .map(Map.Entry::getValue)
                .filter(range -> range.cidr().overlaps(subnet));
    }

    /** Returns ranges that together cover everything that the host uses. */
    public List<Cidr> cidrs() {
        return Stream.concat(outermost.values().stream(), nameServers.stream())
                .map(Range::cidr)
                .toList();
    }
}
