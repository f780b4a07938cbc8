package io.dunlin.daemon.api.spec;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;

/**
 * The tasks of a new service, or a change to those of an existing one. An absent field keeps the current value or the default.
 *
 * <p>The JSON form is one flat object with the fields of all five parts, such as {@code {"image":"nginx","replicas":3}}. A new task option is a component of
 * one part and a line in that part's {@code applyTo}.
 */
public record TaskChange(
        @JsonUnwrapped TaskWorkload workload,
        @JsonUnwrapped TaskInputs inputs,
        @JsonUnwrapped TaskProcess process,
        @JsonUnwrapped TaskPlacement placement,
        @JsonUnwrapped TaskRollout rollout) {
    /** Changes nothing. */
    public static final TaskChange NONE = placing(TaskPlacement.NONE);

    /** What the tasks of a service run, and how they are scheduled. */
    public record Tasks(TaskSpec spec, Replicas replicas) {}

    /** Returns a change of only the number of tasks. */
    public static TaskChange scale(int replicas) {
        return placing(TaskPlacement.of(replicas));
    }

    private static TaskChange placing(TaskPlacement placement) {
        return new TaskChange(TaskWorkload.NONE, TaskInputs.NONE, TaskProcess.NONE, placement, TaskRollout.NONE);
    }

    /**
     * Returns the tasks of a new service.
     *
     * @throws BadInput if a value is invalid, or there is nothing to run
     */
    public Tasks create() {
        try {
            return applyTo(new Tasks(workload.create(), placement.create()));
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }

    /**
     * Returns the tasks of an existing service after this change.
     *
     * @throws BadInput if a value is invalid
     */
    public Tasks applyTo(Tasks before) {
        try {
            return new Tasks(
                    process.applyTo(inputs.applyTo(workload.applyTo(before.spec()))),
                    rollout.applyTo(placement.applyTo(before.replicas())));
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }
}
