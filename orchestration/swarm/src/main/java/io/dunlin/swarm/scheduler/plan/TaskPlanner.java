package io.dunlin.swarm.scheduler.plan;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.swarm.scheduler.Observed;
import io.dunlin.swarm.scheduler.placement.NodeSelector;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.swarm.service.stored.Rollouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The scheduler, which compares the existing tasks with the services' desired state and computes which tasks to start
 * and stop next. It never rebalances: a task stays on its node for as long as the node is eligible and the task works
 * there. Each service's {@link ServicePlan} passes through these stages:
 * <ol>
 *   <li>{@link Scaling} decides which slots the service has, and stops the tasks of the others.
 *   <li>{@link Handover} stops the tasks whose replacements have taken over.
 *   <li>{@link UpdateMonitor} pauses, rolls back or completes the service's update.
 *   <li>{@link Rescheduling} moves the tasks that cannot stay on their nodes, or keep failing there.
 *   <li>{@link EmptySlots} starts the missing tasks, on the nodes that {@link NodeSelector} selects.
 *   <li>{@link RollingUpdate} begins to replace the next outdated tasks.
 * </ol>
 *
 * <p>All services finish the third stage before any enters the fourth, so that placement accounts for the tasks that
 * other services keep running.
 */
public final class TaskPlanner {
    private final Round round;
    private final List<TaskEntry> started = new ArrayList<>();
    private final List<String> stopped = new ArrayList<>();
    private final List<UpdateService> updates = new ArrayList<>();
    private final Map<String, List<Integer>> pendingSlots = new HashMap<>();
    private final Map<String, String> waiting = new HashMap<>();
    private final Map<String, String> errors = new HashMap<>();

    private TaskPlanner(Round round) {
        this.round = round;
    }

    /**
     * The next step towards the desired state.
     *
     * @param command the tasks to start and to stop, and the services whose progress has changed or that are rolled
     *     back; possibly none
     * @param waiting the human-readable reason why tasks are pending, keyed by service ID
     * @param pendingSlots the numbers of the slots whose tasks are pending, keyed by service ID
     * @param errors the reason why a service could not be planned at all, keyed by service ID. Its tasks are left unchanged,
     *     and it also appears in {@code waiting}
     * @param nextStepIn the time until the next step is due if nothing else changes
     */
    public record Step(
            PlanTasks command,
            Map<String, String> waiting,
            Map<String, List<Integer>> pendingSlots,
            Map<String, String> errors,
            Duration nextStepIn) {
        /** The value of {@code nextStepIn} when no further scheduling step is due. */
        public static final Duration NEVER = Duration.ofDays(1_000_000);

        public boolean isEmpty() {
            return command.started().isEmpty()
                    && command.stopped().isEmpty()
                    && command.updates().isEmpty();
        }
    }

    /**
     * Computes a step only to learn which tasks of some services are pending, and why. The resources that other services
     * have reserved are ignored, and all tasks are taken to have the default restart policy.
     *
     * @param down the IDs of the nodes that are down
     */
    public static Step preview(ClusterState state, List<ParsedService> services, Set<String> down, long nowMillis) {
        var round = new Round(state, new Observed(down), _ -> Optional.empty(), () -> "", nowMillis);
        return new TaskPlanner(round).plan(services);
    }

    /**
     * Computes the next scheduling step: the tasks to start and to stop.
     *
     * @param ids generates the ID of each new task
     * @param nowMillis the current time, in milliseconds since the epoch
     */
    public static Step plan(
            ClusterState state, Observed observed, ParsedServices parsed, Supplier<String> ids, long nowMillis) {
        var round = new Round(state, observed, parsed::task, ids, nowMillis);
        return new TaskPlanner(round).plan(parsed.all(state.services()));
    }

    private Step plan(List<ParsedService> services) {
        ClusterState state = round.state;
        Map<String, List<TaskEntry>> byService =
                state.tasks().stream().collect(Collectors.groupingBy(TaskEntry::service));
        var plans = new ArrayList<ServicePlan>();
        for (ParsedService service : services) {
            if (service.entry().hasTasks()) {
                read(service, byService.getOrDefault(service.entry().id(), List.of()))
                        .ifPresent(plans::add);
            }
        }
        var remaining = new ArrayList<ServicePlan>();
        plans.forEach(plan -> isolate(plan, () -> stopObsolete(plan, remaining)));
        // Plan services that are in a rolling update first. They can then reuse the capacity that they freed before a
        // pending service takes it.
        remaining.sort(Comparator.comparing(plan -> !plan.isUpdating()));
        remaining.forEach(plan -> isolate(plan, () -> startMissing(plan)));
        waiting.putAll(errors);
        return new Step(
                new PlanTasks(state.taskPlans(), started, stopped, new TreeMap<>(), updates),
                waiting,
                pendingSlots,
                errors,
                round.nextStepIn());
    }

    private Optional<ServicePlan> read(ParsedService service, List<TaskEntry> tasks) {
        try {
            return Optional.of(new ServicePlan(round, service.entry(), service.desired(), tasks));
        } catch (RuntimeException e) {
            errors.put(service.entry().id(), ParsedService.unreadable(String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    /** Runs stages for one service, so that an exception leaves its tasks unchanged and affects no other service. */
    private void isolate(ServicePlan plan, Runnable stages) {
        try {
            stages.run();
        } catch (RuntimeException e) {
            errors.put(plan.service, "internal error in the scheduler: " + e);
        }
    }

    private void stopObsolete(ServicePlan plan, List<ServicePlan> remaining) {
        plan.recordFinished();
        new Scaling(plan).apply();
        new Handover(plan, plan.inspector).apply();
        Optional<ServiceEntry> rolledBack = new UpdateMonitor(plan, plan.inspector)
                .check()
                .map(rollback -> Rollouts.abandon(plan.updated(), rollback));
        if (rolledBack.isEmpty()) {
            remaining.add(plan);
        } else if (!round.isFull()) {
            accept(plan, rolledBack.get());
        }
    }

    private void startMissing(ServicePlan plan) {
        boolean isFull = round.isFull();
        new Rescheduling(plan, plan.inspector).apply();
        new EmptySlots(plan, plan.inspector).fill();
        new RollingUpdate(plan, plan.inspector).advance();
        if (!isFull) {
            accept(plan, plan.updated());
        }
        if (!plan.pendingReason.isEmpty()) {
            waiting.put(plan.service, plan.pendingReason);
            pendingSlots.put(plan.service, plan.pendingSlots);
        }
    }

    private void accept(ServicePlan plan, ServiceEntry after) {
        started.addAll(plan.started);
        stopped.addAll(plan.stopped);
        if (!after.equals(plan.entry)) {
            updates.add(UpdateService.ifUnchanged(plan.entry, after));
            round.add(after);
        }
    }
}
