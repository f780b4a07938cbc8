package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The current nodes in the cluster state, and the IDs of removed nodes. Not thread-safe. */
final class Nodes {
    /**
     * The maximum number of recent node removals that are announced to the remaining nodes. Older removals need no
     * announcement, because the keys known to those removed nodes are no longer in use.
     */
    private static final int MAX_ANNOUNCED_REMOVALS = 32;

    private final SortedMap<String, NodeEntry> byId = new TreeMap<>();

    /** The names in use, or null if the nodes have changed since they were listed. Every node's view needs them. */
    private volatile @Nullable Set<String> names;

    /**
     * The names of removed nodes, keyed by node ID, in order of removal. Certificates with these IDs are no longer
     * accepted.
     */
    private final Map<String, String> removed = new LinkedHashMap<>();

    /** The highest Raft ID assigned so far. */
    private int lastRaftId;

    Collection<NodeEntry> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    Optional<NodeEntry> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    boolean wasRemoved(String id) {
        return removed.containsKey(id);
    }

    int removals() {
        return removed.size();
    }

    /** Returns the names of the most recently removed and departed nodes, except names that are in use again. */
    List<String> removed(TemporaryNodes temporary) {
        Set<String> used = names();
        return Stream.concat(
                        removed.values().stream().skip(Math.max(0, removed.size() - MAX_ANNOUNCED_REMOVALS)),
                        temporary.departedNames(MAX_ANNOUNCED_REMOVALS))
                .filter(name -> !used.contains(name))
                .distinct()
                .toList();
    }

    private Set<String> names() {
        Set<String> known = names;
        if (known == null) {
            known = byId.values().stream().map(NodeEntry::name).collect(Collectors.toSet());
            names = known;
        }
        return known;
    }

    private void put(NodeEntry node) {
        names = null;
        byId.put(node.id(), node);
    }

    /** Inserts a node, and assigns it a new Raft ID if it is a manager. */
    void insert(NodeEntry node) {
        put(node.role() == Role.MANAGER ? node.manager(++lastRaftId) : node.worker());
    }

    Outcome setRole(String id, Role role) {
        return change(id, before -> {
            if (before.role() == role) {
                return before;
            }
            return role == Role.MANAGER ? before.manager(lastRaftId + 1) : before.worker();
        });
    }

    /** Demotes all other managers, which are permanently lost, and assigns the given manager a new Raft ID. */
    void takeOver(String id) {
        for (NodeEntry node : List.copyOf(byId.values())) {
            if (node.id().equals(id)) {
                insert(node);
            } else if (node.role() == Role.MANAGER) {
                put(node.worker());
            }
        }
    }

    Outcome add(AddNode command) {
        NodeEntry node = command.node();
        if (wasRemoved(node.id())) {
            return Outcome.rejected(
                    Reason.NOT_ALLOWED,
                    "node " + node.id()
                            + " was removed from this swarm: run \"swarm leave\" on it, and join again with a new id");
        }
        if (byId.containsKey(node.id())) {
            return Outcome.rejected(Reason.EXISTS, "node " + node.id() + " is already a member of this swarm");
        }
        NodeEntry replaced = byId.get(command.replaced());
        if (replaced == null && !command.replaced().isEmpty()) {
            return Outcome.rejected(
                    Reason.NOT_FOUND, "cannot replace node " + command.replaced() + ": it does not exist");
        }
        if (replaced != null) {
            if (isLastManager(replaced) && node.role() != Role.MANAGER) {
                return lastManager(replaced);
            }
            drop(replaced.id());
        }
        insert(node.name(unique(node)));
        return Outcome.DONE;
    }

    /** Returns a unique name for a node, because gossip and commands identify nodes by name. */
    private String unique(NodeEntry node) {
        boolean isTaken = byId.values().stream().anyMatch(other -> other.name().equalsIgnoreCase(node.name()));
        return isTaken ? NodeNames.withSuffix(node.id(), node.name()) : node.name();
    }

    Outcome change(String id, UnaryOperator<NodeEntry> change) {
        NodeEntry before = byId.get(id);
        if (before == null) {
            return notFound(id);
        }
        NodeEntry after = change.apply(before);
        if (after.role() != Role.MANAGER && isLastManager(before)) {
            return lastManager(before);
        }
        put(after);
        lastRaftId = Math.max(lastRaftId, after.raftId());
        return Outcome.DONE;
    }

    Outcome remove(RemoveNode command) {
        NodeEntry node = byId.get(command.node());
        if (node == null) {
            return notFound(command.node());
        }
        if (isLastManager(node)) {
            return lastManager(node);
        }
        if (node.role() == Role.MANAGER && !command.isForced()) {
            return Outcome.rejected(
                    Reason.IN_USE,
                    "node " + node.describe() + " is a manager: demote it first, or remove it with --force");
        }
        drop(node.id());
        return Outcome.DONE;
    }

    /** Removes a temporary node, whose departure {@link TemporaryNodes} records. */
    void forget(String id) {
        names = null;
        byId.remove(id);
    }

    private void drop(String id) {
        names = null;
        NodeEntry node = byId.remove(id);
        removed.put(id, node == null ? "" : node.name());
    }

    /**
     * Returns a comma-separated list of the selected nodes that do not support the given state format level, or an empty
     * string if all do.
     */
    String olderThan(int level, Predicate<NodeEntry> isSelected) {
        return byId.values().stream()
                .filter(node -> isSelected.test(node) && node.level() < level)
                .map(NodeEntry::describe)
                .collect(Collectors.joining(", "));
    }

    private boolean isLastManager(NodeEntry node) {
        return node.role() == Role.MANAGER
                && byId.values().stream()
                                .filter(each -> each.role() == Role.MANAGER)
                                .count()
                        == 1;
    }

    private static Outcome lastManager(NodeEntry node) {
        return Outcome.rejected(
                Reason.NOT_ALLOWED,
                "node " + node.describe() + " is the last manager of the swarm: promote another one first");
    }

    static Outcome notFound(String id) {
        return Outcome.rejected(Reason.NOT_FOUND, "no node of this swarm has the id " + id);
    }

    void write(ByteWriter out) {
        out.list(byId.values(), (each, node) -> node.write(each))
                .list(
                        removed.entrySet(),
                        (each, node) -> each.string(node.getKey()).string(node.getValue()))
                .int32(lastRaftId);
    }

    static Nodes read(ByteReader in) {
        var nodes = new Nodes();
        for (NodeEntry node : in.list(NodeEntry::read)) {
            if (!nodes.byId.isEmpty() && nodes.byId.lastKey().compareTo(node.id()) >= 0) {
                throw new MalformedBytesException("node " + node.id() + " is out of order");
            }
            nodes.put(node);
        }
        in.list(each -> nodes.removed.put(each.string(), each.string()) == null);
        nodes.lastRaftId = in.int32();
        return nodes;
    }
}
