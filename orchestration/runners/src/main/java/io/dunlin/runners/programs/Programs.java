package io.dunlin.runners.programs;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.WorkloadEndpoints;
import io.dunlin.runners.output.OutputFile;
import io.dunlin.runners.output.OutputLog;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.spec.ProgramUsers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs tasks as host programs, each in its own network namespace and session, with a clean environment, and as the
 * {@link DefaultUser} unless they name one. Programs keep
 * running while the node is down, and the restarted node adopts them. Requires Linux, root, {@code ip} (iproute2) and
 * {@code setsid} (util-linux).
 *
 * @param directory the directory for each task's state and output
 */
public record Programs(Path directory) implements TaskRunner {
    private static final String NAMESPACE = "dunlin-";
    private static final Path NAMESPACES = Path.of("/run/netns"); // ip-netns(8)
    private static final Path NAMESPACE_FILES = Path.of("/etc/netns");
    private static final Limits LIMITS = new Limits(Path.of("/sys/fs/cgroup"));

    /** The maximum time to wait for a task's logger process to drain its pipe. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

    public Programs {
        // The path must be absolute, because the commands that launch a task do not run in the node's working
        // directory.
        directory = directory.toAbsolutePath();
    }

    /** Returns why this host cannot run programs, or empty if it can. */
    public static Optional<String> unavailableReason() {
        if (!Files.isDirectory(Path.of("/proc/self/ns"))) {
            return Optional.of("Linux is required");
        }
        if (!"root".equals(System.getProperty("user.name"))) {
            return Optional.of("root privileges are required");
        }
        return Stream.of("ip", "setsid", "dd")
                .filter(program -> HostCommand.find(program).isEmpty())
                .findFirst()
                .map(program -> "the program \"" + program + "\" is missing (Debian: iproute2, util-linux, coreutils)");
    }

    @Override
    public String kind() {
        return TaskSpec.PROGRAM;
    }

    @Override
    public Optional<String> waitsFor() {
        return unavailableReason();
    }

    private TaskFiles files(String task) {
        return new TaskFiles(directory.resolve(task));
    }

    // ------------------------------------------------------------------ starting

    @Override
    public RunningTask start(TaskOrder task) throws IOException, InterruptedException {
        Optional<RunningTask> adopted = adopt(task);
        if (adopted.isPresent()) {
            return adopted.get();
        }
        clean(task.id());
        ProgramSandbox.check(task.spec());
        if (!Files.isDirectory(workingDirectory(task))) {
            throw new IOException("this host has no directory " + workingDirectory(task));
        }
        String namespace = NAMESPACE + task.id();
        files(task.id()).create();
        WorkloadEndpoints endpoints = null;
        try {
            HostCommand.run("ip", "netns", "add", namespace);
            HostCommand.run("ip", "-n", namespace, "link", "set", "lo", "up");
            endpoints = WorkloadEndpoints.attach(
                    task.networks(),
                    EndpointSpec.named(task.name())
                            .namespace(NAMESPACES.resolve(namespace).toString()));
            return running(task, launch(task, endpoints), endpoints);
        } catch (IOException | RuntimeException e) {
            try {
                if (endpoints != null) {
                    endpoints.close();
                }
            } finally {
                clean(task.id());
            }
            throw e;
        }
    }

    /**
     * Reattaches a program that kept running while the node was down. The program's network namespace is looked up by
     * PID rather than by name. The name may not be visible, because the node may have restarted in a different mount
     * namespace. A program that has left no exit code, as after a power failure, counts as killed.
     */
    @Override
    public Optional<RunningTask> adopt(TaskOrder task) throws IOException {
        TaskFiles files = files(task.id());
        Optional<ProcessIdentity> started = files.started();
        if (started.isEmpty()) {
            return Optional.empty();
        }
        Optional<ProcessHandle> process = SessionLeader.find(started.get(), files);
        if (process.isPresent()) {
            if (started.get().isLegacy()) {
                files.saveProgram(ProcessIdentity.of(process.get()));
            }
            var endpoints = WorkloadEndpoints.attach(
                    task.networks(),
                    EndpointSpec.named(task.name()).pid(process.get().pid()));
            // If the process is still alive, the PID was its own while the namespace was opened.
            if (Processes.mayBeAlive(process.get())) {
                return Optional.of(
                        running(task, SessionLeader.adopted(Supervisor.of(task), process.get(), files), endpoints));
            }
            endpoints.close();
        }
        return Optional.of(new ExitedProgram(files.exitCode(SessionLeader.KILLED_EXIT_CODE), () -> clean(task.id())));
    }

    private RunningTask running(TaskOrder task, SessionLeader leader, WorkloadEndpoints endpoints) {
        var names = new NameFiles(task.spec(), files(task.id()));
        Path namespaceFiles = NAMESPACE_FILES.resolve(NAMESPACE + task.id());
        MountKeeper.start(Supervisor.of(task), task.name(), leader, () -> names.allMounts(namespaceFiles));
        return new ProgramTask(
                leader,
                endpoints,
                (command, hasPidNamespace) -> {
                    ProgramLauncher launcher = launcher(task, LIMITS.existing(task.id()));
                    return launcher.exec(
                            leader.identity(),
                            hasPidNamespace,
                            command,
                            environment(task, launcher),
                            workingDirectory(task));
                },
                task.spec().stopSignal().orElse("TERM"),
                () -> clean(task.id()));
    }

