package io.dunlin.node.state.multicast;

import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The groups that other nodes announce, in all networks. Like its routes, the groups of a failed node are retained,
 * because the data path to it may still work. The limits of the gossip tables bound the size. Not thread-safe.
 */
final class RemoteGroups {
    private Map<String, Node> nodes = new HashMap<>();
    private Map<GroupRecord, Set<Node>> byGroup = new HashMap<>();
    private final Consumer<GroupRecord> onChanged;

    private static final class Node {
        @Nullable
        IpAddress vtep;

        /** The node's groups by row key. */
        final Map<String, GroupRecord> groups = new HashMap<>();

        final Set<String> retained = new HashSet<>();
    }

    /** Creates an empty view that passes each group whose {@link #vteps} may have changed to {@code onChanged}. */
    RemoteGroups(Consumer<GroupRecord> onChanged) {
        this.onChanged = onChanged;
    }

    void adopt(RemoteGroups copy) {
        nodes = copy.nodes;
        byGroup = copy.byGroup;
    }

    void add(String owner, GroupRecord group) {
        Node node = nodes.computeIfAbsent(owner, _ -> new Node());
        node.groups.put(group.key(), group);
        node.retained.remove(group.key());
        byGroup.computeIfAbsent(group, _ -> new HashSet<>()).add(node);
        onChanged.accept(group);
    }

    void remove(String owner, String key) {
        Node node = nodes.get(owner);
        GroupRecord group = node == null ? null : node.groups.remove(key);
        if (node == null || group == null) {
            return;
        }
        node.retained.remove(key);
        byGroup.computeIfPresent(group, (_, members) -> members.remove(node) && members.isEmpty() ? null : members);
        if (node.groups.isEmpty()) {
            nodes.remove(owner);
        }
        onChanged.accept(group);
    }

    /** Keeps a row of a failed node until {@link #discardRetained} is called, or the node announces it again. */
    void retain(String owner, String key) {
        Node node = nodes.get(owner);
        if (node != null && node.groups.containsKey(key)) {
            node.retained.add(key);
        }
    }

    void discardRetained(String owner) {
        Node node = nodes.get(owner);
        if (node != null) {
            List.copyOf(node.retained).forEach(key -> remove(owner, key));
        }
    }

    /** Looks up the VTEP of each node that announces a group. */
    void resolve(Function<String, @Nullable IpAddress> vtepOf) {
        nodes.forEach((name, node) -> {
            IpAddress vtep = vtepOf.apply(name);
            if (!Objects.equals(vtep, node.vtep)) {
                node.vtep = vtep;
                node.groups.values().forEach(onChanged);
            }
        });
    }

    /** Returns a new set of the VTEPs that have members of the group. */
    Set<IpAddress> vteps(GroupRecord group) {
        var vteps = new HashSet<IpAddress>();
        for (Node node : byGroup.getOrDefault(group, Set.of())) {
            if (node.vtep != null) {
                vteps.add(node.vtep);
            }
        }
        return vteps;
    }

    List<GroupRecord> groupsOf(Vni vni) {
        return byGroup.keySet().stream().filter(each -> each.vni().equals(vni)).toList();
    }
}
