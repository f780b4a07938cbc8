package io.dunlin.swarm.scheduler.placement;

import io.dunlin.swarm.scheduler.TaskKinds;
import io.dunlin.swarm.service.DesiredTasks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects a node for each task of one service, one task at a time. Placement preferences are applied first. Ties go to
 * the node with the fewest tasks of this service, and then to the node with the fewest tasks in total.
 */
public final class NodeSelector {
    private final String service;
    private final DesiredTasks desired;
    private final Requirements requirements;
    private final Collection<Candidate> candidates;

    /**
     * Each node's topology groups for spreading tasks, such as its zone and then its rack. There is one group per
     * {@linkplain DesiredTasks#spread placement preference}, in order of precedence.
     */
    private final Map<Candidate, List<String>> groups = new HashMap<>();

    public NodeSelector(Requirements requirements, Collection<Candidate> candidates) {
        this.service = requirements.service();
        this.desired = requirements.desired();
        this.requirements = requirements;
        this.candidates = candidates;
        for (Candidate candidate : desired.spread().isEmpty() ? List.<Candidate>of() : candidates) {
            var path = new ArrayList<String>();
            var text = new StringBuilder();
            for (String key : desired.spread()) {
                path.add(text.append(candidate.attribute(key)).append('\n').toString());
            }
            groups.put(candidate, path);
        }
    }

    /**
     * Returns the best node for the next task; empty if no node is eligible.
     *
     * @param filter further restricts the eligible nodes
     * @param avoided the IDs of the nodes on which the task has failed, most recent first. They are the last resort
     */
    public Optional<Candidate> select(Predicate<Candidate> filter, List<String> avoided) {
        Map<String, Integer> inGroup = new HashMap<>();
        groups.forEach((candidate, path) ->
                path.forEach(group -> inGroup.merge(group, candidate.tasksOf(service), Integer::sum)));
        @Nullable Candidate best = null;
        for (Candidate each : candidates) {
            if (!filter.test(each) || !each.rejectionReason(requirements).isEmpty()) {
                continue;
            }
            int difference = best == null ? -1 : penalty(each, avoided) - penalty(best, avoided);
            if (best == null || difference < 0 || difference == 0 && isBetter(each, best, inGroup)) {
                best = each;
            }
        }
        return Optional.ofNullable(best);
    }

    private static int penalty(Candidate node, List<String> avoided) {
        int index = avoided.indexOf(node.id());
        return index < 0 ? 0 : avoided.size() - index;
    }

    private boolean isBetter(Candidate one, Candidate other, Map<String, Integer> inGroup) {
        for (int i = 0; i < desired.spread().size(); i++) {
            int difference = inGroup.getOrDefault(pathOf(one).get(i), 0)
                    - inGroup.getOrDefault(pathOf(other).get(i), 0);
            if (difference != 0) {
                return difference < 0;
            }
        }
        int difference = one.tasksOf(service) - other.tasksOf(service);
        difference = difference != 0 ? difference : one.tasks() - other.tasks();
        return difference < 0 || difference == 0 && other.isAwaited() && !one.isAwaited();
    }

    private List<String> pathOf(Candidate candidate) {
        return Objects.requireNonNull(groups.get(candidate));
    }

    /** Returns a summary of why nodes are ineligible, with the number of nodes for each reason. */
    public String rejectionSummary() {
        Map<String, Long> reasons = candidates.stream()
                .collect(Collectors.groupingBy(this::rejectionReason, TreeMap::new, Collectors.counting()));
        return reasons.isEmpty()
                ? "no node has reported that it can run tasks yet"
                : reasons.entrySet().stream()
                        .map(reason ->
                                reason.getValue() + (reason.getValue() == 1 ? " is " : " are ") + reason.getKey())
                        .collect(Collectors.joining(", ", "", remedy()));
    }

    private String rejectionReason(Candidate candidate) {
        String reason = candidate.rejectionReason(requirements);
        return reason.isEmpty() && candidate.isAwaited() ? "not up yet" : reason;
    }

    /** Returns advice on adding a runner, if no node that meets the constraints has one and such a node is available. */
    private String remedy() {
        List<Candidate> matching = candidates.stream()
                .filter(candidate -> candidate.meetsConstraints(desired))
                .toList();
        boolean hasNoRunner = matching.stream().allMatch(candidate -> candidate.lacksRunnerFor(requirements.kind()))
                && matching.stream().anyMatch(Candidate::isAvailable);
        return hasNoRunner ? "; " + TaskKinds.remedy(requirements.kind()) : "";
    }
}
