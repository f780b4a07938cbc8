package io.dunlin.ipam;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A map keyed by non-overlapping subnets of any size. Two subnets overlap only if one contains the other. An overlap
 * query therefore needs to check only one key: the last one that starts at or before the end of the queried subnet.
 */
final class DisjointSubnets<V> {
    private final TreeMap<Subnet, V> values = new TreeMap<>();

    Map.@Nullable Entry<Subnet, V> overlapping(Subnet subnet) {
        Address last = subnet.last();
        var before = values.floorEntry(new Subnet(last, last.family().bits()));
        return before != null && before.getKey().overlaps(subnet) ? before : null;
    }

    void put(Subnet subnet, V value) {
        values.put(subnet, value);
    }

    void remove(Subnet subnet) {
        values.remove(subnet);
    }

    NavigableMap<Subnet, V> all() {
        return values;
    }
}