    private SessionLeader launch(TaskOrder task, WorkloadEndpoints endpoints) throws IOException {
        TaskSpec spec = task.spec();
        ProgramLauncher launcher = launcher(task, LIMITS.create(task.id(), spec));
        launcher.sandbox().checkUlimits();
        Map<String, String> environment = environment(task, launcher);
        if (launcher.user().isPresent()) {
            HostUser user = launcher.user().get();
            if (launcher.sandbox().hasDefaultUser()) {
                DefaultUser.check(user, spec.command(), workingDirectory(task), environment.getOrDefault("PATH", ""));
            }
            ProgramSandbox.permitNetworking(user, launcher.namespace());
        }
        ProgramSandbox.setSysctls(spec, launcher.namespace());
        new SecretFiles(task.id()).write(task);
        new NameFiles(spec, launcher.files())
                .write(
                        endpoints.endpoints().getFirst().spec(),
                        WorkloadEndpoints.nameservers(task.networks()),
                        NAMESPACE_FILES.resolve(launcher.namespace()));
        OutputBudget.DEFAULT.enforce(directory);
        Process process = launcher.start(spec.command(), environment, workingDirectory(task));
        return SessionLeader.of(process, launcher.files());
    }

    private ProgramLauncher launcher(TaskOrder task, List<Path> groups) throws IOException {
        TaskSpec spec = task.spec();
        TaskFiles files = files(task.id());
        return new ProgramLauncher(
                task.id(), files, NAMESPACE + task.id(), groups, ProgramSandbox.of(task.id(), spec, files), user(spec));
    }

    /** Returns the user to switch to. Root needs no switch, which a user namespace may forbid. */
    private static Optional<HostUser> user(TaskSpec spec) throws IOException {
        if (spec.user().isEmpty()) {
            return Optional.of(DefaultUser.find());
        }
        String name = spec.user().get();
        return name.equals(ProgramUsers.ROOT) ? Optional.empty() : Optional.of(HostUser.find(name));
    }

    private static Path workingDirectory(TaskOrder task) {
        return Path.of(task.spec().directory().orElse("/")).toAbsolutePath();
    }

    private static Map<String, String> environment(TaskOrder task, ProgramLauncher launcher) {
        String home = launcher.user().map(HostUser::home).orElse("/root");
        var environment = new TreeMap<>(Map.of("PATH", HostCommand.PATH, "LANG", "C.UTF-8", "HOME", home));
        environment.put("PWD", workingDirectory(task).toString());
        launcher.sandbox().hostname().ifPresent(name -> environment.put("HOSTNAME", name));
        environment.put("DUNLIN_TASK", task.name());
        for (String variable : task.spec().environment()) {
            int equals = variable.indexOf('=');
            environment.put(variable.substring(0, equals), variable.substring(equals + 1));
        }
        environment.put(TaskProcesses.variable(), task.id());
        return environment;
    }

    // ------------------------------------------------------------------ stopping

    /**
     * Kills a task's processes, then removes its network namespace, cgroups, secrets, configs and process state. Its output is
     * kept.
     */
    private void clean(String task) throws IOException {
        release(task);
        files(task).deleteProcessState();
    }

    /** Like {@link #clean}, but keeps the process state, from which {@link #adopt} reads the exit code. */
    private void release(String task) throws IOException {
        String namespace = NAMESPACE + task;
        new TaskProcesses(task, namespace).kill();
        Optional<ProcessIdentity> logger = files(task).logger();
        if (logger.isPresent()) {
            logger.get().process().ifPresent(Programs::drain);
        }
        if (Files.exists(NAMESPACES.resolve(namespace))) {
            HostCommand.run("ip", "netns", "del", namespace);
        }
        LIMITS.remove(task);
        new SecretFiles(task).remove();
    }

    /**
     * Waits for a logger process to write the program's last lines of output, which usually explain a failure. Kills
     * the logger if it does not exit in time.
     */
    private static void drain(ProcessHandle logger) {
        var _ = logger.onExit()
                .completeOnTimeout(logger, DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (logger.isAlive()) {
            List<ProcessHandle> children = logger.descendants().toList();
            logger.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /**
     * Stops a program that has not been adopted, with its stop signal and grace period. Its exit code is kept only if
     * it had exited already, because an interrupted program must not count as successful.
     */
    public void stopUnadopted(String task, TaskSpec spec) throws IOException, InterruptedException {
        TaskFiles files = files(task);
        Optional<ProcessIdentity> started = files.started();
        if (started.isEmpty()) {
            return;
        }
        Optional<ProcessHandle> process = SessionLeader.find(started.get(), files);
        if (process.isPresent()) {
            SessionLeader leader = SessionLeader.adopted(Supervisor.standalone(), process.get(), files);
            TaskProcesses.signalGroup(leader.pid(), spec.stopSignal().orElse("TERM"));
            var _ = SessionLeader.completesWithin(leader.ended(), spec.stopGrace());
            clean(task);
        } else {
            release(task);
        }
    }

    @Override
    public void sweep(Set<String> wanted) throws IOException {
        sweep(wanted, Set.of());
    }

    @Override
    public void sweep(Set<String> wanted, Set<String> finished) throws IOException {
        List<String> stale = TaskFiles.tasksIn(directory).stream()
                .filter(task -> !wanted.contains(task))
                .toList();
        IOException failure = null;
        for (String task : stale) {
            try {
                sweep(task, finished.contains(task));
            } catch (IOException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void sweep(String task, boolean keepsOutput) throws IOException {
        if (!keepsOutput) {
            clean(task);
            files(task).remove();
        } else if (files(task).started().isPresent() || Files.exists(NAMESPACES.resolve(NAMESPACE + task))) {
            clean(task);
        }
    }

    @Override
    public Optional<LogPage> logs(String task, LogQuery query) throws IOException {
        return new OutputLog(new OutputFile(files(task).output())).page(query);
    }

    @Override
    public void forget(String task) throws IOException {
        if (Files.isDirectory(files(task).directory())) {
            clean(task);
            files(task).remove();
        }
    }
}
