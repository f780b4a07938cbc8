package io.dunlin.swarm.health;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.WorkerRequests;
import io.dunlin.node.Problem;
import io.dunlin.node.managers.SharedProblems;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports the health problems of a swarm from the perspective of one node. A worker checks only its own connectivity to
 * the other nodes; a manager also checks the quorum, all nodes and all services, and lists what each node has reported.
 *
 * @param reports supplies the problems of the other nodes, by their names in gossip
 */
public record SwarmProblems(
        ClusterMember member, Host host, Supplier<NodeLiveness> liveness, Supplier<Map<String, List<Problem>>> reports)
        implements SharedProblems {
    private static final String SELF = "this node";

    @Override
    public List<Problem> get() {
        return find(false);
    }

    @Override
    public List<Problem> own() {
        return find(true);
    }

    private List<Problem> find(boolean isOwn) {
        if (member.isRemoved() || member.isClone()) {
            return List.of(new Problem(Problem.FATAL, SELF, member.problem())); // All else follows from this.
        }
        var problems = new ArrayList<Problem>();
        String problem = member.problem();
        if (!problem.isEmpty()) {
            problems.add(new Problem(Problem.MANAGER, SELF, problem));
        }
        String storage = member.storageProblem();
        if (!storage.isEmpty()) {
            problems.add(new Problem(Problem.ERROR, "state directory", "no new tasks run there: " + storage));
        }
        NodeLiveness peers = liveness.get();
        Optional<? extends ClusterStore> manager = member.manager();
        if (manager.isPresent() && !isOwn) {
            problems.addAll(managerProblems(manager.get(), peers));
        } else if (manager.isEmpty()) {
            member.assignments().ifPresent(news -> problems.addAll(workerProblems(news.view(), peers.alive())));
        }
        return List.copyOf(problems);
    }

    private List<Problem> workerProblems(NodeView view, Set<String> peers) {
        var problems = new ArrayList<Problem>();
        if (view.raftId() > 0) {
            problems.add(
                    new Problem(Problem.MANAGER, SELF, "it has the manager role, but its Raft manager is not running"));
        }
        if (peers.isEmpty() && view.managers().stream().anyMatch(id -> !id.equals(member.node()))) {
            problems.add(
                    new Problem(
                            Problem.NODE,
                            SELF,
                            "no other node responds to gossip, so the managers consider this node down: check that a member is up, and that its gossip port is open for UDP and TCP"));
        }
        return problems;
    }

    private List<Problem> managerProblems(ClusterStore manager, NodeLiveness peers) {
        // A stopped manager's copy of the cluster state is stale, so skip the remaining checks. The cause has already
        // been reported.
        if (manager.isStopped()) {
            return List.of(new Problem(Problem.MANAGER, SELF, "its manager is stopped"));
        }
        Collection<String> unreachable = manager.unreachableManagers();
        boolean hasLeader = manager.leader().isPresent();
        Map<String, List<Problem>> reported = reports.get();
        try {
            return manager.read(state -> {
                var problems = new ArrayList<>(quorumProblems(state, unreachable, hasLeader));
                long now = host.clock().millis();
                problems.addAll(nodeProblems(state, peers, now));
                problems.addAll(reportedProblems(state, reported));
                problems.addAll(outdatedManagers(state));
                problems.addAll(outdatedNodes(state));
                Set<String> down =
                        peers.down(state, now).stream().map(NodeEntry::id).collect(Collectors.toSet());
                problems.addAll(ServiceProblems.of(state, down, now));
                return List.copyOf(problems);
            });
        } catch (IOException e) {
            return List.of(new Problem(Problem.MANAGER, SELF, "its manager is not responding: " + e.getMessage()));
        }
    }

    /**
     * Returns the problems that affect the Raft quorum.
     *
     * @param unreachable the IDs of the managers that this manager cannot reach
     */
    private static List<Problem> quorumProblems(ClusterState state, Collection<String> unreachable, boolean hasLeader) {
        List<NodeEntry> managers = state.nodes().stream()
                .filter(each -> each.role() == Role.MANAGER)
                .toList();
        List<NodeEntry> missing = managers.stream()
                .filter(each -> unreachable.contains(each.id()))
                .toList();
        int needed = managers.size() / 2 + 1;
        int reachable = managers.size() - missing.size();
        var problems = new ArrayList<Problem>();
        // A leader steps down when it loses its quorum, so the presence of a leader proves a quorum.
        if (!hasLeader && reachable < needed) {
            problems.add(new Problem(
                    Problem.QUORUM,
                    "swarm",
                    "no quorum: " + needed + " of " + managers.size() + " managers are needed, and " + reachable
                            + " can be reached. Changes are rejected; running workloads are not affected"));
        } else if (!hasLeader) {
            problems.add(new Problem(Problem.QUORUM, "swarm", "no quorum: the managers have not elected a leader"));
        }
        missing.forEach(each -> problems.add(new Problem(
                Problem.MANAGER,
                "manager " + state.nodeNames().displayName(each),
                "unreachable: check \"overlay-node status\" on that host")));
        return problems;
    }

    private static List<Problem> nodeProblems(ClusterState state, NodeLiveness peers, long nowMillis) {
        var problems = new ArrayList<Problem>();
        String ifRunning = state.removals() == 0
                ? ""
                : " if it is gone for good. If it is running, let it reach a manager: the gossip key has been rotated,"
                        + " and a node that has missed the new key is locked out until it does";
        peers.connecting(state, nowMillis).stream()
                .filter(each -> !state.temporaryNodes().contains(each.id()))
                .map(state.nodeNames()::displayName)
                .forEach(
                        name -> problems.add(new Problem(Problem.WAITING, "node " + name, "it has not connected yet")));
        peers.down(state, nowMillis).stream()
                .filter(each -> !state.temporaryNodes().contains(each.id())) // It is starting, or is removed soon.
                .map(state.nodeNames()::displayName)
                .forEach(name -> problems.add(new Problem(
                        Problem.NODE,
                        "node " + name,
                        "down: start it, or remove it with \"overlay-node node rm " + name + "\"" + ifRunning)));
        // Gossip lists a removed node until it has left or failed, which needs no operator.
        Set<String> known = new HashSet<>(state.removed());
        state.nodes().forEach(each -> known.add(each.name()));
        peers.alive().stream()
                .filter(name -> !known.contains(name))
                .sorted()
                .forEach(
                        name -> problems.add(
                                new Problem(
                                        Problem.NODE,
                                        "node " + name,
                                        "it is a gossip member, but is unknown to the managers: check \"overlay-node status\" on that host")));
        return problems;
    }

    private static List<Problem> reportedProblems(ClusterState state, Map<String, List<Problem>> reported) {
        var problems = new ArrayList<Problem>();
        for (NodeEntry node : state.nodes()) {
            for (Problem problem : reported.getOrDefault(node.name(), List.of())) {
                problems.add(new Problem(
                        problem.kind().equals(Problem.FATAL)
                                ? Problem.NODE
                                : problem.kind(), // This node is still alive.
                        "node " + state.nodeNames().displayName(node)
                                + (problem.subject().equals(SELF) ? "" : ": " + problem.subject()),
                        problem.detail()));
            }
        }
        return problems;
    }

    private static List<Problem> outdatedManagers(ClusterState state) {
        return state.outdatedManagers().stream()
                .map(state.nodeNames()::displayName)
                .map(name -> new Problem(
                        Problem.MANAGER,
                        "manager " + name,
                        "its version keeps the swarm from scheduling tasks and accepting changes: upgrade it, or run"
                                + " \"overlay-node node demote " + name + "\" (upgrade step \"Demote lost managers\")"))
                .toList();
    }

    /** Names the nodes that were last seen with a version that the managers no longer admit. */
    private static List<Problem> outdatedNodes(ClusterState state) {
        return state.nodes().stream()
                .filter(each -> each.level() < WorkerRequests.MIN_NODE_LEVEL)
                .map(state.nodeNames()::displayName)
                .map(name -> new Problem(
                        Problem.NODE,
                        "node " + name,
                        "it last ran a version that is too old for this swarm, which also prevents plaintext networks:"
                                + " upgrade it, or remove it with \"overlay-node node rm " + name + "\""))
                .toList();
    }
}
