package io.dunlin.engine.tasks;

import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.spec.SpecWriter;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskOption;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Applies the filters of {@code GET /tasks} that test one task at a time. */
final class TaskFilter implements Predicate<SwarmTask> {
    private static final String DESIRED_STATE = "desired-state";

    /** All of Docker's task states, each of which it accepts in a filter. */
    private static final List<String> STATES = List.of(
            "new",
            "pending",
            "assigned",
            "accepted",
            "preparing",
            "ready",
            "starting",
            "running",
            "complete",
            "shutdown",
            "failed",
            "rejected",
            "remove",
            "orphaned");

    private final Filters filters;
    private final Inventory inventory;

    /**
     * Validates the filters.
     *
     * @throws ApiException if they name an unknown state or node
     */
    TaskFilter(Filters given, Inventory inventory) {
        this.inventory = inventory;
        this.filters = given.with(DESIRED_STATE, states(given.values(DESIRED_STATE)))
                .with(
                        "node",
                        given.values("node").stream()
                                .map(node -> nodeId(inventory.nodes().values(), node))
                                .toList());
    }

    private static List<String> states(List<String> values) {
        List<String> states = values.stream()
                .filter(value -> !value.isEmpty())
                .map(value -> value.toLowerCase(Locale.ROOT))
                .toList();
        for (String state : states) {
            if (!STATES.contains(state)) {
                throw ApiException.badRequest("invalid desired-state filter '" + state
                        + "': expected a task state, such as running or shutdown");
            }
        }
        return states;
    }

    private static String nodeId(Collection<SwarmMember> nodes, String text) {
        List<SwarmMember> found = Stream.<Predicate<SwarmMember>>of(
                        node -> node.id().equals(text) || node.name().equalsIgnoreCase(text),
                        node -> node.hostname().equalsIgnoreCase(text),
                        node -> node.id().startsWith(text))
                .map(test -> nodes.stream().filter(test).toList())
                .filter(matches -> !matches.isEmpty())
                .findFirst()
                .orElseThrow(() -> ApiException.notFound("node " + text + " not found"));
        if (found.size() > 1) {
            throw ApiException.badRequest(
                    "node " + text + " is ambiguous (" + found.size() + " matches found): use its ID");
        }
        return found.getFirst().id();
    }

    @Override
    public boolean test(SwarmTask task) {
        return filters.matchesPrefix("id", task.id())
                && filters.matchesPrefix("name", TaskLookup.fullName(task))
                && filters.matches("node", task.nodeId())
                && filters.matches("runtime", "container")
                && filters.matches(DESIRED_STATE, inventory.status(task).desired())
                && (!filters.has("label") || filters.matchesSwarmLabels("label", labels(task)));
    }

    /** Returns the service's labels. If it has been removed, the container's labels still name the task's stack. */
    private Map<String, String> labels(SwarmTask task) {
        return inventory
                .service(task)
                .map(service -> SpecWriter.labels(service.definition()))
                .orElseGet(() -> {
                    var labels = new HashMap<String, String>();
                    task.spec()
                            .all(TaskOption.CONTAINER_LABEL)
                            .forEach(label -> labels.put(label.getKey(), label.getValue()));
                    return labels;
                });
    }
}
