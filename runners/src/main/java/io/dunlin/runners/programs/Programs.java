package io.dunlin.runners.programs;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.runners.programs.TaskFiles.Started;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskOutput;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs tasks as host programs, each in its own network namespace and session, with a clean environment. Programs keep
 * running if the node is killed, and the restarted node adopts them. Requires Linux, root, {@code ip} (iproute2) and
 * {@code setsid} (util-linux).
 *
 * @param directory the directory for each task's state and output
 */
public record Programs(Path directory) implements TaskRunner {
    private static final String NAMESPACE = "dunlin-";
    private static final Path NAMESPACES = Path.of("/run/netns"); // ip-netns(8)
    private static final Path CGROUP_ROOT = Path.of("/sys/fs/cgroup");
    private static final int KILLED_EXIT_CODE = 137; // 128 + SIGKILL, as shells report it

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
        TaskFiles files = files(task.id());
        Optional<Started> before = files.started();
        if (before.flatMap(Started::process).isPresent()) {
            return adopt(task, files, before.get());
        }
        if (before.isPresent() && Files.exists(files.status())) { // the program exited while the node was not running
            return new ExitedProgram(files.exitCode(KILLED_EXIT_CODE), () -> clean(task.id()));
        }
        clean(task.id());
        Path workingDirectory = Path.of(task.spec().directory().orElse("/")).toAbsolutePath();
        if (!Files.isDirectory(workingDirectory)) {
            throw new IOException("this host has no directory " + workingDirectory);
        }
        String namespace = NAMESPACE + task.id();
        files.create();
        Endpoint endpoint = null;
        try {
            HostCommand.run("ip", "netns", "add", namespace);
            HostCommand.run("ip", "-n", namespace, "link", "set", "lo", "up");
            endpoint = attach(
                    task.network(),
                    EndpointSpec.named(task.name())
                            .namespace(NAMESPACES.resolve(namespace).toString()));
            Process process = launch(task, namespace, workingDirectory, files);
            return running(task, process.toHandle(), process.onExit().thenApply(Process::exitValue), endpoint, files);
        } catch (IOException | RuntimeException e) {
            if (endpoint != null) {
                endpoint.close();
            }
            clean(task.id());
            throw e;
        }
    }

    /**
     * Returns the handle for a running program.
     *
     * @param exit completes with the supervising shell's exit code. That code is the fallback if the shell did not
     *     record the program's own exit code
     */
    private RunningTask running(
            TaskOrder task,
            ProcessHandle process,
            CompletableFuture<Integer> exit,
            Endpoint endpoint,
            TaskFiles files) {
        return new ProgramTask(
                process,
                exit.thenApply(files::exitCode),
                endpoint,
                (network, pid) ->
                        attach(network, EndpointSpec.named(task.name()).pid(pid)),
                task.spec().stopSignal().orElse("TERM"),
                files,
                () -> clean(task.id()));
    }

    /**
     * Reattaches a program that kept running while the node was down. The program's network namespace is looked up by
     * PID rather than by name. The name may not be visible, because the node may have restarted in a different mount
     * namespace.
     */
    private RunningTask adopt(TaskOrder task, TaskFiles files, Started started) throws IOException {
        ProcessHandle process = started.process()
                .orElseThrow(() -> new IOException("the program exited before it could be reattached"));
        Endpoint endpoint =
                attach(task.network(), EndpointSpec.named(task.name()).pid(started.pid()));
        return running(task, process, process.onExit().thenApply(_ -> KILLED_EXIT_CODE), endpoint, files);
    }

    /** Attaches a task's endpoint, with a gateway for external traffic unless the network is internal. */
    public static Endpoint attach(OverlayNetwork network, EndpointSpec endpoint) throws IOException {
        return network.attach(
                endpoint, network.spec().isInternal() ? EndpointOptions.DEFAULT : EndpointOptions.DEFAULT.gateway());
    }

    private Process launch(TaskOrder task, String namespace, Path workingDirectory, TaskFiles files)
            throws IOException {
        TaskSpec spec = task.spec();
        List<Path> groups = new Limits(CGROUP_ROOT).create(task.id(), spec);
        var secrets = new SecretFiles(task.id());
        secrets.write(task);
        Optional<HostUser> user =
                spec.user().isPresent() ? Optional.of(HostUser.find(spec.user().get())) : Optional.empty();
        OutputBudget.DEFAULT.enforce(directory);
        var launcher = new ProgramLauncher(
                task.id(),
                files,
                namespace,
                groups,
                spec.secrets().isEmpty() ? Optional.empty() : Optional.of(secrets.directory()),
                user);
        String home = user.map(HostUser::home).orElse("/root");
        return launcher.start(spec.command(), environment(task, home, workingDirectory), workingDirectory);
    }

    private static Map<String, String> environment(TaskOrder task, String home, Path workingDirectory) {
        var environment = new TreeMap<>(Map.of("PATH", HostCommand.PATH, "LANG", "C.UTF-8", "HOME", home));
        environment.put("PWD", workingDirectory.toString());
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
     * Kills a task's processes, then removes its network namespace, cgroups, secrets and process state. Its output is
     * kept.
     */
    private void clean(String task) throws IOException {
        String namespace = NAMESPACE + task;
        new TaskProcesses(task, namespace).kill();
        files(task).logger().flatMap(Started::process).ifPresent(Programs::drain);
        if (Files.exists(NAMESPACES.resolve(namespace))) {
            HostCommand.run("ip", "netns", "del", namespace);
        }
        new Limits(CGROUP_ROOT).remove(task);
        new SecretFiles(task).remove();
        files(task).deleteProcessState();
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

    @Override
    public void sweep(Set<String> wanted) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        List<String> stale;
        try (Stream<Path> tasks = Files.list(directory)) {
            stale = tasks.map(each -> each.getFileName().toString())
                    .filter(task -> !wanted.contains(task))
                    .toList();
        }
        for (String task : stale) {
            clean(task);
            files(task).remove();
        }
    }

    @Override
    public TaskOutput output(String task, String position, int lines, int mostBytes) throws IOException {
        return new OutputFile(files(task).output()).read(position, lines, mostBytes);
    }

    @Override
    public void forget(String task) throws IOException {
        clean(task);
        files(task).remove();
    }
}
