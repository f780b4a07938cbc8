package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeDescription;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Revisions;
import io.dunlin.cluster.state.Role;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.Availability;
import io.dunlin.swarm.Revision;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Lists, updates and removes the nodes of a swarm. Membership comes from the cluster state, and liveness from gossip.
 */
record ManagedNodes(ClusterMember member, Host host, OverlayNode node) {
    private static final long NANOS_PER_MILLI = 1_000_000;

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
            Map<String, String> engineLabels,
            Optional<IpAddress> ipAddress,
            String version,
            long nanoCpus,
            long memoryBytes,
            boolean isTemporary,
            boolean isOutboundOnly,
            Revision revision)
            implements SwarmMember {}

    /** A node's entry, with what only the rest of the cluster state tells about it. */
    private record Identity(
            NodeEntry entry,
            String name,
            String hostname,
            NodeDescription host,
            Resources resources,
            boolean isTemporary,
            Revisions.Entry revision) {
        static Identity of(ClusterState state, NodeEntry known) {
            NodeEntry node = state.node(known.id()).orElse(known); // The settings must match the revision.
            NodeCapacity capacity = state.capacities().get(node.id());
            return new Identity(
                    node,
                    state.nodeNames().displayName(node),
                    state.nodeNames().hostname(node),
                    state.description(node.id()),
                    capacity == null ? Resources.NONE : capacity.resources(),
                    state.temporaryNodes().contains(node.id()),
                    state.revisions().of(node));
        }
    }

    List<SwarmMember> all() throws IOException {
        ClusterStore manager = member.requireManager();
        return describeAll(manager, manager.read(state -> List.copyOf(state.nodes()))).stream()
                .sorted(Comparator.comparing(SwarmMember::name, String.CASE_INSENSITIVE_ORDER))
                .toList();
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
            throw found.isEmpty()
                    ? Rejections.notFound("node " + text + " not found: run \"overlay-node node ls\" to list the nodes")
                    : Rejections.invalid("node " + text + " is ambiguous because it matches "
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
        Map<String, NodeLocation> locations = NodeLocation.byName(node);
        Set<String> unreachable = Set.copyOf(manager.unreachableManagers());
        // An operator who sees three reachable managers must be able to lose one.
        Predicate<String> isReachable = id -> !unreachable.contains(id) && manager.isVoter(id);
        Optional<String> leader = manager.leader();
        return manager
                .read(state ->
                        entries.stream().map(each -> Identity.of(state, each)).toList())
                .stream()
                .map(each -> describe(
                        each, locations.getOrDefault(each.entry().name(), NodeLocation.UNKNOWN), isReachable, leader))
                .toList();
    }

    private SwarmMember describe(
            Identity identity, NodeLocation location, Predicate<String> isReachable, Optional<String> leader) {
        NodeEntry entry = identity.entry();
        boolean isUp = location.isUp();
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
                isManager && (isLeader || isUp && isReachable.test(entry.id())),
                member.find(entry.id()).filter(_ -> isManager).map(at -> at.getHostString() + ":" + at.getPort()),
                Instant.ofEpochMilli(entry.sinceMillis()),
                identity.hostname(),
                identity.host().os(),
                identity.host().architecture(),
                identity.host().engineLabels(),
                location.address(),
                identity.host().version(),
                identity.resources().milliCpus() * NANOS_PER_MILLI,
                identity.resources().memoryBytes(),
                identity.isTemporary(),
                location.isOutboundOnly(),
                RevisionCheck.describe(identity.revision()));
    }

    SwarmMember setRole(String name, SwarmRole desired, boolean isForced) throws IOException {
        ClusterStore manager = member.requireManager();
        Role role = Role.valueOf(desired.name());
        NodeEntry entry = find(manager, name);
        requireDialable(entry, role);
        if (!isForced) {
            requireQuorum(manager, entry, role, role == Role.MANAGER ? "promote" : "demote");
        }
        Commits.commit(manager, new Command.SetRole(entry.id(), role));
        return readBack(manager, entry);
    }

    private void requireDialable(NodeEntry entry, Role role) {
        if (role == Role.MANAGER
                && entry.role() != Role.MANAGER
                && NodeLocation.byName(node)
                        .getOrDefault(entry.name(), NodeLocation.UNKNOWN)
                        .isOutboundOnly()) {
            throw Rejections.invalid("cannot promote node " + entry.name()
                    + ": it is behind NAT or a firewall, and the other nodes must be able to connect to a manager."
                    + " Promote another node, or make its ports reachable and restart it");
        }
    }

    private void requireQuorum(ClusterStore manager, NodeEntry entry, Role role, String verb) throws IOException {
        Optional<String> violation = QuorumGuard.violation(manager, member.node(), entry, role);
        if (violation.isPresent()) {
            throw Rejections.invalid("cannot " + verb + " node " + entry.name() + ": " + violation.get()
                    + ". Bring those nodes back or demote them first, or use --force");
        }
    }

    SwarmMember setAvailability(String name, Availability availability) throws IOException {
        var desired = io.dunlin.cluster.state.Availability.valueOf(availability.name());
        return modify(name, before -> before.settings(desired, before.labels()));
    }

    SwarmMember updateLabels(String name, UnaryOperator<Map<String, String>> change) throws IOException {
        return modify(
                name,
                before -> before.settings(
                        before.availability(), new TreeMap<>(change.apply(new TreeMap<>(before.labels())))));
    }

    /** Changes some settings of a node, and keeps the others as they are at the time of the commit. */
    private SwarmMember modify(String name, UnaryOperator<NodeEntry> change) throws IOException {
        ClusterStore manager = member.requireManager();
        NodeEntry entry = find(manager, name);
        Commits.update(manager, () -> {
            Identity before = manager.read(state -> Identity.of(state, entry));
            NodeEntry after = change.apply(before.entry());
            return new Command.UpdateNode(
                    entry.id(), before.revision().index(), after.role(), after.availability(), after.labels());
        });
        return readBack(manager, entry);
    }

    /** Replaces all settings of a node. */
    SwarmMember update(
            String name, long expectedIndex, SwarmRole desired, Availability availability, Map<String, String> labels)
            throws IOException {
        ClusterStore manager = member.requireManager();
        String id = find(manager, name).id();
        new RevisionCheck("node " + name, expectedIndex)
                .await(manager, host, state -> state.revisions().of(find(state, id, id)));
        NodeEntry entry = find(manager, id);
        Role role = Role.valueOf(desired.name());
        requireDialable(entry, role);
        requireQuorum(manager, entry, role, role == Role.MANAGER ? "promote" : "demote");
        var stored = io.dunlin.cluster.state.Availability.valueOf(availability.name());
        Commits.commit(manager, new Command.UpdateNode(id, expectedIndex, role, stored, new TreeMap<>(labels)));
        return readBack(manager, entry);
    }

    private SwarmMember readBack(ClusterStore manager, NodeEntry entry) throws IOException {
        return describe(manager, Commits.readBack(manager, "node " + entry.name(), state -> state.node(entry.id())));
    }

    SwarmMember remove(String name, boolean isForced) throws IOException {
        ClusterStore manager = member.requireManager();
        NodeEntry entry = find(manager, name);
        SwarmMember before = describe(manager, entry);
        if (!isForced) {
            requireQuorum(manager, entry, Role.WORKER, "remove");
        }
        if (!isForced && before.isUp()) {
            throw Rejections.invalid("node " + before.name() + " (" + before.id()
                    + ") is up: run \"overlay-node swarm leave\" on that node, or remove it with --force");
        }
        Commits.requireAccepted(manager.change(new Command.RemoveNode(entry.id(), isForced)));
        return before;
    }
}
