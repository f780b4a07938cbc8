package io.dunlin.daemon.api.spec;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;

/**
 * The task settings of a new service, or an update to the task settings of an existing service. An absent field keeps
 * its current or default value.
 *
 * <p>The JSON representation is one flat object with the fields of all five components, such as
 * {@code {"image":"nginx","replicas":3}}. To add a task option, add a field to one of the component records and apply
 * it in that record's {@code applyTo} method.
 */
public record TaskChange(
        @JsonUnwrapped TaskWorkload workload,
        @JsonUnwrapped TaskInputs inputs,
        @JsonUnwrapped TaskProcess process,
        @JsonUnwrapped TaskPlacement placement,
        @JsonUnwrapped TaskRollout rollout) {
    /** The empty change, which leaves all task settings unchanged. */
    public static final TaskChange NONE = ofPlacement(TaskPlacement.NONE);

    /** The task specification and the scheduling settings of a service. */
    public record Tasks(TaskSpec spec, Replicas replicas) {}

    /** Returns a change that sets only the replica count. */
    public static TaskChange scale(int replicas) {
        return ofPlacement(TaskPlacement.of(replicas));
    }

    private static TaskChange ofPlacement(TaskPlacement placement) {
        return new TaskChange(TaskWorkload.NONE, TaskInputs.NONE, TaskProcess.NONE, placement, TaskRollout.NONE);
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
            return new Tasks(
                    process.applyTo(inputs.applyTo(workload.applyTo(before.spec()))),
                    rollout.applyTo(placement.applyTo(before.replicas())));
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }
}
