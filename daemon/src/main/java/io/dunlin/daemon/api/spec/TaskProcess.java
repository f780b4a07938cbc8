package io.dunlin.daemon.api.spec;

import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.spec.Durations;
import io.dunlin.swarm.spec.Quantities;
import io.dunlin.swarm.spec.Sizes;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link TaskChange} that configures a task's process: its startup settings, resource limits, stop
 * behavior and restart policy.
 *
 * @param directory the working directory
 * @param cpus the CPU limit, such as {@code 0.5}
 * @param memory the memory limit, such as {@code 64M}
 * @param stopGrace the grace period between the stop signal and {@code SIGKILL}, such as {@code 10s}
 * @param restart the restart condition: {@code any}, {@code on-failure} or {@code none}
 */
public record TaskProcess(
        @Nullable String directory,
        @Nullable String user,
        @Nullable String cpus,
        @Nullable String memory,
        @Nullable String stopSignal,
        @Nullable String stopGrace,
        @Nullable String restart) {
    public static final TaskProcess NONE = new TaskProcess(null, null, null, null, null, null, null);

    TaskSpec applyTo(TaskSpec before) {
        TaskSpec spec = directory == null ? before : before.directory(directory);
        spec = user == null ? spec : spec.user(user);
        spec = cpus == null ? spec : spec.cpus(Quantities.cpus(cpus));
        spec = memory == null ? spec : spec.memory(Sizes.bytes(memory));
        if (stopSignal != null || stopGrace != null) {
            spec = spec.stop(
                    stopSignal == null ? null : stopSignal.toUpperCase(Locale.ROOT),
                    stopGrace == null ? spec.stopGrace() : Durations.parseUnbounded(stopGrace));
        }
        return restart == null ? spec : spec.restart(TaskSpec.Restart.parse(restart));
    }
}
