package io.dunlin.node.state.services;

import io.dunlin.vxlan.wire.Vni;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * The name of a service or endpoint within its network. Names are case-insensitive, as in DNS (RFC 4343).
 *
 * @param lowerCase the name in lower case
 */
public record NameInNetwork(Vni vni, String lowerCase) implements Comparable<NameInNetwork> {
    public static NameInNetwork of(Vni vni, String name) {
        return new NameInNetwork(vni, name.toLowerCase(Locale.ROOT));
    }

    /** Returns a copy of the names of one network among the keys of an index. */
    static Set<NameInNetwork> allIn(Vni vni, SortedMap<NameInNetwork, ?> index) {
        return index.tailMap(new NameInNetwork(vni, "")).keySet().stream()
                .takeWhile(name -> name.vni().equals(vni))
                .collect(Collectors.toSet());
    }

    /** Sorts the names of a network together. */
    @Override
    public int compareTo(NameInNetwork other) {
        int order = Integer.compare(vni.value(), other.vni.value());
        return order != 0 ? order : lowerCase.compareTo(other.lowerCase);
    }
}
