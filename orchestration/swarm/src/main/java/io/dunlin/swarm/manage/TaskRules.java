package io.dunlin.swarm.manage;

import io.dunlin.swarm.TaskConfig;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.Constraint;
import io.dunlin.swarm.service.DesiredTasks;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.Templates;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rejects task settings that would later cause the scheduler, the kernel or a container engine to fail. The rules are
 * checked before a command is proposed and never during Raft log replay, so that logs written by earlier releases keep
 * their meaning.
 */
public final class TaskRules {
    private static final int MAX_CPUS = 100_000;
    private static final int MILLI = 1000;

    /**
     * The maximum memory limit or reservation, 256 TiB. At this size, the reservations of
     * {@link DesiredTasks#MAX_REPLICAS} tasks can be summed without overflow.
     */
    private static final long MAX_MEMORY = 1L << 48;

    /**
     * The maximum length of a program argument or environment variable on Linux: MAX_ARG_STRLEN in execve(2), minus the
     * terminating NUL.
     */
    private static final int MAX_ARGUMENT_BYTES = (128 << 10) - 1;

    /**
     * The maximum total length of all placement constraints and preferences, in characters. It is limited because the
     * scheduler checks them against every node.
     */
    private static final int MAX_PLACEMENT = 8 << 10;

    /**
     * Matches the characters allowed in an image reference. The exact grammar is checked by the container engine,
     * because Docker and Podman differ.
     */
    private static final Pattern IMAGE = Pattern.compile("[A-Za-z0-9\\[][A-Za-z0-9._:/@+\\[\\]-]*");

    private final List<String> violations = new ArrayList<>();

    private TaskRules(DesiredTasks tasks) {
        TaskSpec spec = TaskCodec.read(tasks.run());
        command(spec);
        environment(spec);
        paths(spec);
        options(spec);
        placement(tasks);
        cpus("CPU limit", spec.cpus().orElse(0.0));
        cpus("CPU reservation", (double) tasks.reserved().milliCpus() / MILLI);
        memory("memory limit", spec.memory().orElse(0L));
        memory("memory reservation", tasks.reserved().memoryBytes());
        delay("update", tasks.replicas().update().delay());
        if (tasks.replicas().hasRollbackPolicy()) {
            delay("rollback", tasks.replicas().rollback().delay());
        }
    }

    /**
     * Validates the task settings of a new service.
     *
     * @throws IllegalArgumentException describing the first violation
     */
    static void check(DesiredTasks tasks) {
        throwIfViolated(new TaskRules(tasks).violations);
    }

    /**
     * Validates the task settings of a service update. A service created by an earlier release may already violate some
     * rules. Those violations are tolerated if the update leaves them unchanged, so that the service can still be
     * scaled.
     *
     * @throws IllegalArgumentException describing the first new violation
     */
    public static void check(DesiredTasks before, DesiredTasks after) {
        List<String> violations = new TaskRules(after).violations;
        violations.removeAll(new TaskRules(before).violations);
        throwIfViolated(violations);
    }

    private static void throwIfViolated(List<String> violations) {
        if (!violations.isEmpty()) {
            throw new IllegalArgumentException(violations.getFirst());
        }
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }

    private void add(Optional<String> violation) {
        violation.ifPresent(violations::add);
    }

    private void command(TaskSpec spec) {
        require(!spec.kind().isBlank(), "the task kind is empty");
        add(TextRules.singleLine("the task kind", spec.kind()));
        boolean isImage = spec.kind().equals(TaskSpec.IMAGE);
        String what = isImage ? "the image" : "the program";
        List<String> command = spec.command();
        if (command.isEmpty() || command.getFirst().isBlank()) {
            violations.add(what + " is empty: specify what the tasks run");
            return;
        }
        if (isImage || spec.kind().equals(TaskSpec.PROGRAM)) {
            add(TextRules.singleLine(what, command.getFirst()));
        }
        require(
                !isImage || IMAGE.matcher(command.getFirst()).matches(),
                "\"" + command.getFirst() + "\" is not an image reference: expected a name such as nginx:1.27");
        for (int i = 0; i < command.size(); i++) {
            argument(spec, i == 0 ? what : "argument " + i, command.get(i));
        }
    }

    private void environment(TaskSpec spec) {
        for (String variable : spec.environment()) {
            int equals = variable.indexOf('=');
            if (equals < 1) {
                violations.add("an environment variable has no name: expected NAME=VALUE");
                continue;
            }
            String name = variable.substring(0, equals);
            add(TextRules.singleLine("an environment variable name", name));
            argument(spec, "environment variable " + name, variable);
        }
    }

