package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that a majority of the managers would still be reachable after a role change.
 *
 * <p>The check asks the managers which nodes they are in contact with. Gossip is not accurate enough for this purpose:
 * it reports a crashed node as up for several seconds, and briefly reports a newly joined node as down.
 */
final class QuorumGuard {
    /**
     * The maximum number of liveness probes, each of which takes 250 ms. Several are needed because a busy node may
     * miss one.
     */
    private static final int PROBES = 8;

    private QuorumGuard() {}

    /**
     * Returns why the swarm would lose its quorum if the node were given this role. Removing a manager counts as
     * demoting it.
     *
     * @param self the ID of the node that runs {@code manager}
     * @return the reason, or empty if the change is safe
     */
    static Optional<String> violation(ClusterStore manager, String self, NodeEntry node, Role role) throws IOException {
        List<NodeEntry> after = new ArrayList<>(manager.read(state -> state.nodes().stream()
                .filter(each -> each.role() == Role.MANAGER && !each.id().equals(node.id()))
                .toList()));
        if (role == Role.MANAGER) {
            after.add(node);
        }
        if (node.role() == role || after.isEmpty()) {
            return Optional.empty(); // The state machine itself rejects demoting or removing the last manager.
        }
        Set<String> missing = after.stream().map(NodeEntry::id).collect(Collectors.toCollection(HashSet::new));
        missing.add(node.id());
        missing.remove(self);
        int needed = after.size() / 2 + 1;
        List<String> unreachable = List.of();
        for (int probe = 0; probe < PROBES; probe++) {
            Set<String> responsive = new HashSet<>(manager.probe(Set.copyOf(missing)));
            // Exclude manager nodes that are up but are not participating in Raft.
            responsive.removeAll(manager.unreachableManagers());
            missing.removeAll(responsive);
            unreachable = after.stream()
                    .filter(each -> missing.contains(each.id()))
                    .map(NodeEntry::name)
                    .sorted()
                    .toList();
            if (after.size() - unreachable.size() >= needed) {
                return Optional.empty();
            }
        }
        // Allow adding a reachable manager or removing an unreachable manager, because both help to restore the quorum.
        boolean isImprovement = missing.contains(node.id()) == (role == Role.WORKER);
        return isImprovement
                ? Optional.empty()
                : Optional.of("the swarm would lose its quorum: " + needed + " of " + after.size()
                        + " managers would be needed, and " + String.join(", ", unreachable) + " cannot be reached");
    }
}
