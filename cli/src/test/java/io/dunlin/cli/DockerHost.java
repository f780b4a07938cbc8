package io.dunlin.cli;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A host that runs a Docker daemon and a node as its network plugin. It has its own network and PID namespaces and its
 * own /run, so all default paths apply. When its init process exits, all its processes are killed.
 * <pre>
 * container eth0 ─ TUN ─ node ─ u0 192.168.39.N ─┬─ other hosts
 *                         ↑
 *       dockerd ── /run/docker/plugins/dunlin.sock
 * </pre>
 */
final class DockerHost implements AutoCloseable {
    static final String EXTERNAL_NAME = "outside.example";
    static final String EXTERNAL_ADDRESS = "192.0.2.80";

    /** The timeout for a command, long enough to start a daemon or a container on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The host's init script. The shell keeps running to reap orphaned processes. */
    private static final String INIT_SCRIPT = "mount -t tmpfs tmpfs /run && echo ready && while :; do sleep 1000; done";

    private final int number;
    private final Path disk;
    private final Path key;
    private final String cgroup;
    private final Process namespaceProcess;
    private final long initPid;
    private @Nullable Process node;
    private @Nullable Process daemon;
    private List<String> client = List.of("docker");

    /**
     * Creates the host without starting a node or a daemon.
     *
     * @param directory the directory that all hosts of the test share
     * @param number the host number, which determines the host's name and address
     */
    DockerHost(NamespaceLab lab, Path directory, int number) throws IOException {
        this.number = number;
        this.disk = Files.createDirectory(directory.resolve("h" + number));
        this.key = directory.resolve("cluster.keys");
        if (Files.notExists(key)) {
            Files.writeString(key, "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=");
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        }
        lab.host("h" + number, address() + "/24");
        Path network = lab.path("h" + number);
        this.cgroup = String.valueOf(network.getFileName());
        this.namespaceProcess = new ProcessBuilder(
                        "nsenter",
                        "--net=" + network,
                        "unshare",
                        "--mount",
                        "--pid",
                        "--uts",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        "sh",
                        "-c",
                        INIT_SCRIPT)
                .redirectError(log("world").toFile())
                .start();
        if (!"ready".equals(namespaceProcess.inputReader().readLine())) {
            namespaceProcess.destroyForcibly().onExit().join();
            throw new IOException("cannot create the host's namespaces: " + Files.readString(log("world")));
        }
        this.initPid = namespaceProcess.children().findFirst().orElseThrow().pid();
    }

    /** Returns the reason why this machine cannot run such a host, if any, for use in a test assumption. */
    static Optional<String> obstacle(String... programs) {
        return NamespaceLab.obstacle(
                Stream.concat(Stream.of("dockerd", "docker", "nsenter", "busybox"), Stream.of(programs))
                        .toArray(String[]::new));
    }

    String address() {
        return "192.168.39." + number;
    }

    /** Returns the host's root directory, as seen from outside its mount namespace. */
    Path root() {
        return Path.of("/proc", String.valueOf(initPid), "root");
    }

    private Path log(String program) {
        return disk.resolve(program + ".log");
    }

    private List<String> inside(List<String> command) {
        var all = new ArrayList<>(
                List.of("nsenter", "--target", String.valueOf(initPid), "--net", "--mount", "--pid", "--uts"));
        all.addAll(command);
        return all;
    }