    private void argument(TaskSpec spec, String what, String text) {
        add(TextRules.argument(what, text));
        boolean isProcess = spec.kind().equals(TaskSpec.PROGRAM) || spec.kind().equals(TaskSpec.IMAGE);
        require(
                !isProcess || text.getBytes(StandardCharsets.UTF_8).length <= MAX_ARGUMENT_BYTES,
                what + " is longer than the " + MAX_ARGUMENT_BYTES + " bytes that Linux allows");
    }

    private void paths(TaskSpec spec) {
        spec.directory().ifPresent(directory -> {
            add(TextRules.singleLine("the working directory", directory));
            require(
                    !spec.kind().equals(TaskSpec.IMAGE) || directory.isEmpty() || directory.startsWith("/"),
                    "the working directory \"" + directory + "\" is relative: a container needs an absolute path");
        });
        var targets = new HashSet<String>();
        for (String mount : spec.mounts()) {
            add(TextRules.singleLine("a mount", mount));
            String[] parts = mount.split(":", -1);
            String target =
                    (parts.length < 2 ? "" : parts[1]).replaceAll("/+", "/").replaceFirst("/$", "");
            require(!target.isEmpty(), "mount \"" + mount + "\" would hide the whole image: choose a target below /");
            require(targets.add(target), "two mounts have the target " + target + ": remove one");
        }
        for (TaskMount mount : spec.all(TaskOption.MOUNT)) {
            require(targets.add(mount.target()), "two mounts have the target " + mount.target() + ": remove one");
        }
        if (!spec.kind().equals(TaskSpec.PROGRAM)) {
            spec.secrets().forEach(secret -> targets.add(secret.path()));
            for (TaskConfig config : spec.all(TaskOption.CONFIG)) {
                require(
                        targets.add(config.containerPath()),
                        "config " + config.source() + " has the same target as a mount or a secret: change "
                                + config.containerPath());
            }
        }
    }

    private void options(TaskSpec spec) {
        for (TaskOption<?> option : TaskOption.all()) {
            require(
                    option.appliesTo(spec.kind()) || spec.get(option).isEmpty(),
                    option + " applies only to images, not to programs: remove it");
        }
        require(
                !spec.isSet(TaskOption.NO_HEALTHCHECK)
                        || spec.get(TaskOption.HEALTH_CMD).isEmpty(),
                "health-cmd conflicts with no-healthcheck: remove one");
        spec.get(TaskOption.HEALTH_CMD)
                .ifPresent(command -> command.forEach(word -> argument(spec, "the health command", word)));
        require(
                spec.isSet(TaskOption.TEMPLATES)
                        || Stream.concat(
                                        spec.get(TaskOption.HOSTNAME).stream(),
                                        spec.all(TaskOption.MOUNT).stream()
                                                .filter(mount -> mount.type() == TaskMount.Type.VOLUME)
                                                .map(TaskMount::source))
                                .noneMatch(text -> text.contains("{{")),
                "the host name or a volume name contains a placeholder, but templates are off: add --templates");
        Templates.check(spec);
        if (spec.kind().equals(TaskSpec.PROGRAM)) {
            for (Map.Entry<String, String> sysctl : spec.all(TaskOption.SYSCTL)) {
                require(
                        sysctl.getKey().startsWith("net."),
                        "sysctl " + sysctl.getKey()
                                + " would affect the whole host: a program can set only net.* parameters");
            }
            for (TaskConfig config : spec.all(TaskOption.CONFIG)) {
                require(
                        !config.target().startsWith("/"),
                        "config " + config.source() + ", target " + config.target()
                                + ": a program's configs are always in " + TaskConfig.PROGRAM_DIRECTORY
                                + ", so specify only a file name");
            }
        }
    }

    private void placement(DesiredTasks tasks) {
        long length = 0;
        for (Constraint constraint : tasks.constraints()) {
            add(TextRules.singleLine("a constraint", constraint.toString()));
            length += constraint.toString().length();
        }
        for (String key : tasks.spread()) {
            add(TextRules.singleLine("a placement preference", key));
            length += key.length();
        }
        require(
                length <= MAX_PLACEMENT,
                "constraints and placement preferences have " + length + " characters in total: the maximum is "
                        + MAX_PLACEMENT);
    }

    private void delay(String what, Duration delay) {
        require(
                delay.compareTo(DesiredTasks.MAX_UPDATE_DELAY) <= 0,
                "the " + what + " delay of " + delay.toHours() + "h is too long: the maximum is "
                        + DesiredTasks.MAX_UPDATE_DELAY.toHours() + "h");
    }

    private void cpus(String what, double count) {
        require(count >= 0 && count <= MAX_CPUS, "the " + what + " must be between 0 and " + MAX_CPUS + " processors");
    }

    private void memory(String what, long bytes) {
        require(bytes >= 0 && bytes <= MAX_MEMORY, "the " + what + " must be between 0 and 256 TiB");
    }
}
