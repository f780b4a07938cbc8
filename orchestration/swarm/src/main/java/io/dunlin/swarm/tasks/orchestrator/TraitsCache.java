package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.scheduler.TaskTraits;
import io.dunlin.swarm.service.stored.TaskCodec;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Parses task specifications for the scheduler, and keeps those that the latest step has used. Not thread-safe. */
final class TraitsCache {
    private Map<String, TaskTraits> previous = Map.of();
    private Map<String, TaskTraits> current = new HashMap<>();

    void beginStep() {
        previous = current;
        current = new HashMap<>();
    }

    TaskTraits get(String run) {
        return current.computeIfAbsent(run, _ -> Objects.requireNonNullElseGet(previous.get(run), () -> parse(run)));
    }

    private static TaskTraits parse(String run) {
        try {
            TaskSpec spec = TaskCodec.read(run);
            return new TaskTraits(
                    spec.kind(),
                    spec.restart() == TaskSpec.Restart.NONE,
                    spec.get(TaskOption.RESTART_DELAY).orElse(Duration.ZERO),
                    spec.get(TaskOption.RESTART_WINDOW).orElse(Duration.ZERO));
        } catch (IllegalArgumentException _) {
            return TaskTraits.DEFAULT; // A node that cannot read it either reports that as the task's failure.
        }
    }
}
