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

/** What the tasks of a service are like. Values that are not given stay as they are. */
final class TaskOptions {
    @Option(names = "--replicas", paramLabel = "COUNT", description = "How many tasks run. Default: 1.")
    private @Nullable Integer replicas;

    @Option(
            names = {"--workdir", "-w"},
            paramLabel = "DIRECTORY",
            description = "Where a program or an image runs. Default: this directory for ./PROGRAM, else /.")
    private @Nullable String directory;

    @Option(
            names = {"--user", "-u"},
            paramLabel = "USER",
            description = "Who runs it on its host. Default: root, or what the image says.")
    private @Nullable String user;

    @Option(names = "--limit-cpu", paramLabel = "COUNT", description = "Processors that a task may use, like 0.5.")
    private @Nullable String cpus;

    @Option(names = "--limit-memory", paramLabel = "SIZE", description = "Memory that a task may use, like 64M.")
    private @Nullable String memory;

    @Option(
            names = "--reserve-cpu",
            paramLabel = "COUNT",
            description = "Processors that a node must have left for each task.")
    private @Nullable String reservedCpus;

    @Option(
            names = "--reserve-memory",
            paramLabel = "SIZE",
            description = "Memory that a node must have left for each task.")
    private @Nullable String reservedMemory;

    @Option(
            names = "--replicas-max-per-node",
            paramLabel = "COUNT",
            description = "Tasks on one node at most. Default: any number.")
    private @Nullable Integer mostOnNode;

    @Option(
            names = "--restart-condition",
            paramLabel = "any|on-failure|none",
            description = "When a task is started again that ended by itself. Default: any.")
    private @Nullable String restart;

    @Option(
            names = "--stop-grace-period",
            paramLabel = "TIME",
            description =
                    "Time for connections to end, and then for the task itself, before it is killed. Default: 10s.")
    private @Nullable String grace;

    @Option(
            names = "--stop-signal",
            paramLabel = "SIGNAL",
            description = "What asks it to end. Default: TERM, or what the image says.")
    private @Nullable String signal;

    @Option(
            names = "--update-parallelism",
            paramLabel = "COUNT",
            description =
                    "Tasks that are exchanged at a time when the service runs something else; 0: all. Default: 1.")
    private @Nullable Integer atATime;

    @Option(
            names = "--update-delay",
            paramLabel = "TIME",
            description = "For how long a new task has to run before the next one is exchanged. Default: 0s.")
    private @Nullable String pause;

    @Option(
            names = "--update-order",
            paramLabel = "stop-first|start-first",
            description = "Whether the old task ends before the new one runs, or after that. Default: stop-first.")
    private @Nullable String order;

    @Option(
            names = "--update-failure-action",
            paramLabel = "pause|rollback",
            description = "Whether the exchange stands still when a new task fails, or goes back. Default: pause.")
    private @Nullable String onFailure;

    /** Returns the process options, with {@code defaultDirectory} if {@code --workdir} is not given. */
    TaskProcess process(@Nullable String defaultDirectory) {
        return new TaskProcess(
                directory == null ? defaultDirectory : directory, user, cpus, memory, signal, grace, restart);
    }

    /** Returns the placement options, combined with those whose flags differ between {@code create} and {@code update}. */
    TaskPlacement placement(
            boolean isGlobal, List<String> constraints, List<String> withoutConstraints, List<String> preferences) {
        return new TaskPlacement(
                replicas,
                isGlobal,
                constraints,
                withoutConstraints,
                spread(preferences),
                mostOnNode,
                reservedCpus,
                reservedMemory);
    }

    TaskRollout rollout() {
        return new TaskRollout(
                atATime,
                pause,
                checked("--update-order", order, "stop-first", "start-first"),
                checked("--update-failure-action", onFailure, "pause", "rollback"));
    }

    private static @Nullable String checked(String option, @Nullable String value, String... allowed) {
        if (value != null && !List.of(allowed).contains(value.toLowerCase(Locale.ROOT))) {
            throw new BadInput(option + " " + value + ": allowed are " + String.join(" and ", allowed));
        }
        return value;
    }

    /** Reads mounts as Docker's users write them as well: {@code type=bind,source=/srv,target=/www,readonly}. */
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
                    "mount \"" + text
                            + "\": allowed are /on/the/host:/inside[:ro] and type=bind,source=/on/the/host,target=/inside[,readonly]");
        }
        return source + ":" + target + (isReadOnly.equals("false") ? "" : ":ro");
    }

    /** Splits {@code spread=node.labels.zone}, as Docker's users write it. */
    private static List<String> spread(List<String> preferences) {
        var keys = new ArrayList<String>();
        for (String preference : preferences) {
            keys.add(preference.startsWith("spread=") ? preference.substring("spread=".length()) : preference);
        }
        return keys;
    }
}
