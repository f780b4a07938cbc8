package io.dunlin.swarm.programs;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskOutput;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.programs.TaskFiles.Started;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Runs programs of the host, each in a network namespace and a session of its own, with a clean environment. They outlive a node that is killed, and are found again. Needs Linux, root,
 * {@code ip} (iproute2) and {@code setsid} (util-linux).
 *
 * @param directory for what is kept of each task
 */
public record Programs(Path directory) implements TaskRunner {
    private static final String NAMESPACE = "dunlin-";
    private static final Path NAMESPACES = Path.of("/run/netns"); // ip-netns(8)
    private static final Path CONTROL_GROUPS = Path.of("/sys/fs/cgroup");
    private static final int EXIT_OF_KILLED = 137; // 128 + SIGKILL, as shells count
    private static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /** Enters control groups, which the program's own view of the host does not show, and then the namespace. */
    private static final String ENTER = """
            namespace=$1; shift
            while [ "$1" != -- ]; do echo $$ > "$1" || exit 125; shift; done; shift
            exec ip netns exec "$namespace" "$@"
            """;

    /**
     * Waits for the program to tell how it ended, which a node that was started anew could not ask the kernel for. A handler keeps the shell there while a signal to the whole session ends the
     * program; the program itself starts without it.
     */
    private static final String RUN = """
            status=$1; shift
            trap : HUP INT QUIT TERM USR1 USR2
            "$@"
            echo $? > "$status.new" && mv "$status.new" "$status"
            """;

    /** Shows a task its secrets. Nobody else sees the mount, as {@code ip netns exec} has made a mount namespace (ip-netns(8)). The task's own PATH may lack the tools. */
    private static final String SHOW_SECRETS = """
            (PATH=$1; mkdir -p -m 755 "$3" && mount --bind -o ro "$2" "$3") || exit 125
            shift 3; exec "$@"
            """;

    /** Says why this host runs no programs; empty: it does. */
    public static Optional<String> obstacle() {
        if (!Files.isDirectory(Path.of("/proc/self/ns"))) {
            return Optional.of("they need Linux");
        }
        if (!"root".equals(System.getProperty("user.name"))) {
            return Optional.of("they need root");
        }
        return Stream.of("ip", "setsid")
                .filter(program -> !isInstalled(program))
                .findFirst()
                .map(program -> "the program \"" + program + "\" is missing (Debian: iproute2, util-linux)");
    }

