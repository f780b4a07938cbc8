package io.dunlin.daemon.api.spec;

import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.spec.Quantities;
import io.dunlin.swarm.spec.Sizes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link TaskChange} that specifies the replica count and task placement.
 *
 * @param everyNode whether the service is global, with one task per node; used only when the service is created
 * @param constraints the placement constraints to add, such as {@code node.role==worker}
 * @param withoutConstraints the placement constraints to remove
 * @param spread the placement preferences: node attributes, such as {@code node.labels.zone}, to spread tasks across
 * @param mostOnNode the maximum number of tasks per node, or 0 for no limit
 * @param reserveCpus the CPUs reserved for each task, such as {@code 0.5}
 * @param reserveMemory the memory reserved for each task, such as {@code 64M}
 * @param job whether the tasks run to completion; used only when the service is created
 * @param maxConcurrent the number of tasks of a replicated job that run at a time, or 0 for all
 */
public record TaskPlacement(
        @Nullable Integer replicas,
        boolean everyNode,
        List<String> constraints,
        List<String> withoutConstraints,
        List<String> spread,
        @Nullable Integer mostOnNode,
        @Nullable String reserveCpus,
        @Nullable String reserveMemory,
        boolean job,
        @Nullable Integer maxConcurrent) {
    public static final TaskPlacement NONE = of(null);

    static TaskPlacement of(@Nullable Integer replicas) {
        return new TaskPlacement(replicas, false, List.of(), List.of(), List.of(), null, null, null, false, null);
    }

    Replicas create() {
        if (job) {
            // As in Docker, the number of completions defaults to the concurrency.
            return everyNode
                    ? Replicas.globalJob()
                    : Replicas.job(maxConcurrent == null ? 1 : Math.max(1, maxConcurrent));
        }
        return everyNode ? Replicas.onEveryNode() : Replicas.of(1);
    }

    Replicas applyTo(Replicas before) {
        Replicas after = replicas == null ? before : before.count(replicas);
        for (String constraint : withoutConstraints) {
            after = after.noConstraint(constraint);
        }
        for (String constraint : constraints) {
            after = after.constraint(constraint);
        }
        for (String key : spread) {
            after = after.spread(key);
        }
        after = mostOnNode == null ? after : after.mostOnNode(mostOnNode);
        after = maxConcurrent == null ? after : after.maxConcurrent(maxConcurrent);
        return after.reserve(
                reserveCpus == null ? after.reservedCpus() : Quantities.cpus(reserveCpus),
                reserveMemory == null ? after.reservedMemory() : Sizes.bytes(reserveMemory));
    }
}
