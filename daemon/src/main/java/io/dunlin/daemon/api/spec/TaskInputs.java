package io.dunlin.daemon.api.spec;

import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.TaskConfig;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The part of a {@link TaskChange} that adds and removes environment variables, bind mounts and secrets. Removals are applied before additions.
 *
 * @param environment the variables to set, each as {@code NAME=VALUE}
 * @param withoutEnvironment the names of the variables to remove
 * @param mounts the bind mounts to add, each as {@code /SOURCE:/TARGET[:ro]}
 * @param withoutMounts the targets of the mounts to remove, including those of {@link TaskOption#MOUNT}
 * @param secrets the secrets to add, as {@link TaskSecret#parse} reads them
 * @param withoutSecrets the names of the secrets to remove
 */
public record TaskInputs(
        @Confidential List<String> environment,
        List<String> withoutEnvironment,
        List<String> mounts,
        List<String> withoutMounts,
        List<String> secrets,
        List<String> withoutSecrets) {
    public static final TaskInputs NONE = adding(List.of(), List.of(), List.of());

    /**
     * Matches an environment variable with a mistyped separator: a name followed by a colon or a space instead of "=".
     * Error messages quote only the matched name. Input that does not match is never quoted, because it may be a bare
     * secret value.
     */
    private static final Pattern MISTYPED_VARIABLE = Pattern.compile("([A-Z][A-Z0-9_]*)[: ].*", Pattern.DOTALL);

    /** Returns a change that only adds environment variables, mounts and secrets. */
    public static TaskInputs adding(List<String> environment, List<String> mounts, List<String> secrets) {
        return new TaskInputs(environment, List.of(), mounts, List.of(), secrets, List.of());
    }

    TaskSpec applyTo(TaskSpec before) {
        return applyMounts(applyEnvironment(applySecrets(before)));
    }

    private TaskSpec applySecrets(TaskSpec before) {
        TaskSpec spec = before;
        List<String> current = before.secrets().stream().map(TaskSecret::source).toList();
        for (String name : withoutSecrets) {
            if (!current.contains(name)) {
                throw new BadInput(
                        "cannot remove secret " + name + ": the service does not use it (it uses " + current + ")");
            }
            spec = spec.noSecret(name);
        }
        List<TaskSecret> added = secrets.stream().map(TaskSecret::parse).toList();
        requireDistinct("secrets", added.stream().distinct().map(TaskSecret::path));
        for (TaskSecret secret : added) {
            spec = spec.secret(secret);
        }
        return spec;
    }

    private TaskSpec applyEnvironment(TaskSpec before) {
        TaskSpec spec = before;
        for (String name : withoutEnvironment) {
            spec = spec.noEnvironment(name);
        }
        for (int i = 0; i < environment.size(); i++) {
            String variable = environment.get(i);
            int equals = variable.indexOf('=');
            Matcher mistyped = MISTYPED_VARIABLE.matcher(equals < 0 ? variable : variable.substring(0, equals));
            // Check for a mistyped separator even if the string contains "=". That character may be Base64 padding in
            // the value rather than the separator.
            if (equals < 0 || mistyped.matches()) {
                throw new BadInput(
                        "environment variable " + (mistyped.matches() ? mistyped.group(1) : "number " + (i + 1))
                                + " has no \"=\" after its name: expected NAME=VALUE");
            }
            spec = spec.environment(variable.substring(0, equals), variable.substring(equals + 1));
        }
        return spec;
    }

    private TaskSpec applyMounts(TaskSpec before) {
        TaskSpec spec = before;
        for (String target : withoutMounts) {
            spec = withoutPlainMount(spec, target).remove(TaskOption.MOUNT, normalize(target));
        }
        if (!mounts.isEmpty() && !before.kind().equals(TaskSpec.IMAGE)) {
            throw new BadInput(
                    "mounts apply only to images, because a program uses its host's file system: remove the mount "
                            + mounts.getFirst());
        }
        for (String mount : mounts) {
            if (!spec.mounts().contains(mount)) {
                String target = targetOf(spec.mount(mount).mounts().getLast()); // Validates the mount.
                spec = withoutPlainMount(spec, target)
                        .remove(TaskOption.MOUNT, normalize(target))
                        .mount(mount);
            }
        }
        return spec;
    }

    /** Rejects a change that adds two mounts or configs at one path, because the second would silently replace the first. */
    void requireDistinctTargets(TaskOptionChange options) {
        requireDistinct(
                "mounts",
                Stream.concat(
                        mounts.stream().filter(mount -> mount.contains(":")).map(mount -> normalize(targetOf(mount))),
                        options.values(TaskOption.MOUNT).stream().map(TaskMount::target)));
        requireDistinct(
                "configs", options.values(TaskOption.CONFIG).stream().distinct().map(TaskConfig::target));
    }

    private static void requireDistinct(String what, Stream<String> targets) {
        var seen = new HashSet<String>();
        targets.filter(target -> !seen.add(target)).findFirst().ifPresent(target -> {
            throw new BadInput("two " + what + " have the target " + target + ": remove one");
        });
    }

    /** Returns whether the tasks already have a mount in the short form, and this change does not remove it. */
    boolean keepsPlainMount(TaskSpec before, TaskMount mount) {
        return mount.type() == TaskMount.Type.BIND
                && mount.propagation().isEmpty()
                && withoutMounts.stream().map(TaskInputs::normalize).noneMatch(mount.target()::equals)
                && before.mounts().stream()
                        .anyMatch(plain -> plain.startsWith(mount.source() + ":")
                                && normalize(targetOf(plain)).equals(mount.target())
                                && plain.endsWith(":ro") == mount.isReadOnly());
    }

    /** Removes the plain bind mounts at a path. A specification without any is returned unchanged. */
    static TaskSpec withoutPlainMount(TaskSpec before, String target) {
        TaskSpec spec = before;
        for (String mount : before.mounts()) {
            if (normalize(targetOf(mount)).equals(normalize(target))) {
                spec = spec.noMount(targetOf(mount));
            }
        }
        return spec;
    }

    private static String targetOf(String mount) {
        return mount.split(":", -1)[1];
    }

    /** Removes repeated and trailing slashes. */
    private static String normalize(String path) {
        return path.replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
    }
}
