package io.dunlin.node.reconcile;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The diff between two desired states. Resources that appear in none of the lists are unchanged.
 *
 * @param removed the resources that exist only in the old state
 * @param added the resources that exist only in the new state
 * @param changed the resources that must be recreated, because they or their network have changed
 */
public record StateDiff(List<Item> removed, List<Item> added, List<Item> changed) {
    public StateDiff {
        removed = List.copyOf(removed);
        added = List.copyOf(added);
        changed = List.copyOf(changed);
    }

    /** The types of resource in a desired state. */
    public enum Kind {
        NETWORK,
        REMOTE,
        ENDPOINT,
        SERVICE,
        PORT
    }

    /**
     * Identifies a network, endpoint, service or published port in a desired state.
     *
     * @param network the name of the resource's network, or the resource's own name if it is a network
     */
    public record Item(Kind kind, String network, String name) {
        static Item of(DesiredNetwork network) {
            return new Item(Kind.NETWORK, network.name(), network.name());
        }

        static Item of(String network, DesiredNetwork.Part part) {
            Kind kind = switch (part) {
                case DesiredNetwork.Endpoint _ -> Kind.ENDPOINT;
                case DesiredNetwork.Remote _ -> Kind.REMOTE;
                case DesiredNetwork.Service _ -> Kind.SERVICE;
                case DesiredNetwork.Port _ -> Kind.PORT;
            };
            return new Item(kind, network, part.name());
        }
    }

    public static StateDiff between(List<DesiredNetwork> before, List<DesiredNetwork> after) {
        Map<Item, Object> old = items(before);
        Map<Item, Object> now = items(after);
        Set<String> changedNetworks = now.keySet().stream()
                .filter(item -> item.kind() == Kind.NETWORK && old.containsKey(item))
                .filter(item -> !Objects.equals(now.get(item), old.get(item)))
                .map(Item::name)
                .collect(Collectors.toSet());
        var removed = new ArrayList<>(old.keySet());
        removed.removeIf(now::containsKey);
        var added = new ArrayList<Item>();
        var changed = new ArrayList<Item>();
        now.forEach((item, spec) -> {
            Object was = old.get(item);
            if (was == null) {
                added.add(item);
            } else if (changedNetworks.contains(item.network()) || !was.equals(spec)) {
                changed.add(item);
            }
        });
        return new StateDiff(removed, added, changed);
    }

    private static Map<Item, Object> items(List<DesiredNetwork> networks) {
        var items = new LinkedHashMap<Item, Object>();
        for (DesiredNetwork network : networks) {
            items.put(Item.of(network), network.spec());
            network.parts().forEach(part -> items.put(Item.of(network.name(), part), network.settings(part)));
        }
        return items;
    }

    /** Returns the resources to tear down, which are those that were removed or changed. */
    Set<Item> toRemove() {
        return union(removed, changed);
    }

    /** Returns the resources to create, which are those that were added or changed. */
    Set<Item> toCreate() {
        return union(added, changed);
    }

    private static Set<Item> union(List<Item> some, List<Item> others) {
        var all = new HashSet<>(some);
        all.addAll(others);
        return all;
    }

    public boolean isEmpty() {
        return removed.isEmpty() && added.isEmpty() && changed.isEmpty();
    }
}
