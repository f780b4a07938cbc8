package io.dunlin.daemon.api.spec;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The task settings of a new service, or an update to the task settings of an existing service. An absent field keeps
 * its current or default value.
 *
 * <p>The JSON representation is one flat object with the fields of the unwrapped components, such as
 * {@code {"image":"nginx","replicas":3}}. A new {@link TaskOption} needs no change here: {@link TaskOptionChange}
 * carries it by name.
 *
 * @param rollbackPolicy the change to the policy for rollbacks, or null for none
 */
public record TaskChange(
        @JsonUnwrapped TaskWorkload workload,
        @JsonUnwrapped TaskInputs inputs,
        @JsonUnwrapped TaskProcess process,
        @JsonUnwrapped TaskPlacement placement,
        @JsonUnwrapped TaskRollout rollout,
        @JsonUnwrapped TaskOptionChange optionChange,
        @Nullable TaskRollout rollbackPolicy) {
    /** The empty change, which leaves all task settings unchanged. */
    public static final TaskChange NONE = ofPlacement(TaskPlacement.NONE);

    /** The options that configure a service's TCP or UDP check as well as a health command. */
    public static final List<TaskOption<?>> HEALTH_TIMING =
            List.of(TaskOption.HEALTH_INTERVAL, TaskOption.HEALTH_TIMEOUT, TaskOption.HEALTH_RETRIES);

    /** The task specification and the scheduling settings of a service. */
    public record Tasks(TaskSpec spec, Replicas replicas) {}

    /** Returns a change that sets only the replica count. */
    public static TaskChange scale(int replicas) {
        return ofPlacement(TaskPlacement.of(replicas));
    }

    private static TaskChange ofPlacement(TaskPlacement placement) {
        return new TaskChange(
                TaskWorkload.NONE,
                TaskInputs.NONE,
                TaskProcess.NONE,
                placement,
                TaskRollout.NONE,
                TaskOptionChange.NONE,
                null);
    }

    /** Returns a copy that does not change the health interval, timeout and retries of the tasks. */
    TaskChange withoutHealthTiming() {
        TaskOptionChange rest = optionChange.except(HEALTH_TIMING);
        return new TaskChange(workload, inputs, process, placement, rollout, rest, rollbackPolicy);
    }

    /**
     * Returns the task settings of a new service.
     *
     * @throws BadInput if a value is invalid, or neither an image nor a program is specified
     */
    public Tasks create() {
        try {
            return applyTo(new Tasks(workload.create(), placement.create()));
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }

    /**
     * Returns the task settings that result from applying this change to an existing service.
     *
     * @throws BadInput if a value is invalid
     */
    public Tasks applyTo(Tasks before) {
        try {
            TaskSpec spec = workload.applyTo(before.spec());
            inputs.requireDistinctTargets(optionChange.values(TaskOption.MOUNT));
            for (TaskMount mount : optionChange.values(TaskOption.MOUNT)) {
                spec = TaskInputs.withoutPlainMount(spec, mount.target());
            }
            Replicas replicas = placement.applyTo(before.replicas());
            replicas = replicas.update(rollout.applyTo(replicas.update(), "update"));
            if (rollbackPolicy != null) {
                replicas = replicas.rollback(rollbackPolicy.applyTo(replicas.rollback(), "rollback"));
            }
            return new Tasks(optionChange.applyTo(process.applyTo(inputs.applyTo(spec))), replicas);
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }
}
