package io.dunlin.cli;

import io.dunlin.daemon.api.spec.TaskPlacement;
import io.dunlin.daemon.api.spec.TaskProcess;
import io.dunlin.daemon.api.spec.TaskRollout;
import io.dunlin.daemon.errors.BadInput;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The task options that {@code service create} and {@code service update} share. An absent option leaves its setting
 * unchanged.
 */
final class TaskOptions {
    @Option(names = "--replicas", paramLabel = "COUNT", description = "Set the number of tasks. Default: 1.")
    private @Nullable Integer replicas;

    @Option(
            names = {"--workdir", "-w"},
            paramLabel = "DIRECTORY",
            description =
                    "Set the working directory of the tasks. Default: the current directory for ./PROGRAM, otherwise /.")
    private @Nullable String directory;

    @Option(
            names = {"--user", "-u"},
            paramLabel = "USER",
            description = "Set the user that the tasks run as. Default: root, or the image's user.")
    private @Nullable String user;

    @Option(names = "--limit-cpu", paramLabel = "COUNT", description = "Set the CPU limit per task, such as 0.5.")
    private @Nullable String cpus;

    @Option(names = "--limit-memory", paramLabel = "SIZE", description = "Set the memory limit per task, such as 64M.")
    private @Nullable String memory;

    @Option(names = "--reserve-cpu", paramLabel = "COUNT", description = "Reserve CPUs on the node for each task.")
    private @Nullable String reservedCpus;

    @Option(names = "--reserve-memory", paramLabel = "SIZE", description = "Reserve memory on the node for each task.")
    private @Nullable String reservedMemory;

    @Option(
            names = "--replicas-max-per-node",
            paramLabel = "COUNT",
            description = "Set the maximum number of tasks per node. Default: unlimited.")
    private @Nullable Integer maxPerNode;

    @Option(
            names = "--restart-condition",
            paramLabel = "any|on-failure|none",
            description = "Set when a task that exits is restarted. Default: any.")
    private @Nullable String restart;

    @Option(
            names = "--stop-grace-period",
            paramLabel = "TIME",
            description =
                    "Set how long to wait for a task's connections to close, and then for the task to exit, before killing it. Default: 10s.")
    private @Nullable String grace;

    @Option(
            names = "--stop-signal",
            paramLabel = "SIGNAL",
            description = "Set the signal that stops a task. Default: TERM, or the image's stop signal.")
    private @Nullable String signal;

    @Option(
            names = "--update-parallelism",
            paramLabel = "COUNT",
            description = "Set how many tasks a rolling update replaces at a time; 0 replaces all at once. Default: 1.")
    private @Nullable Integer parallelism;

    @Option(
            names = "--update-delay",
            paramLabel = "TIME",
            description = "Set how long a new task must run before the next task is replaced. Default: 0s.")
    private @Nullable String delay;

    @Option(
            names = "--update-order",
            paramLabel = "stop-first|start-first",
            description = "Set whether the old task stops before or after its replacement starts. Default: stop-first.")
    private @Nullable String order;

    @Option(
            names = "--update-failure-action",
            paramLabel = "pause|rollback",
            description = "Set whether a rolling update pauses or rolls back when a new task fails. Default: pause.")
    private @Nullable String onFailure;

    /**
     * Returns the task's process settings. The working directory is {@code defaultDirectory} unless {@code --workdir}
     * is given.
     */
    TaskProcess process(@Nullable String defaultDirectory) {
        return new TaskProcess(
                directory == null ? defaultDirectory : directory, user, cpus, memory, signal, grace, restart);
    }

    /**
     * Returns the task placement settings. The caller supplies the values of the options that {@code service create}
     * and {@code service update} do not share.
     */
    TaskPlacement placement(
            boolean isGlobal, List<String> constraints, List<String> withoutConstraints, List<String> preferences) {
        return new TaskPlacement(
                replicas,
                isGlobal,
                constraints,
                withoutConstraints,
                spread(preferences),
                maxPerNode,
                reservedCpus,
                reservedMemory);
    }

    TaskRollout rollout() {
        return new TaskRollout(
                parallelism,
                delay,
                checked("--update-order", order, "stop-first", "start-first"),
                checked("--update-failure-action", onFailure, "pause", "rollback"));
    }

    private static @Nullable String checked(String option, @Nullable String value, String... allowed) {
        if (value != null && !List.of(allowed).contains(value.toLowerCase(Locale.ROOT))) {
            throw new BadInput("invalid " + option + " " + value + ": expected " + String.join(" or ", allowed));
        }
        return value;
    }

    /**
     * Converts mounts in Docker's long syntax, such as {@code type=bind,source=/srv,target=/www,readonly}, to the short
     * syntax.
     */
    static List<String> mounts(List<String> given) {
        return given.stream().map(TaskOptions::mount).toList();
    }

    private static String mount(String text) {
        if (text.startsWith("/")) {
            return text;
        }
        var parts = new HashMap<String, String>();
        for (String part : text.split(",", -1)) {
            String[] pair = part.split("=", 2);
            parts.put(pair[0].toLowerCase(Locale.ROOT), pair.length == 1 ? "true" : pair[1]);
        }
        String source = parts.getOrDefault("source", parts.getOrDefault("src", ""));
        String target = parts.getOrDefault("target", parts.getOrDefault("dst", parts.getOrDefault("destination", "")));
        String isReadOnly = parts.getOrDefault("readonly", parts.getOrDefault("ro", "false"));
        if (source.isEmpty()
                || target.isEmpty()
                || !parts.getOrDefault("type", "bind").equals("bind")) {
            throw new BadInput(
                    "invalid mount \"" + text
                            + "\": expected /on/the/host:/inside[:ro] or type=bind,source=/on/the/host,target=/inside[,readonly]");
        }
        return source + ":" + target + (isReadOnly.equals("false") ? "" : ":ro");
    }

    /**
     * Extracts the label key from each placement preference. Preferences use Docker's syntax, such as
     * {@code spread=node.labels.zone}.
     */
    private static List<String> spread(List<String> preferences) {
        var keys = new ArrayList<String>();
        for (String preference : preferences) {
            keys.add(preference.startsWith("spread=") ? preference.substring("spread=".length()) : preference);
        }
        return keys;
    }
}
