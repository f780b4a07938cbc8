package io.dunlin.swarm.health;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskResult;
import io.dunlin.node.Problem;
import io.dunlin.swarm.scheduler.plan.TaskPlanner;
import io.dunlin.swarm.service.DesiredTasks;
import io.dunlin.swarm.service.UpdateProgress;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.ProgressCodec;
import io.dunlin.swarm.tasks.supervisor.CrashLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reports services whose tasks do not match their desired state. The report is also served on the node's web page, so
 * it must not expose task output. A task's failure message may contain such output, so the report quotes only an exit code,
 * and refers to {@code service ps} for the rest.
 */
final class ServiceProblems {
    /** How long a new task may take to start before it is reported as blocking the rolling update. */
    private static final Duration STUCK = Duration.ofMinutes(1);

    private ServiceProblems() {}

    /**
     * Returns the problems of all services.
     *
     * @param down the IDs of the nodes that are down. Their tasks do not count as running, regardless of their last
     *     reported status
     */
    static List<Problem> of(ClusterState state, Set<String> down, long nowMillis) {
        Map<String, List<TaskEntry>> tasks =
                state.tasks().stream().filter(TaskEntry::isWanted).collect(Collectors.groupingBy(TaskEntry::service));
        List<ParsedService> services =
                state.services().stream().map(ParsedService::new).toList();
        Map<String, String> unplaced =
                TaskPlanner.preview(state, services, Set.of(), nowMillis).waiting();
        Predicate<TaskEntry> isLooping = CrashLoop.looping(state, nowMillis);
        var problems = new ArrayList<Problem>();
        for (ParsedService parsed : services) {
            ServiceEntry service = parsed.entry();
            if (!service.hasTasks()) {
                continue;
            }
            String network =
                    state.network(service.network()).map(NetworkEntry::name).orElse(service.network());
            String subject = "service " + network + "/" + service.name();
            String hint = "see \"overlay-node service ps " + service.name() + " --network " + network + "\"";
            Optional<String> cause = Optional.ofNullable(unplaced.get(service.id()));
            List<TaskEntry> own = tasks.getOrDefault(service.id(), List.of());
            DesiredTasks desired;
            try {
                desired = parsed.desired();
            } catch (IllegalArgumentException e) {
                problems.add(new Problem(
                        Problem.SERVICE, subject, cause.orElse("its settings cannot be read: " + e.getMessage())));
                continue;
            }
            Optional<String> missing = desired.isJob() ? stalledJob(own, cause) : shortfall(desired, own, down);
            missing.or(() -> crashLoops(own, isLooping))
                    .ifPresent(text -> problems.add(new Problem(
                            Problem.SERVICE, subject, text + ": " + cause.orElseGet(() -> lastFailure(own) + hint))));
            pause(service, desired, own, cause, nowMillis)
                    .ifPresent(text -> problems.add(new Problem(
                            Problem.UPDATE, subject, "the rolling update is paused, because " + text + ": " + hint)));
        }
        return problems;
    }

    /** Returns the start of a sentence that has the latest failure's exit code, or an empty string if there is none. */
    private static String lastFailure(List<TaskEntry> tasks) {
        return tasks.stream()
                .filter(task -> task.currentResult() == TaskResult.FAILED
                        || task.details().failures() > 0)
                .max(Comparator.comparingLong(TaskEntry::sinceMillis))
                .map(task -> task.details().exitCode())
                .filter(OptionalInt::isPresent)
                .map(code -> "the last exit code was " + code.getAsInt() + "; ")
                .orElse("");
    }

    /** A task that has exited with code 0 and is not restarted counts as running. */
    private static Optional<String> shortfall(DesiredTasks desired, List<TaskEntry> tasks, Set<String> down) {
        long running = slots(tasks.stream()
                .filter(task -> task.isRunning() && !down.contains(task.node()))
                .filter(task -> task.phase() != TaskPhase.COMPLETE || task.currentResult() == TaskResult.COMPLETE)
                .toList());
        // Expect at least one task, so that a global service with no eligible node is reported as not running.
        long replicas = desired.isGlobal()
                ? Math.max(1, slots(tasks))
                : desired.replicas().count();
        return running < replicas
                ? Optional.of(running + " of " + replicas + " replicas are running")
                : Optional.empty();
    }

    /** A job is not expected to have running tasks, so it is reported only if it cannot complete. */
    private static Optional<String> stalledJob(List<TaskEntry> tasks, Optional<String> unplaced) {
        long failed = tasks.stream()
                .filter(task -> task.phase() == TaskPhase.FAILED
                        || task.phase() == TaskPhase.COMPLETE
                                && task.details().exitCode().orElse(1) != 0)
                .count();
        return failed > 0
                ? Optional.of(failed + " of the job's tasks have failed")
                : unplaced.map(_ -> "the job cannot continue");
    }

    private static Optional<String> crashLoops(List<TaskEntry> tasks, Predicate<TaskEntry> isLooping) {
        long looping = tasks.stream().filter(isLooping).count();
        return looping == 0
                ? Optional.empty()
                : Optional.of(looping + " of " + tasks.size() + " tasks are in a crash loop");
    }

    /**
     * Counts the distinct replica slots that the tasks occupy. An old task and its replacement share a slot, so they
     * count once. For a global service, each node counts as one slot.
     */
    private static long slots(List<TaskEntry> tasks) {
        return tasks.stream()
                .map(task -> task.slot() == 0 ? task.node() : Integer.toString(task.slot()))
                .distinct()
                .count();
    }

    private static Optional<String> pause(
            ServiceEntry service,
            DesiredTasks desired,
            List<TaskEntry> tasks,
            Optional<String> unplaced,
            long nowMillis) {
        if (ProgressCodec.update(service).filter(UpdateProgress::isPaused).isPresent()) {
            return Optional.of("a new task has failed (another update resumes it)");
        }
        List<TaskEntry> updated =
                tasks.stream().filter(task -> task.run().equals(desired.run())).toList();
        if (updated.size() == tasks.size() || desired.isJob()) {
            return Optional.empty();
        }
        if (updated.stream().anyMatch(task -> !task.isRunning() && nowMillis - task.sinceMillis() > STUCK.toMillis())) {
            return Optional.of("a new task has not started");
        }
        return unplaced;
    }
}