    private Process start(String program, List<String> command) {
        try {
            return new ProcessBuilder(inside(command))
                    .redirectErrorStream(true)
                    .redirectOutput(
                            ProcessBuilder.Redirect.appendTo(log(program).toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Gives the host its own resolv.conf. Must be called before the node and the daemon start. */
    void useNameServer(String server) throws IOException {
        Path file = Files.writeString(disk.resolve("resolv.conf"), "nameserver " + server + "\n");
        run("mount", "--bind", file.toString(), "/etc/resolv.conf").orFail();
    }

    /**
     * Configures the host as systemd-resolved does, with dnsmasq as the stub resolver. It resolves only
     * {@link #EXTERNAL_NAME}, and also serves other hosts at {@link #address}.
     */
    void useStubResolver() throws IOException {
        useNameServer("127.0.0.53");
        run(
                        "sh",
                        "-c",
                        "mkdir -p /run/systemd/resolve && echo nameserver " + address()
                                + " >/run/systemd/resolve/resolv.conf")
                .orFail();
        var _ = start(
                "dnsmasq",
                List.of(
                        "dnsmasq",
                        "--no-daemon",
                        "--conf-file=/dev/null",
                        "--no-resolv",
                        "--no-hosts",
                        "--log-queries",
                        "--bind-interfaces",
                        "--listen-address=127.0.0.53," + address(),
                        "--host-record=" + EXTERNAL_NAME + "," + EXTERNAL_ADDRESS,
                        "--local=/#/"));
        Await.await(() -> logText("dnsmasq"), () -> logText("dnsmasq").contains("started"));
    }

    /** Returns the log of the stub resolver, which has a line for each query. */
    String stubResolverLog() {
        return logText("dnsmasq");
    }

    /** Starts the node, which joins the first host's node, and waits until it is ready. */
    void startNode() throws IOException {
        Path file = Files.writeString(disk.resolve("node.yaml"), """
                node: h%d
                dataPath: {address: %s}
                gossip: {join: [192.168.39.1], keyFile: %s}
                docker: true
                """.formatted(number, address(), key));
        startNode("is ready", "--config", file.toString());
    }

    /** Appends text to the configuration file and reloads it. */
    void reload(String more) throws IOException {
        Files.writeString(disk.resolve("node.yaml"), more + "\n", StandardOpenOption.APPEND);
        overlay("reload");
    }

    /**
     * Starts a node without a configuration file, and waits until its log contains the given text. The node rejoins its
     * swarm, or waits for one.
     */
    void startSwarmNode(String readyText, String... options) throws IOException {
        startNode(
                readyText,
                Stream.concat(Stream.of("--docker", "--name", "h" + number), Stream.of(options))
                        .toArray(String[]::new));
    }

    /**
     * Starts an application that embeds a node, instead of {@code overlay-node run}. Returns its process once it has
     * printed the given text.
     */
    Process startEmbeddedNode(String readyText, Class<?> main, String... arguments) {
        Process started = start("node", OwnProgram.of(main, arguments));
        node = started;
        Await.await(this::logTail, () -> nodeLog().contains(readyText));
        return started;
    }

    private void startNode(String readyText, String... arguments) throws IOException {
        Files.deleteIfExists(log("node"));
        // A build that runs in the background ignores SIGINT, and its child processes would inherit that.
        var command = new ArrayList<>(List.of("env", "--default-signal=INT"));
        command.addAll(
                OwnProgram.command("run", "--state", disk.resolve("state").toString()));
        command.addAll(List.of(arguments));
        node = start("node", command);
        Await.await(this::logTail, () -> logText("node").contains(readyText));
    }

    /** Runs an overlay-node command on the host and returns its output. */
    String overlay(String... arguments) {
        return run(OwnProgram.command(arguments).toArray(String[]::new))
                .orFail()
                .output();
    }

    /** Sends a signal to the node, and waits until it has exited. */
    void stopNode(String signal) {
        Process running = Objects.requireNonNull(node);
        long pid = running.children().findFirst().orElseThrow().pid();
        Program.run(TIMEOUT, List.of("kill", "-" + signal, String.valueOf(pid))).orFail();
        Await.await(this::logTail, () -> !running.isAlive());
    }

    /** Kills the node with SIGKILL, as in a power failure. */
    void killNode() {
        kill(node);
        node = null;
    }

    /** Starts the Docker daemon with live restore, and waits until it accepts requests. */
    void startDaemon() {
        startDaemon(List.of("dockerd", "--live-restore"));
    }

    /** Starts Debian's Docker daemon without live restore, so that it can enter swarm mode. */
    void startSwarmDaemon(String... options) {
        startDaemon(Stream.concat(Stream.of("/usr/sbin/dockerd"), Stream.of(options))
                .toList());
    }

    private void startDaemon(List<String> program) {
        var command = new ArrayList<>(program);
        command.addAll(List.of(
                "--data-root=" + disk.resolve("docker"),
                "--exec-root=/run/docker",
                "--pidfile=/run/docker.pid",
                "--host=unix:///run/docker.sock",
                "--cgroup-parent=/" + cgroup));
        if (program.stream().noneMatch(option -> option.startsWith("--bip="))) {
            command.add("--bridge=none");
        }
        if (!program.contains("--iptables=true")) {
            command.add("--iptables=false");
        }
        daemon = start("dockerd", command);
        Await.await(this::logTail, () -> run("docker", "info").status() == 0);
    }

    /** Starts Podman's service instead of the Docker daemon. Later calls to {@link #docker} use Podman. */
    void startPodman() throws IOException {
        Path settings = Files.writeString(disk.resolve("containers.conf"), """
                [containers]
                default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
                [engine]
                cgroup_manager = "cgroupfs"
                events_logger = "file"
                lock_type = "file"
                runtime = "runc"
                """);
        client = List.of(
                "env",
                "CONTAINERS_CONF=" + settings,
                "podman",
                "--root=" + disk.resolve("docker"),
                "--storage-driver=vfs",
                "--network-config-dir=" + disk.resolve("net.d"));
        run("mkdir", "/run/podman").orFail();
        daemon = start(
                "dockerd",
                Stream.concat(client.stream(), Stream.of("system", "service", "--time=0"))
                        .toList());
        Await.await(
                this::logTail,
                () -> run("test", "-S", "/run/podman/podman.sock").status() == 0);
    }

    void killDaemon() {
        kill(daemon);
        daemon = null;
        run("rm", "-f", "/run/docker.pid");
    }

    private static void kill(@Nullable Process process) {
        // With --pid, nsenter runs the program as its child. The program's own children keep running.
        if (process != null) {
            List<ProcessHandle> programs = process.children().toList();
            programs.forEach(ProcessHandle::destroyForcibly);
            // Like a supervisor, wait until the program has released its ports and devices.
            Await.await(() -> programs.stream().noneMatch(ProcessHandle::isAlive));
            process.destroyForcibly().onExit().join();
        }
    }

    /** Builds and imports a busybox image, since no registry is available. */
    void importBusybox() throws IOException {
        Path root = disk.resolve("image");
        Path programs = Files.createDirectories(root.resolve("bin"));
        Files.createDirectories(root.resolve("tmp"));
        Files.copy(Path.of("/bin/busybox"), programs.resolve("busybox"));
        for (String name : List.of(
                "sh", "sleep", "cat", "echo", "nc", "httpd", "wget", "nslookup", "ip", "timeout", "mkdir", "chmod")) {
            Files.createSymbolicLink(programs.resolve(name), Path.of("busybox"));
        }
        String archive = disk.resolve("image.tar").toString();
        run("tar", "-C", root.toString(), "-cf", archive, ".").orFail();
        docker("import", archive, "docker.io/library/busybox");
    }

    /** Runs a program on the host. */
    Program.Result run(String... command) {
        return Program.run(TIMEOUT, inside(List.of(command)));
    }

    /** Runs a Docker command and returns its output. */
    String docker(String... arguments) {
        var command = new ArrayList<>(client);
        command.addAll(List.of(arguments));
        Program.Result result = run(command.toArray(String[]::new));
        if (result.status() != 0) {
            throw new AssertionError(
                    String.join(" ", command) + " exited with " + result.status() + ": " + result.output() + logTail());
        }
        return result.output().strip();
    }

    /** Starts a container that serves its own name over HTTP on port 80. */
    void serve(String network, String name, String... options) {
        var command = new ArrayList<>(List.of("run", "--detach", "--network", network, "--name", name));
        command.addAll(List.of(options));
        command.addAll(List.of(
                "busybox",
                "sh",
                "-c",
                "mkdir -p /www && echo " + name + " > /www/index.html && exec httpd -f -h /www"));
        docker(command.toArray(String[]::new));
    }

    /** Runs a shell command in a container and returns its output, whether or not it succeeds. */
    String exec(String container, String command) {
        return run("docker", "exec", container, "timeout", "5", "sh", "-c", command)
                .output()
                .strip();
    }

    String nodeLog() {
        return logText("node");
    }

    String logText(String program) {
        try {
            return Files.exists(log(program)) ? Files.readString(log(program)) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the last lines of the node's log and the daemon's log. */
    String logTail() {
        var words = new StringBuilder();
        for (String program : List.of("node", "dockerd")) {
            List<String> lines = logText(program).lines().toList();
            words.append("\nh").append(number).append(' ').append(program).append(": ");
            words.append(String.join("\n    ", lines.subList(Math.max(0, lines.size() - 12), lines.size())));
        }
        return words.toString();
    }

    /** Kills all processes on the host, and removes the control groups of its containers. */
    @Override
    public void close() {
        namespaceProcess
                .descendants()
                .forEach(ProcessHandle::destroyForcibly); // killing init kills all other processes
        namespaceProcess.destroyForcibly().onExit().join();
        for (Process process : Stream.of(node, daemon).toList()) {
            if (process != null) {
                process.onExit().join();
            }
        }
        Program.run(TIMEOUT, List.of("rm", "-rf", disk.resolve("docker").toString()));
        Program.run(
                TIMEOUT,
                List.of("sh", "-c", "find /sys/fs/cgroup -depth -type d -path '*/" + cgroup + "*' -exec rmdir {} +"));
    }
}
