package io.dunlin.node.state.addresses;

import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** An index of the VNIs and subnets that each network's name has in any definition, so that no lookup visits them all. Not thread-safe. */
final class Occupancy {
    private final Map<String, Set<NetworkRecord>> byName = new HashMap<>();
    private final Map<Vni, Set<String>> byVni = new HashMap<>();
    private final NavigableMap<Subnet, Set<String>> bySubnet = new TreeMap<>();
    private final Map<AddressPool, AddressSet> byPool = new HashMap<>();

    void set(String name, Set<NetworkRecord> records) {
        Set<NetworkRecord> before = byName.getOrDefault(name, Set.of());
        if (before.equals(records)) {
            return;
        }
        byName.compute(name, (_, _) -> records.isEmpty() ? null : records);
        before.forEach(record -> remove(byVni, record.vni(), name));
        records.forEach(record ->
                byVni.computeIfAbsent(record.vni(), _ -> new TreeSet<>()).add(name));
        subnetsOf(before).forEach(subnet -> remove(bySubnet, subnet, name));
        subnetsOf(records)
                .forEach(subnet ->
                        bySubnet.computeIfAbsent(subnet, _ -> new TreeSet<>()).add(name));
        for (Subnet changed :
                Stream.concat(subnetsOf(before), subnetsOf(records)).distinct().toList()) {
            byPool.replaceAll((pool, taken) -> {
                if (!pool.range().overlaps(changed)) {
                    return taken;
                }
                // A subnet that is smaller than those of the pool shares its place with its neighbors.
                Subnet place = Subnet.of(changed.base(), Math.min(changed.prefix(), pool.subnetPrefix()));
                return taken.minus(indexes(pool, List.of(place))).plus(indexes(pool, overlapping(place)));
            });
        }
    }

    private static Stream<Subnet> subnetsOf(Set<NetworkRecord> records) {
        return records.stream().flatMap(record -> record.subnets().stream()).map(IpamAddresses::subnet);
    }

    private static <K> void remove(Map<K, Set<String>> index, K key, String name) {
        index.computeIfPresent(key, (_, names) -> names.remove(name) && names.isEmpty() ? null : names);
    }

    Set<String> names() {
        return byName.keySet();
    }

    Set<String> namesWith(Vni vni) {
        return byVni.getOrDefault(vni, Set.of());
    }

    /** Returns the names that have the VNI of a definition, or a subnet that overlaps one of its own. */
    Set<String> namesNear(NetworkRecord record) {
        var names = new TreeSet<>(namesWith(record.vni()));
        subnetsOf(Set.of(record))
                .flatMap(subnet -> overlapping(subnet).stream())
                .forEach(subnet -> names.addAll(bySubnet.getOrDefault(subnet, Set.of())));
        return names;
    }

    private List<Subnet> overlapping(Subnet subnet) {
        var found = new ArrayList<>(bySubnet.tailMap(subnet, true).keySet().stream()
                .takeWhile(subnet::contains)
                .toList());
        // A subnet that contains this one also contains all that are sorted between the two.
        for (Subnet lower = bySubnet.lowerKey(subnet); lower != null; ) {
            if (lower.contains(subnet)) {
                found.add(lower);
                lower = bySubnet.lowerKey(lower);
            } else {
                int common = commonPrefix(lower, subnet);
                lower = common < 1 ? null : bySubnet.floorKey(Subnet.of(subnet.base(), common));
            }
        }
        return found;
    }

    private static int commonPrefix(Subnet one, Subnet other) {
        long high = one.base().high() ^ other.base().high();
        int equalBits = high != 0
                ? Long.numberOfLeadingZeros(high)
                : Long.SIZE
                        + Long.numberOfLeadingZeros(
                                one.base().low() ^ other.base().low());
        return one.family() != other.family()
                ? 0
                : equalBits - (2 * Long.SIZE - one.family().bits());
    }

    /** Returns the indexes of the pool's subnets that any definition overlaps. */
    AddressSet taken(AddressPool pool) {
        return byPool.computeIfAbsent(pool, _ -> indexes(pool, overlapping(pool.range())));
    }

    /** Returns the indexes of the pool's subnets that overlap any of the ranges. */
    static AddressSet indexes(AddressPool pool, List<Subnet> ranges) {
        return AddressSet.union(ranges.stream()
                .filter(pool.range()::overlaps)
                .map(range -> range.contains(pool.range())
                        ? AddressSet.range(0, pool.size())
                        : AddressSet.range(pool.numberOf(range.base()), pool.numberOf(range.last()) + 1))
                .toList());
    }
}