    private static boolean isInstalled(String program) {
        String path = System.getenv().getOrDefault("PATH", PATH) + File.pathSeparator + PATH;
        return Stream.of(path.split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    @Override
    public String kind() {
        return TaskSpec.PROGRAM;
    }

    private TaskFiles files(String task) {
        return new TaskFiles(directory.resolve(task));
    }

    // ------------------------------------------------------------------ begins

    @Override
    public RunningTask start(TaskOrder task) throws IOException, InterruptedException {
        TaskFiles files = files(task.id());
        Optional<Started> before = files.started();
        if (before.flatMap(Started::process).isPresent()) {
            return find(task, files, before.get());
        }
        if (before.isPresent() && Files.exists(files.status())) { // it ended while no node was there
            return new EndedProgram(files.exitCode(EXIT_OF_KILLED), () -> clean(task.id()));
        }
        clean(task.id());
        Path workplace = Path.of(task.spec().directory().orElse("/"));
        if (!Files.isDirectory(workplace)) {
            throw new IOException("this host has no directory " + workplace);
        }
        String namespace = NAMESPACE + task.id();
        Files.createDirectories(files.directory());
        Endpoint endpoint = null;
        try {
            HostCommand.run("ip", "netns", "add", namespace);
            HostCommand.run("ip", "-n", namespace, "link", "set", "lo", "up");
            endpoint = attach(
                    task.network(),
                    EndpointSpec.named(task.name())
                            .namespace(NAMESPACES.resolve(namespace).toString()));
            Process process = launch(task, namespace, workplace, files);
            files.keep(Started.of(process.toHandle()));
            return running(task, process.toHandle(), process.onExit().thenApply(Process::exitValue), endpoint, files);
        } catch (IOException | RuntimeException e) {
            if (endpoint != null) {
                endpoint.close();
            }
            clean(task.id());
            throw e;
        }
    }

    /** @param exit completes with the exit code of the task's shell, which counts if that has written none */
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

    /** Gives a program its network back that outlived the node. It is reached by its process: whoever started the node may see no names of namespaces that were given before. */
    private RunningTask find(TaskOrder task, TaskFiles files, Started started) throws IOException {
        ProcessHandle process = started.process().orElseThrow(() -> new IOException("it has ended meanwhile"));
        Endpoint endpoint =
                attach(task.network(), EndpointSpec.named(task.name()).pid(started.pid()));
        return running(task, process, process.onExit().thenApply(_ -> EXIT_OF_KILLED), endpoint, files);
    }

    /** Attaches a task, with a way to the outside unless its network is internal. */
    public static Endpoint attach(OverlayNetwork network, EndpointSpec endpoint) throws IOException {
        return network.attach(
                endpoint, network.spec().isInternal() ? EndpointOptions.DEFAULT : EndpointOptions.DEFAULT.gateway());
    }

    private Process launch(TaskOrder task, String namespace, Path workplace, TaskFiles files) throws IOException {
        TaskSpec spec = task.spec();
        var command = new ArrayList<>(List.of("setsid", "sh", "-c", ENTER, "sh", namespace));
        new Limits(CONTROL_GROUPS)
                .make(task.id(), spec).stream().map(Path::toString).forEach(command::add);
        command.add("--");
        if (!spec.secrets().isEmpty()) {
            var secrets = new SecretFiles(task.id());
            secrets.write(task);
            command.addAll(List.of(
                    "sh", "-c", SHOW_SECRETS, "sh", PATH, secrets.directory().toString(), TaskSecret.DIRECTORY));
        }
        command.addAll(List.of("sh", "-c", RUN, "sh", files.status().toString()));
        Map<String, String> environment = environment(task);
        if (spec.user().isPresent()) {
            HostUser user = HostUser.find(spec.user().get());
            environment.putIfAbsent("HOME", user.home());
            command.addAll(user.prefix());
        }
        environment.putIfAbsent("HOME", "/root");
        command.addAll(spec.command());
        files.cutOutput();
        var builder = new ProcessBuilder(command)
                .directory(workplace.toFile())
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(files.output().toFile()));
        builder.environment().clear(); // what the node was given is not the tasks'
        builder.environment().putAll(environment);
        return builder.start();
    }

    private static Map<String, String> environment(TaskOrder task) {
        var environment = new HashMap<>(Map.of("PATH", PATH, "LANG", "C.UTF-8", "DUNLIN_TASK", task.name()));
        for (String variable : task.spec().environment()) {
            int equals = variable.indexOf('=');
            environment.put(variable.substring(0, equals), variable.substring(equals + 1));
        }
        environment.put(TaskProcesses.variable(), task.id());
        return environment;
    }

    // ------------------------------------------------------------------ ends

    /** Removes all but a task's output, after its processes. */
    private void clean(String task) throws IOException {
        String namespace = NAMESPACE + task;
        new TaskProcesses(task, namespace).kill();
        if (Files.exists(NAMESPACES.resolve(namespace))) {
            HostCommand.run("ip", "netns", "del", namespace);
        }
        new Limits(CONTROL_GROUPS).remove(task);
        new SecretFiles(task).remove();
        files(task).forgetProgram();
    }

    @Override
    public void sweep(Set<String> wanted) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        List<String> there;
        try (Stream<Path> tasks = Files.list(directory)) {
            there = tasks.map(each -> each.getFileName().toString())
                    .filter(task -> !wanted.contains(task))
                    .toList();
        }
        for (String task : there) {
            clean(task);
            files(task).remove();
        }
    }

    @Override
    public TaskOutput output(String task, String position, int lines, int mostBytes) throws IOException {
        Path output = files(task).output();
        return Files.exists(output) ? new OutputFile(output).read(position, lines, mostBytes) : TaskOutput.NOTHING;
    }

    @Override
    public void forget(String task) throws IOException {
        clean(task);
        files(task).remove();
    }
}
