package io.dunlin.cluster.state;

import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.Detach;
import io.dunlin.cluster.state.Command.ReportCapacity;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.SetLevel;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Authorizes a worker's request and enforces size limits on it before it is appended to the Raft log. These rules are
 * stricter than those of {@link ClusterState#apply}, which cannot be tightened because an old log must replay to the
 * same state.
 */
public final class WorkerRequests {
    /**
     * The oldest format that a running node may support. It is above {@link ClusterState#MIN_LEVEL}, at which a stored swarm still
     * works while one of its nodes has never been upgraded.
     */
    public static final int MIN_NODE_LEVEL = ClusterState.ENCRYPTED_LEVEL;

    /**
     * The maximum length of a name in a request. It is well above the length of an endpoint name (63 characters) or an
     * ID (25 characters).
     */
    private static final int MAX_NAME = 255;

    private static final int MAX_ADDRESSES = 16;
    private static final int MAX_TASK_KINDS = 32;

    /**
     * The maximum number of endpoints that one node may have in a network. An explicit limit is needed because an IPv6
     * subnet is practically inexhaustible.
     */
    private static final int MAX_ENDPOINTS_PER_NETWORK = 16_384;

    private WorkerRequests() {}

    /**
     * Returns whether a request changes only the sender's own endpoints, tasks or membership. Workers may send only
     * such requests.
     */
    public static boolean isOwn(Request request) {
        return Permissions.isOwn(request.sender(), request.command());
    }

    /** Runs the stateless checks, which any manager can perform, and returns a rejection if one fails. */
    public static Optional<Outcome> checkForm(Request request) {
        if (!isOwn(request)) {
            return Optional.of(Permissions.notAManager());
        }
        return switch (request.command()) {
            case Attach(var network, String _, var endpoint, var wanted) ->
                checkCount("addresses", wanted, MAX_ADDRESSES).or(() -> checkNames(Stream.of(network, endpoint)));
            case Detach(var network, String _, var endpoint) -> checkNames(Stream.of(network, endpoint));
            case ReportCapacity(String _, var capacity) ->
                checkCount("kinds of tasks", capacity.kinds(), MAX_TASK_KINDS)
                        .or(() -> checkNames(capacity.kinds().stream()));
            case SetLevel(String _, int level) ->
                refusalOfLevel(level).map(reason -> Outcome.rejected(Reason.TOO_NEW, reason));
            default -> Optional.empty();
        };
    }

    /** Returns why a node may not report this level, at its join or later, or empty if it may. */
    public static Optional<String> refusalOfLevel(int level) {
        return level >= MIN_NODE_LEVEL
                ? Optional.empty()
                : Optional.of("this node supports swarm format " + level + ", but the managers require at least "
                        + MIN_NODE_LEVEL + ": run version 0.8.0 or later on it");
    }

    private static Optional<Outcome> checkCount(String what, List<?> items, int max) {
        return items.size() <= max
                ? Optional.empty()
                : Optional.of(Outcome.rejected(
                        Reason.INVALID, "the request has " + items.size() + " " + what + ": the limit is " + max));
    }

    private static Optional<Outcome> checkNames(Stream<String> names) {
        return names.filter(name -> name.length() > MAX_NAME || name.chars().anyMatch(Character::isISOControl))
                .findFirst()
                .map(name -> Outcome.rejected(
                        Reason.INVALID,
                        "invalid name of " + name.length() + " characters: expected at most " + MAX_NAME
                                + ", and no control characters"));
    }

    /**
     * Runs the checks that depend on the cluster state, and returns a rejection if one fails. Only the leader's replica
     * is guaranteed to contain the task most recently assigned to the worker.
     */
    public static Optional<Outcome> checkAgainst(ClusterState state, Request request) {
        if (!(request.command() instanceof Attach attach)) {
            return Optional.empty();
        }
        Optional<NetworkEntry> found =
                state.network(attach.network()).filter(each -> each.id().equals(attach.network()));
        if (found.isEmpty()) {
            return Optional.of(Networks.notFound(attach.network()));
        }
        NetworkEntry network = found.get();
        if (!network.isAttachable() && !isOwnIngress(state, attach) && !state.isTaskEndpoint(attach)) {
            return Optional.of(Outcome.rejected(
                    Reason.NOT_ALLOWED,
                    "network " + network.name() + " is not attachable: only the swarm's tasks can use it"
                            + " (create an attachable one with \"network create --attachable\")"));
        }
        boolean isNew =
                state.addresses(network.id(), attach.node(), attach.endpoint()).isEmpty();
        if (isNew && state.endpoints(network.id(), attach.node()).size() >= MAX_ENDPOINTS_PER_NETWORK) {
            return Optional.of(Outcome.rejected(
                    Reason.EXHAUSTED,
                    "this node already has " + MAX_ENDPOINTS_PER_NETWORK + " endpoints in network " + network.name()));
        }
        return Optional.empty();
    }

    /**
     * Returns whether an endpoint is the node's own ingress endpoint, in a network with published ports. For host-mode
     * ports, only nodes that have a task in the network need an ingress endpoint.
     */
    private static boolean isOwnIngress(ClusterState state, Attach attach) {
        if (state.onlyAttaches(attach.node())
                || state.node(attach.node())
                        .filter(node -> node.ingressEndpoint().equals(attach.endpoint()))
                        .isEmpty()) {
            return false;
        }
        boolean hasTaskThere = state.tasksOn(attach.node()).stream()
                .flatMap(task -> state.service(task.service()).stream())
                .anyMatch(service -> service.network().equals(attach.network()));
        return state.services().stream()
                .filter(service -> service.network().equals(attach.network()))
                .flatMap(service -> service.ports().stream())
                .anyMatch(port -> !port.isHostMode() || hasTaskThere);
    }

    /**
     * Strips the parts of a report that the state machine would ignore: other nodes' tasks, duplicates, overlong status
     * messages, and invalid parts of the node's description. Rejecting the report instead would make the worker retry it forever.
     */
    public static Request trimmed(ClusterState state, Request request) {
        Command command = switch (request.command()) {
            case ReportTasks(var node, var reports) -> new ReportTasks(node, trimmed(state, node, reports));
            case ReportCapacity(var node, var capacity) ->
                new ReportCapacity(
                        node, capacity.description(capacity.description().sanitized()));
            default -> request.command();
        };
        return new Request(request.sender(), request.number(), request.answeredBelow(), request.nowMillis(), command);
    }

    private static List<TaskReport> trimmed(ClusterState state, String node, List<TaskReport> reports) {
        Set<String> own = state.tasksOn(node).stream().map(TaskEntry::id).collect(Collectors.toSet());
        var latest = new LinkedHashMap<String, TaskReport>();
        for (TaskReport report : reports) {
            if (own.contains(report.task())) {
                latest.put(
                        report.task(),
                        new TaskReport(
                                report.task(), report.phase(), Tasks.truncated(report.text()), report.details()));
            }
        }
        return List.copyOf(latest.values());
    }
}
