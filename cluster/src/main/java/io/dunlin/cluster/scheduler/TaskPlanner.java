package io.dunlin.cluster.scheduler;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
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
 * The scheduler, which compares the existing tasks with the services' desired state and computes which tasks to start
 * and stop next. It never rebalances: a task stays on its node for as long as the node is eligible. A task that must be
 * rescheduled is stopped once its replacement is running.
 */
public final class TaskPlanner {
    /**
     * The maximum number of tasks started in one step. Each task carries its specification, and the size of a Raft log
     * entry is limited.
     */
    private static final int MAX_TASKS_PER_STEP = 500;

    /** The maximum total length of the task specifications in one step, in characters. A single task may exceed it. */
    private static final int MAX_SPEC_LENGTH_PER_STEP = 1 << 20;

    private TaskPlanner() {}

    /**
     * The next step towards the desired state.
     *
     * @param command the tasks to start and to stop, possibly none
     * @param failing the failing specification of each service that must be rolled back, keyed by service ID
     * @param waiting the human-readable reason why tasks are pending, keyed by service ID
     * @param errors the reason why a service could not be planned at all, keyed by service ID. Its tasks are left unchanged,
     *     and it also appears in {@code waiting}
     * @param nextStepIn the time until the next step is due if nothing else changes
     */
    public record Step(
            PlanTasks command,
            Map<String, String> failing,
            Map<String, String> waiting,
            Map<String, String> errors,
            Duration nextStepIn) {
        /** The value of {@code nextStepIn} when no further scheduling step is due. */
        public static final Duration NEVER = Duration.ofDays(1_000_000);

        public boolean isEmpty() {
            return command.started().isEmpty() && command.stopped().isEmpty() && failing.isEmpty();
        }
    }

    /**
     * Computes the next scheduling step: the tasks to start and to stop.
     *
     * @param ids generates the ID of each new task
     * @param nowMillis the current time, in milliseconds since the epoch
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
            ServiceTasks desired;
            try {
                desired = ServiceTasks.of(service);
            } catch (RuntimeException e) {
                errors.put(service.id(), ServiceTasks.unreadable(String.valueOf(e.getMessage())));
                continue;
            }
            try {
                var plan = new ServicePlan(
                        service.id(), desired, candidates, byService.getOrDefault(service.id(), List.of()), observed);
                if (plan.isFailing() && ServiceTasks.shouldRollBack(service.settings(), plan.isUpdating(), nowMillis)) {
                    failing.put(service.id(), desired.run());
                }
                plan.stopObsolete();
                plans.put(service.id(), plan);
            } catch (RuntimeException e) {
                errors.put(service.id(), internalError(e));
            }
        }
        var started = new ArrayList<TaskEntry>();
        var stopped = new ArrayList<String>();
        Duration nextStepIn = Step.NEVER;
        // Plan services that are in a rolling update first. They can then reuse the capacity that they freed before a
        // pending service takes it.
        List<Map.Entry<String, ServicePlan>> order = plans.entrySet().stream()
                .sorted(Comparator.comparing(each -> !each.getValue().isUpdating()))
                .toList();
        for (Map.Entry<String, ServicePlan> each : order) {
            ServicePlan plan = each.getValue();
            try {
                if (!failing.containsKey(each.getKey())) {
                    plan.startMissing(ids);
                }
            } catch (RuntimeException e) {
                errors.put(each.getKey(), internalError(e));
                continue;
            }
            started.addAll(plan.started);
            stopped.addAll(plan.stopped);
            nextStepIn = plan.nextStepIn.compareTo(nextStepIn) < 0 ? plan.nextStepIn : nextStepIn;
            if (!plan.pendingReason.isEmpty()) {
                waiting.put(each.getKey(), plan.pendingReason);
            }
        }
        waiting.putAll(errors);
        return new Step(
                new PlanTasks(state.taskPlans(), firstBatch(started), stopped), failing, waiting, errors, nextStepIn);
    }

    private static String internalError(RuntimeException failure) {
        return "internal error in the scheduler: " + failure;
    }

    /**
     * Returns as many new tasks as fit into one Raft log entry. The remaining tasks are started by the next scheduling
     * step.
     */
    private static List<TaskEntry> firstBatch(List<TaskEntry> started) {
        long text = 0;
        int count = 0;
        while (count < Math.min(started.size(), MAX_TASKS_PER_STEP)) {
            text += started.get(count).run().length();
            if (count > 0 && text > MAX_SPEC_LENGTH_PER_STEP) {
                break;
            }
            count++;
        }
        return started.subList(0, count);
    }

    private static Map<String, Candidate> candidates(ClusterState state, Observed observed) {
        var candidates = new LinkedHashMap<String, Candidate>();
        for (NodeEntry node : state.nodes()) { // Nodes are ordered by ID, so every plan visits them in the same order.
            NodeCapacity capacity = state.capacities().get(node.id());
            if (capacity != null) {
                candidates.put(
                        node.id(),
                        new Candidate(new NodeInfo(
                                node,
                                observed.lost().contains(node.id()),
                                observed.unresponsive().contains(node.id()),
                                capacity)));
            }
        }
        return candidates;
    }
}
