package io.dunlin.cluster.scheduler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects a node for each task of one service, one task at a time. Placement preferences are applied first. Ties go to
 * the node with the fewest tasks of this service, and then to the node with the fewest tasks in total.
 */
final class NodeSelector {
    private final String service;
    private final ServiceTasks desired;
    private final Collection<Candidate> candidates;

    /**
     * Each node's topology groups for spreading tasks, such as its zone and then its rack. There is one group per
     * {@linkplain ServiceTasks#spread placement preference}, in order of precedence.
     */
    private final Map<Candidate, List<String>> groups = new HashMap<>();

    NodeSelector(String service, ServiceTasks desired, Collection<Candidate> candidates) {
        this.service = service;
        this.desired = desired;
        this.candidates = candidates;
        for (Candidate candidate : desired.spread().isEmpty() ? List.<Candidate>of() : candidates) {
            var path = new ArrayList<String>();
            var text = new StringBuilder();
            for (String key : desired.spread()) {
                path.add(text.append(Constraint.valueOf(candidate.node(), key))
                        .append('\n')
                        .toString());
            }
            groups.put(candidate, path);
        }
    }

    /**
     * Selects the best node for the next task and adds the task to that node's counts. Returns empty if no node is
     * eligible.
     */
    Optional<Candidate> select() {
        Map<String, Integer> inGroup = new HashMap<>();
        groups.forEach((candidate, path) ->
                path.forEach(group -> inGroup.merge(group, candidate.tasksOf(service), Integer::sum)));
        @Nullable Candidate best = null;
        for (Candidate each : candidates) {
            if (each.rejectionReason(service, desired).isEmpty() && (best == null || isBetter(each, best, inGroup))) {
                best = each;
            }
        }
        if (best != null) {
            best.add(service, desired);
        }
        return Optional.ofNullable(best);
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
        return difference < 0 || difference == 0 && one.tasks() < other.tasks();
    }

    private List<String> pathOf(Candidate candidate) {
        return Objects.requireNonNull(groups.get(candidate));
    }

    /** Returns a summary of why nodes are ineligible, with the number of nodes for each reason. */
    String rejectionSummary() {
        Map<String, Long> reasons = candidates.stream()
                .collect(Collectors.groupingBy(
                        candidate -> candidate.rejectionReason(service, desired), TreeMap::new, Collectors.counting()));
        return reasons.isEmpty()
                ? "no node has reported that it can run tasks yet"
                : reasons.entrySet().stream()
                        .map(reason ->
                                reason.getValue() + (reason.getValue() == 1 ? " is " : " are ") + reason.getKey())
                        .collect(Collectors.joining(", ", "", remedy()));
    }

    /** Returns advice on adding a runner, if no node that meets the constraints has one and such a node is available. */
    private String remedy() {
        List<Candidate> matching = candidates.stream()
                .filter(candidate -> candidate.meetsConstraints(desired))
                .toList();
        boolean hasNoRunner = matching.stream().allMatch(candidate -> candidate.lacksRunnerFor(desired.kind()))
                && matching.stream().anyMatch(Candidate::isAvailable);
        return hasNoRunner ? "; " + TaskKinds.remedy(desired.kind()) : "";
    }
}
