package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.node.Problem;
import io.dunlin.node.managers.SwarmSummary;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import io.dunlin.swarm.SwarmService;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Summarizes the swarm on a manager, with the same counts as {@code node ls} and {@code service ls}.
 *
 * @param reports supplies the problems of the other nodes, by their names in gossip
 * @param failures counts the task failures of a service, given its ID
 */
record SwarmSummaries(
        ClusterMember member,
        Swarm swarm,
        Supplier<Map<String, List<Problem>>> reports,
        ToLongFunction<String> failures)
        implements Supplier<Optional<SwarmSummary>> {
    @Override
    public Optional<SwarmSummary> get() {
        return member.manager().map(this::summarize);
    }

    private SwarmSummary summarize(ClusterStore manager) {
        Optional<String> leader = manager.isStopped() ? Optional.empty() : manager.leader();
        boolean isLeader = leader.equals(Optional.of(member.node()));
        try {
            Map<String, String> names = manager.read(
                    state -> state.nodes().stream().collect(Collectors.toMap(NodeEntry::id, NodeEntry::name)));
            Map<String, List<Problem>> reported = reports.get();
            return new SwarmSummary(
                    leader.isPresent(),
                    isLeader,
                    swarm.members().stream()
                            .map(node ->
                                    describe(node, reported.getOrDefault(names.getOrDefault(node.id(), ""), List.of())))
                            .toList(),
                    swarm.services().stream()
                            .filter(service -> service.tasks().isPresent())
                            .map(this::describe)
                            .toList());
        } catch (IOException _) {
            // The health report, which the same scrape counts, has the cause.
            return new SwarmSummary(leader.isPresent(), isLeader, List.of(), List.of());
        }
    }

    private static SwarmSummary.Node describe(SwarmMember node, List<Problem> problems) {
        return new SwarmSummary.Node(
                node.name(),
                node.isUp(),
                node.availability().name().toLowerCase(Locale.ROOT),
                node.role() == SwarmRole.MANAGER,
                node.isReachable(),
                problems);
    }

    private SwarmSummary.Service describe(SwarmService service) {
        return new SwarmSummary.Service(
                service.network(),
                service.spec().name(),
                service.replicas().isJob(),
                service.desired(),
                service.running(),
                failures.applyAsLong(service.id()),
                service.update().map(update -> update.state().text()).orElse(""));
    }
}
