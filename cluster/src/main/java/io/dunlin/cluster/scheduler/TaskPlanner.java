package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskMeans;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Compares the tasks that there are with those that services want. A task that can stay where it is stays there: nothing moves only because another node has less to do. One that has to make
 * way ends when its successor runs.
 */
public final class TaskPlanner {
    /** Each task has what it runs with it, and an entry of the managers' log has its limits. */
    private static final int MOST_AT_ONCE = 500;

    /** The same limit in characters of task specifications. A single task may exceed it. */
    private static final int MAX_TEXT_AT_ONCE = 1 << 20;

    private TaskPlanner() {}

    /**
     * The next step towards what is wanted.
     *
     * @param command begins and ends tasks. It may have nothing to do
     * @param failing services that are to go back to what they ran before, with what fails, by their ids
     * @param waiting why a service does not get all its tasks, by its id, for people
     * @param errors why a service could not be planned at all, by its id. Its tasks stay as they are, and it is also in {@code waiting}
     * @param again how long it takes until there is more to do if nothing else happens
     */
    public record Step(
            PlanTasks command,
            Map<String, String> failing,
            Map<String, String> waiting,
            Map<String, String> errors,
            Duration again) {
        /** There is nothing more to do. */
        public static final Duration NEVER = Duration.ofDays(1_000_000);

        public boolean isNothing() {
            return command.begun().isEmpty() && command.ended().isEmpty() && failing.isEmpty();
        }
    }

    /**
     * Plans a step.
     *
     * @param ids makes one for each new task
     * @param nowMillis the time, in milliseconds since 1970
     */
    public static Step plan(ClusterState state, Observed observed, Supplier<String> ids, long nowMillis) {
        Map<String, Candidate> candidates = candidates(state, observed);
        Map<String, List<TaskEntry>> byService =
                state.tasks().stream().collect(Collectors.groupingBy(TaskEntry::service));
        var waiting = new HashMap<String, String>();
        var errors = new HashMap<String, String>();
        var failing = new HashMap<String, String>();
        var plans = new LinkedHashMap<String, ServicePlan>();
        for (ServiceEntry service : state.services()) {
            if (!service.hasTasks()) {
                continue;
            }
            ServiceTasks wanted;
            try {
                wanted = ServiceTasks.of(service);
            } catch (RuntimeException e) {
                errors.put(service.id(), ServiceTasks.unreadable(String.valueOf(e.getMessage())));
                continue;
            }
            try {
                var plan = new ServicePlan(
                        service.id(), wanted, candidates, byService.getOrDefault(service.id(), List.of()), observed);
                if (plan.isFailing()
                        && ServiceTasks.isToBeTakenBack(service.settings(), plan.isChanging(), nowMillis)) {
                    failing.put(service.id(), wanted.run());
                }
                plan.tidy();
                plans.put(service.id(), plan);
            } catch (RuntimeException e) {
                errors.put(service.id(), internalError(e));
            }
        }
        var begun = new ArrayList<TaskEntry>();
        var ended = new ArrayList<String>();
        Duration again = Step.NEVER;
        // a service whose tasks are being replaced gets its room back before another one that waits for some
        List<Map.Entry<String, ServicePlan>> order = plans.entrySet().stream()
                .sorted(Comparator.comparing(each -> !each.getValue().isChanging()))
                .toList();
        for (Map.Entry<String, ServicePlan> each : order) {
            ServicePlan plan = each.getValue();
            try {
                if (!failing.containsKey(each.getKey())) {
                    plan.complete(ids);
                }
            } catch (RuntimeException e) {
                errors.put(each.getKey(), internalError(e));
                continue;
            }
            begun.addAll(plan.begun);
            ended.addAll(plan.ended);
            again = plan.again.compareTo(again) < 0 ? plan.again : again;
            if (!plan.waits.isEmpty()) {
                waiting.put(each.getKey(), plan.waits);
            }
        }
        waiting.putAll(errors);
        return new Step(new PlanTasks(state.taskPlans(), firstBatch(begun), ended), failing, waiting, errors, again);
    }

    private static String internalError(RuntimeException failure) {
        return "the scheduler failed on it: " + failure;
    }

    /** Returns as many tasks as fit into one log entry. The next step begins the others. */
    private static List<TaskEntry> firstBatch(List<TaskEntry> begun) {
        long text = 0;
        int count = 0;
        while (count < Math.min(begun.size(), MOST_AT_ONCE)) {
            text += begun.get(count).run().length();
            if (count > 0 && text > MAX_TEXT_AT_ONCE) {
                break;
            }
            count++;
        }
        return begun.subList(0, count);
    }

    private static Map<String, Candidate> candidates(ClusterState state, Observed observed) {
        var candidates = new LinkedHashMap<String, Candidate>();
        for (NodeEntry node : state.nodes()) { // by id: all plans look at them in the same order
            TaskMeans means = state.taskMeans().get(node.id());
            if (means != null) {
                candidates.put(
                        node.id(),
                        new Candidate(new TaskPlace(
                                node,
                                observed.lost().contains(node.id()),
                                observed.deaf().contains(node.id()),
                                means)));
            }
        }
        return candidates;
    }
}
