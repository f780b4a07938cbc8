package io.dunlin.daemon.api.spec;

import static io.dunlin.swarm.TaskOption.CAP_ADD;
import static io.dunlin.swarm.TaskOption.CAP_DROP;

import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.util.List;

/**
 * The Linux capabilities that a change adds and drops, with Docker's rules. Adding a dropped capability, or dropping an
 * added one, restores the engine's default. One that is in both lists, of the change or of the tasks, counts as added.
 */
record CapabilityChange(List<String> added, List<String> dropped) {
    static final List<TaskOption<?>> OPTIONS = List.of(CAP_ADD, CAP_DROP);

    private static final String ALL = "ALL";

    TaskSpec applyTo(TaskSpec before) {
        TaskSpec spec = before;
        for (String capability : dropped) {
            if (!added.contains(capability)) {
                spec = move(capability, before, spec, CAP_ADD, CAP_DROP);
            }
        }
        for (String capability : added) {
            if (!before.all(CAP_ADD).contains(capability)) {
                spec = move(capability, before, spec, CAP_DROP, CAP_ADD);
            }
        }
        return spec;
    }

    /** Takes a capability out of one list. It enters the other, unless its own entry was all that had set it. */
    private static TaskSpec move(
            String capability, TaskSpec before, TaskSpec spec, TaskOption<String> from, TaskOption<String> to) {
        List<String> listed = before.all(from);
        boolean cancels = listed.contains(capability) && (capability.equals(ALL) || !listed.contains(ALL));
        TaskSpec without = spec.remove(from, capability);
        return cancels ? without.remove(to, capability) : without.set(to, capability);
    }
}
