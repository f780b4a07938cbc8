package io.dunlin.cli;

import io.dunlin.cli.service.DockerLogins;
import io.dunlin.cli.service.PolicyFlags;
import io.dunlin.daemon.api.spec.RegistryLogin;
import io.dunlin.daemon.api.spec.TaskPlacement;
import io.dunlin.daemon.api.spec.TaskProcess;
import io.dunlin.daemon.api.spec.TaskRollout;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The task options that {@code service create} and {@code service update} share, apart from the
 * {@linkplain io.dunlin.cli.service.TaskFlags generated ones}. An absent option leaves its setting
 * unchanged.
 */
final class TaskOptions {
    @Option(
            names = "--replicas",
            paramLabel = "COUNT",
            description = "Set the number of tasks, or the number that a job must complete. Default: 1.")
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
            names = "--max-concurrent",
            paramLabel = "COUNT",
            description = "Set how many tasks of a replicated job run at a time. Default: all.")
    private @Nullable Integer maxConcurrent;

    @Option(
            names = "--with-registry-auth",
            description = "Send the swarm the credentials that \"docker login\" has stored for the image's registry.")
    private boolean sendsRegistryLogin;

    @Mixin
    private PolicyFlags updates = PolicyFlags.forUpdates();

    @Mixin
    private PolicyFlags rollbacks = PolicyFlags.forRollbacks();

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
            Replicas.Mode mode, List<String> constraints, List<String> withoutConstraints, List<String> preferences) {
        return new TaskPlacement(
                replicas,
                mode == Replicas.Mode.GLOBAL || mode == Replicas.Mode.GLOBAL_JOB,
                constraints,
                withoutConstraints,
                spread(preferences),
                maxPerNode,
                reservedCpus,
                reservedMemory,
                mode == Replicas.Mode.REPLICATED_JOB || mode == Replicas.Mode.GLOBAL_JOB,
                maxConcurrent);
    }

    TaskRollout rollout() {
        return updates.change();
    }

    /** Returns the change to the rollback policy, or null if there is none. */
    @Nullable
    TaskRollout rollbackPolicy() {
        TaskRollout change = rollbacks.change();
        return change.equals(TaskRollout.NONE) ? null : change;
    }

    boolean sendsRegistryLogin() {
        return sendsRegistryLogin;
    }

    /**
     * Returns the credentials to send, or null if {@code --with-registry-auth} is absent or the user has none. As in
     * Docker, the latter is not an error, because the image may be public.
     *
     * @param image the service's image, or null if it runs none
     */
    @Nullable
    RegistryLogin registryLogin(@Nullable String image, Consumer<String> warnings) {
        if (!sendsRegistryLogin) {
            return null;
        }
        if (image == null) {
            throw new BadInput("--with-registry-auth applies only to a service that runs an image: remove it");
        }
        var logins = new DockerLogins(System.getenv());
        Optional<RegistryLogin> login = logins.find(image);
        if (login.isEmpty()) {
            warnings.accept("warning: " + logins.file() + " has no credentials for " + DockerLogins.registry(image)
                    + ": run \"docker login\" first if the image is private");
        }
        return login.orElse(null);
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
