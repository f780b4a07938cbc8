package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeDescription;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Role;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.swarm.Availability;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lists, updates and removes the nodes of a swarm. Membership comes from the cluster state, and liveness from gossip.
 */
record ManagedNodes(ClusterMember member, OverlayNode node) {
    /** An immutable snapshot of a node. */
    private record NodeSnapshot(
            String id,
            String name,
            SwarmRole role,
            Availability availability,
            Map<String, String> labels,
            boolean isSelf,
            boolean isUp,
            boolean isLeader,
            boolean isReachable,
            Optional<String> address,
            Instant since,
            String hostname,
            String os,
            String architecture,
            Map<String, String> engineLabels)
            implements SwarmMember {}

    /** A node's names and host description, which depend on more than its own entry in the cluster state. */
    private record Identity(String name, String hostname, NodeDescription host) {
        static Identity of(ClusterState state, NodeEntry node) {
            return new Identity(
                    state.nodeNames().displayName(node),
                    state.nodeNames().hostname(node),
                    state.description(node.id()));
        }
    }

    List<SwarmMember> all() throws IOException {
        ClusterStore manager = member.requireManager();
        return describeAll(manager, manager.read(state -> List.copyOf(state.nodes())));
    }

    SwarmMember one(String name) throws IOException {
        ClusterStore manager = member.requireManager();
        return describe(manager, find(manager, name));
    }

    /**
     * Finds a node.
     *
     * @param text the node's name, its ID or a prefix of its ID; {@code self} for the local node
     */
    private NodeEntry find(ClusterStore manager, String text) throws IOException {
        return manager.read(state -> find(state, text, member.node()));
    }

    private static NodeEntry find(ClusterState state, String text, String self) {
        String desired = text.equals("self") ? self : text;
        List<NodeEntry> exact = select(
                state, node -> node.id().equals(desired) || state.nodeNames().isNamed(node, desired));
        List<NodeEntry> found =
                exact.isEmpty() ? select(state, node -> node.id().startsWith(desired)) : exact;
        if (found.size() != 1) {
            throw new IllegalStateException(
                    found.isEmpty()
                            ? "node " + text + " not found: run \"overlay-node node ls\" to list the nodes"
                            : "node " + text + " is ambiguous because it matches "
                                    + found.stream().map(NodeEntry::id).toList() + ": use a longer ID prefix");
        }
        return found.getFirst();
    }

    private static List<NodeEntry> select(ClusterState state, Predicate<NodeEntry> isWanted) {
        return state.nodes().stream().filter(isWanted).toList();
    }

    private SwarmMember describe(ClusterStore manager, NodeEntry entry) throws IOException {
        return describeAll(manager, List.of(entry)).getFirst();
    }

    private List<SwarmMember> describeAll(ClusterStore manager, List<NodeEntry> entries) throws IOException {
        Set<String> up = node.peers().all().stream()
                .filter(peer -> peer.state() != PeerStatus.State.FAILED)
                .map(PeerStatus::name)
                .collect(Collectors.toSet());
        up.add(node.name());
        Set<String> unreachable = Set.copyOf(manager.unreachableManagers());
        Optional<String> leader = manager.leader();
        Map<String, Identity> identities = manager.read(state ->
                entries.stream().collect(Collectors.toMap(NodeEntry::id, each -> Identity.of(state, each))));
        return entries.stream()
                .map(each -> describe(
                        each,
                        Objects.requireNonNull(identities.get(each.id())),
                        up.contains(each.name()),
                        unreachable,
                        leader))
                .toList();
    }

    private SwarmMember describe(
            NodeEntry entry, Identity identity, boolean isUp, Set<String> unreachable, Optional<String> leader) {
        boolean isManager = entry.role() == Role.MANAGER;
        boolean isLeader = leader.equals(Optional.of(entry.id()));
        return new NodeSnapshot(
                entry.id(),
                identity.name(),
                SwarmRole.valueOf(entry.role().name()),
                Availability.valueOf(entry.availability().name()),
                entry.labels(),
                entry.id().equals(member.node()),
                isUp,
                isManager && isLeader,
                isManager && (isLeader || isUp && !unreachable.contains(entry.id())),
                member.find(entry.id()).filter(_ -> isManager).map(at -> at.getHostString() + ":" + at.getPort()),
                Instant.ofEpochMilli(entry.sinceMillis()),
                identity.hostname(),
                identity.host().os(),
                identity.host().architecture(),
                identity.host().engineLabels());
    }

    SwarmMember setRole(String name, SwarmRole desired, boolean isForced) throws IOException {
        ClusterStore manager = member.requireManager();
        Role role = Role.valueOf(desired.name());
        NodeEntry entry = find(manager, name);
        if (!isForced) {
            requireQuorum(manager, entry, role, role == Role.MANAGER ? "promote" : "demote");
        }
        return change(manager, entry, before -> new Command.SetRole(before.id(), role), after -> after.role() == role);
    }

    private void requireQuorum(ClusterStore manager, NodeEntry entry, Role role, String verb) throws IOException {
        Optional<String> violation = QuorumGuard.violation(manager, member.node(), entry, role);
        if (violation.isPresent()) {
            throw new IllegalStateException("cannot " + verb + " node " + entry.name() + ": " + violation.get()
                    + ". Bring those nodes back or demote them first, or use --force");
        }
    }

    SwarmMember setAvailability(String name, Availability availability) throws IOException {
        ClusterStore manager = member.requireManager();
        var desired = io.dunlin.cluster.state.Availability.valueOf(availability.name());
        return change(
                manager,
                find(manager, name),
                before -> new Command.SetNode(before.id(), desired, new TreeMap<>(before.labels())),
                after -> after.availability() == desired);
    }

    SwarmMember setLabels(String name, Map<String, String> labels) throws IOException {
        ClusterStore manager = member.requireManager();
        return change(
                manager,
                find(manager, name),
                before -> new Command.SetNode(before.id(), before.availability(), new TreeMap<>(labels)),
                after -> after.labels().equals(labels));
    }

    /** Builds a node update command from the node's current record in the cluster state. */
    private interface Change {
        Command of(NodeEntry before);
    }

    private SwarmMember change(ClusterStore manager, NodeEntry before, Change change, Predicate<NodeEntry> isDone)
            throws IOException {
        Commits.commit(manager, change.of(before));
        return describe(manager, manager.find(state -> state.node(before.id()).filter(isDone)));
    }

    SwarmMember remove(String name, boolean isForced) throws IOException {
        ClusterStore manager = member.requireManager();
        NodeEntry entry = find(manager, name);
        SwarmMember before = describe(manager, entry);
        if (!isForced) {
            requireQuorum(manager, entry, Role.WORKER, "remove");
        }
        if (!isForced && before.isUp()) {
            throw new IllegalStateException("node " + before.name() + " (" + before.id()
                    + ") is up: run \"overlay-node swarm leave\" on that node, or remove it with --force");
        }
        Commits.requireAccepted(manager.change(new Command.RemoveNode(entry.id(), isForced)));
        return before;
    }
}
