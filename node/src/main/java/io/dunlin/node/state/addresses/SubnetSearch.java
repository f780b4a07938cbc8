package io.dunlin.node.state.addresses;

import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.NumberSpace;
import io.dunlin.ipam.Subnet;
import io.dunlin.ipam.Usage;
import io.dunlin.node.state.addresses.AddressMessage.Definition;
import io.dunlin.node.state.addresses.AddressMessage.Status;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Chooses the VNI and the subnets of a new network. The VNI is derived from the name, so that nodes which cannot see each
 * other choose the same for one network, and rarely for two. The subnet is the lowest free one. Not thread-safe.
 */
final class SubnetSearch {
    private static final int VNIS = NumberSpace.VNI.last() - NumberSpace.VNI.first() + 1;

    /** The number of subnets among which a name chooses while a partition is possible. */
    private static final int SPREAD = 256;

    private final Context context;
    private final IpamConfig config;
    private final Supplier<SubnetOrder> order;
    private final FillWarning fill;

    SubnetSearch(Context context, IpamConfig config, Supplier<SubnetOrder> order) {
        this.context = context;
        this.config = config;
        this.order = order;
        this.fill = new FillWarning(context.self());
    }

    /** Returns a free VNI. The first choice must be the same on every node and in every release. */
    static Vni vni(String network, Occupancy occupancy) {
        for (long offset = hash(network); ; offset++) {
            var vni = new Vni(NumberSpace.VNI.first() + (int) (offset % VNIS));
            if (occupancy.namesWith(vni).stream().allMatch(network::equals)) {
                return vni;
            }
        }
    }

    private static long hash(String network) {
        var sum = new CRC32C();
        sum.update(network.getBytes(StandardCharsets.UTF_8));
        return sum.getValue();
    }

    /**
     * Returns a free subnet for each family that has pools, or an empty list if one has none. Those that this host uses itself
     * come last, and before them those of missing hosts. Each defeat doubles the number of subnets among which chance decides.
     */
    List<Cidr> subnets(String network, KnownNetworks known, int defeats) {
        SubnetOrder preferred = order.get();
        List<Subnet> avoided =
                preferred.avoided().stream().map(IpamAddresses::subnet).toList();
        Function<AddressPool, AddressSet> live =
                pool -> Occupancy.indexes(pool, subnetsOf(known.except(network), Status.ABSENT));
        var chosen = new ArrayList<Cidr>();
        for (Family family : families()) {
            List<AddressPool> pools = preferred.pools().stream()
                    .filter(pool -> pool.range().family() == family)
                    .toList();
            Optional<Subnet> found = choose(network, pools, known.occupancy()::taken, avoided, defeats)
                    .or(() -> choose(network, pools, live, avoided, defeats))
                    .or(() -> choose(network, pools, live, List.of(), defeats));
            if (found.isEmpty()) {
                return List.of();
            }
            chosen.add(IpamAddresses.cidr(found.get()));
        }
        return List.copyOf(chosen);
    }

    /** Returns whether the pools of a family would be full even if all proposals failed. */
    boolean isExhausted(String network, KnownNetworks known) {
        List<Subnet> taken = subnetsOf(known.except(network), Status.PROPOSED);
        return families().stream()
                .anyMatch(family -> config.pools().stream()
                        .filter(pool -> pool.range().family() == family)
                        .allMatch(pool -> usage(pool, taken).free() == 0));
    }

    private List<Family> families() {
        return config.pools().stream()
                .map(pool -> pool.range().family())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the subnets of the definitions whose status precedes the given one. */
    private static List<Subnet> subnetsOf(List<Definition> definitions, Status limit) {
        return definitions.stream()
                .filter(each -> each.status().compareTo(limit) < 0)
                .flatMap(each -> each.record().subnets().stream())
                .map(IpamAddresses::subnet)
                .toList();
    }

    private Optional<Subnet> choose(
            String network,
            List<AddressPool> pools,
            Function<AddressPool, AddressSet> taken,
            List<Subnet> avoided,
            int defeats) {
        for (AddressPool pool : pools) {
            AddressSet free = usable(pool).minus(taken.apply(pool)).minus(Occupancy.indexes(pool, avoided));
            if (!free.isEmpty()) {
                if (pool.equals(config.pools().getLast())) {
                    fill.check(usage(pool.toString(), usable(pool), taken.apply(pool)));
                }
                return Optional.of(pool.subnet(index(network, pool, free, defeats)));
            }
        }
        return Optional.empty();
    }

    private long index(String network, AddressPool pool, AddressSet free, int defeats) {
        if (defeats > 0) {
            long among = Math.min(free.size(), 1L << Math.min(defeats, 9));
            return free.lowest(1 + context.random().nextLong(among)).highest(1).first();
        }
        // Both sides of a partition then choose alike for one name, whatever else they have created.
        boolean maybeSplit = context.roster().missing().stream()
                .anyMatch(peer -> peer.silence() < context.times().staleAfter());
        long derived = maybeSplit ? free.ceiling(hash(network) % Math.min(SPREAD, pool.size())) : AddressSet.NONE;
        return derived == AddressSet.NONE ? free.first() : derived;
    }

    private AddressSet usable(AddressPool pool) {
        return AddressSet.range(0, pool.size()).minus(Occupancy.indexes(pool, config.exclusions()));
    }

    /** Returns the usage of each pool, and then that of the VNIs. */
    List<Usage> usage(Collection<NetworkRecord> networks) {
        List<Subnet> taken = networks.stream()
                .flatMap(each -> each.subnets().stream())
                .map(IpamAddresses::subnet)
                .toList();
        var all = new ArrayList<>(
                config.pools().stream().map(pool -> usage(pool, taken)).toList());
        AddressSet vnis = AddressSet.union(
                networks.stream().map(each -> AddressSet.of(each.vni().value())).toList());
        all.add(usage(
                "VNIs " + NumberSpace.VNI.first() + " to " + NumberSpace.VNI.last(),
                AddressSet.range(NumberSpace.VNI.first(), NumberSpace.VNI.last() + 1L),
                vnis));
        return all;
    }

    private Usage usage(AddressPool pool, List<Subnet> taken) {
        return usage(pool.toString(), usable(pool), Occupancy.indexes(pool, taken));
    }

    private static Usage usage(String name, AddressSet all, AddressSet taken) {
        return new Usage(
                name,
                all.size(),
                all.intersect(taken).size(),
                0,
                all.minus(taken).longestRun());
    }

    String describeShortage() {
        return "no subnet is free in "
                + config.pools().stream().map(AddressPool::toString).collect(Collectors.joining(", "))
                + ": the pools are exhausted until a network is closed on all its nodes";
    }
}
