package io.dunlin.daemon.api.spec;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.ServiceSetting;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The task settings of a new service, or an update to the task settings of an existing service. An absent field keeps
 * its current or default value.
 *
 * <p>The JSON representation is one flat object with the fields of the unwrapped components, such as
 * {@code {"image":"nginx","replicas":3}}. A new {@link ServiceSetting} or {@link TaskOption} needs no change here.
 *
 * @param rollbackPolicy the change to the policy for rollbacks, or null for none
 */
public record TaskChange(
        @JsonUnwrapped TaskWorkload workload,
        @JsonUnwrapped TaskInputs inputs,
        @JsonUnwrapped TaskPlacement placement,
        @JsonUnwrapped SettingChange settings,
        @JsonUnwrapped TaskOptionChange optionChange,
        @Nullable SettingChange rollbackPolicy) {
    /** The empty change, which leaves all task settings unchanged. */
    public static final TaskChange NONE = of(SettingChange.NONE);

    private static final List<String> RELEASED_FIELDS = List.of("""
            program image arguments force environment withoutEnvironment mounts withoutMounts secrets withoutSecrets
            directory user cpus memory stopSignal stopGrace restart replicas everyNode constraints withoutConstraints
            spread mostOnNode reserveCpus reserveMemory job maxConcurrent atATime pause order onFailure monitor
            maxFailureRatio options withoutOptions rollbackPolicy""".split("\\s"));

    /** The order in which error messages list the fields. Newer fields come first. */
    public static final Comparator<String> FIELD_ORDER = Comparator.comparingInt(RELEASED_FIELDS::indexOf);

    /** The options that configure a service's TCP or UDP check as well as a health command. */
    public static final List<TaskOption<?>> HEALTH_TIMING =
            List.of(TaskOption.HEALTH_INTERVAL, TaskOption.HEALTH_TIMEOUT, TaskOption.HEALTH_RETRIES);

    /** The task specification and the scheduling settings of a service. */
    public record Tasks(TaskSpec spec, Replicas replicas) {}

    /** Returns a change that sets only the replica count. */
    public static TaskChange scale(int replicas) {
        return of(new SettingChange(Map.of(ServiceSetting.REPLICAS.field(), replicas)));
    }

    private static TaskChange of(SettingChange settings) {
        return new TaskChange(
                TaskWorkload.NONE, TaskInputs.NONE, TaskPlacement.NONE, settings, TaskOptionChange.NONE, null);
    }

    TaskChange workload(TaskWorkload other) {
        return new TaskChange(other, inputs, placement, settings, optionChange, rollbackPolicy);
    }

    /** Returns a copy that does not change the health interval, timeout and retries of the tasks. */
    TaskChange withoutHealthTiming() {
        TaskOptionChange rest = optionChange.except(HEALTH_TIMING);
        return new TaskChange(workload, inputs, placement, settings, rest, rollbackPolicy);
    }

    /**
     * Returns the task settings of a new service.
     *
     * @throws BadInput if a value is invalid, or neither an image nor a program is specified
     */
    public Tasks create() {
        return BadInput.validated(() -> applyTo(new Tasks(workload.create(), placement.create(settings))));
    }

    /**
     * Returns the task settings that result from applying this change to an existing service.
     *
     * @throws BadInput if a value is invalid
     */
    public Tasks applyTo(Tasks before) {
        try {
            TaskSpec spec = workload.applyTo(before.spec());
            inputs.requireDistinctTargets(optionChange);
            TaskOptionChange options = optionChange;
            for (TaskMount mount : optionChange.values(TaskOption.MOUNT)) {
                if (inputs.keepsPlainMount(spec, mount)) {
                    options = options.except(TaskOption.MOUNT, mount);
                } else {
                    spec = TaskInputs.withoutPlainMount(spec, mount.target());
                }
            }
            var after = new Tasks(inputs.applyTo(spec), placement.applyTo(before.replicas()));
            after = settings.applyTo(after, SettingChange.UNNESTED);
            if (rollbackPolicy != null) { // Even an empty change gives rollbacks a policy of their own.
                Replicas replicas = after.replicas().rollback(after.replicas().rollback());
                after = rollbackPolicy.applyTo(new Tasks(after.spec(), replicas), ServiceSetting.ROLLBACK);
            }
            return new Tasks(withTemplates(before.spec(), options.applyTo(after.spec())), after.replicas());
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }

    /**
     * Turns templates on with a service's first placeholder, because Docker always expands them. A service that already
     * has such text without templates keeps it literally.
     */
    private TaskSpec withTemplates(TaskSpec before, TaskSpec after) {
        boolean isChosen =
                !optionChange.values(TaskOption.TEMPLATES).isEmpty() || optionChange.removes(TaskOption.TEMPLATES);
        return isChosen || hasPlaceholder(before) || !hasPlaceholder(after)
                ? after
                : after.set(TaskOption.TEMPLATES, true);
    }

    private static boolean hasPlaceholder(TaskSpec spec) {
        return Stream.of(spec.environment(), spec.all(TaskOption.HOSTNAME), spec.mounts(), spec.all(TaskOption.MOUNT))
                .flatMap(List::stream)
                .anyMatch(value -> value.toString().contains("{{"));
    }
}
