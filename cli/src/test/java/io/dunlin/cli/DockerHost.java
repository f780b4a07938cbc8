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
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A host with a Docker daemon and a node that serves it, as people run both. It has network, processes and /run of its own, so all paths are the usual ones; when its first process ends, so does
 * everything on it.
 *
 * <pre>
 * container eth0 ─ TUN ─ node ─ u0 192.168.39.N ─┬─ other hosts
 *                         ↑
 *       dockerd ── /run/docker/plugins/dunlin.sock
 * </pre>
 */
final class DockerHost implements AutoCloseable {
    static final String EXTERNAL_NAME = "outside.example";
    static final String EXTERNAL_ADDRESS = "192.0.2.80";

    /** A daemon that starts, or a container, on a machine where several do. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** The shell stays, as somebody has to bury processes whose parents were killed. */
    private static final String OWN_RUN = "mount -t tmpfs tmpfs /run && echo ready && while :; do sleep 1000; done";

    private final int number;
    private final Path disk;
    private final Path key;
    private final String cgroup;
    private final Process world;
    private final long first;
    private @Nullable Process node;
    private @Nullable Process daemon;
    private List<String> client = List.of("docker");

    /**
     * Makes the host. Nothing runs there yet.
     *
     * @param directory of all hosts of the test
     * @param number of the host: its name and its address follow from it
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
        this.world = new ProcessBuilder(
                        "nsenter",
                        "--net=" + network,
                        "unshare",
                        "--mount",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        "sh",
                        "-c",
                        OWN_RUN)
                .redirectError(log("world").toFile())
                .start();
        if (!"ready".equals(world.inputReader().readLine())) {
            world.destroyForcibly().onExit().join();
            throw new IOException("no host of its own: " + Files.readString(log("world")));
        }
        this.first = world.children().findFirst().orElseThrow().pid();
    }

    /** Why there can be no such host here; for a test's assumption. */
    static Optional<String> obstacle(String... programs) {
        return NamespaceLab.obstacle(
                Stream.concat(Stream.of("dockerd", "docker", "nsenter", "busybox"), Stream.of(programs))
                        .toArray(String[]::new));
    }

    String address() {
        return "192.168.39." + number;
    }

    private Path log(String program) {
        return disk.resolve(program + ".log");
    }

    private List<String> inside(List<String> command) {
        var all = new ArrayList<>(List.of("nsenter", "--target", String.valueOf(first), "--net", "--mount", "--pid"));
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

    /** Gives the host a resolv.conf of its own. Call it before the node and the daemon start. */
    void useNameServer(String server) throws IOException {
        Path file = Files.writeString(disk.resolve("resolv.conf"), "nameserver " + server + "\n");
        run("mount", "--bind", file.toString(), "/etc/resolv.conf").orFail();
    }

    /**
     * Sets the host up as systemd-resolved does, with dnsmasq in the place of the stub resolver. It knows one name, {@link #EXTERNAL_NAME}, and also serves other hosts at {@link #address}.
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
        Await.await(() -> said("dnsmasq"), () -> said("dnsmasq").contains("started"));
    }

    /** Returns the log of the stub resolver, which has a line for each query. */
    String stubResolverLog() {
        return said("dnsmasq");
    }

    /** Starts the node, which joins the first host's. Returns when it is ready. */
    void startNode() throws IOException {
        Path file = Files.writeString(disk.resolve("node.yaml"), """
                node: h%d
                dataPath: {address: %s}
                gossip: {join: [192.168.39.1], keyFile: %s}
                docker: true
                """.formatted(number, address(), key));
        startNode("is ready", "--config", file.toString());
    }

    /** Adds something to the node's file, and has the node read it again. */
    void reload(String more) throws IOException {
        Files.writeString(disk.resolve("node.yaml"), more + "\n", StandardOpenOption.APPEND);
        overlay("reload");
    }

    /** Starts a node without a file, which has its place in a swarm, or waits for one. */
    void startNodeOfSwarm(String sign) throws IOException {
        startNode(sign, "--docker", "--name", "h" + number);
    }

    /** Starts an application that embeds a node, in place of {@code overlay-node run}. Returns its process once it has printed the sign. */
    Process startEmbeddedNode(String sign, Class<?> main, String... arguments) {
        Process started = start("node", OwnProgram.of(main, arguments));
        node = started;
        Await.await(this::lastWords, () -> nodeLog().contains(sign));
        return started;
    }

    private void startNode(String sign, String... arguments) throws IOException {
        Files.deleteIfExists(log("node"));
        var command = new ArrayList<>(
                OwnProgram.command("run", "--state", disk.resolve("state").toString()));
        command.addAll(List.of(arguments));
        node = start("node", command);
        Await.await(this::lastWords, () -> said("node").contains(sign));
    }

    /** Gives a command to the node, and returns what it says. */
    String overlay(String... arguments) {
        return run(OwnProgram.command(arguments).toArray(String[]::new))
                .orFail()
                .output();
    }

    /** Ends the node as a power cut does. */
    void killNode() {
        kill(node);
        node = null;
    }

    /** Starts Docker's daemon. Containers outlive it. Returns when it can be asked. */
    void startDaemon() {
        daemon = start(
                "dockerd",
                List.of(
                        "dockerd",
                        "--data-root=" + disk.resolve("docker"),
                        "--exec-root=/run/docker",
                        "--pidfile=/run/docker.pid",
                        "--host=unix:///run/docker.sock",
                        "--cgroup-parent=/" + cgroup,
                        "--bridge=none",
                        "--iptables=false",
                        "--live-restore"));
        Await.await(this::lastWords, () -> run("docker", "info").status() == 0);
    }

    /** Starts Podman's service in place of Docker's daemon. {@link #docker} speaks to it from then on. */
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
                this::lastWords,
                () -> run("test", "-S", "/run/podman/podman.sock").status() == 0);
    }

    void killDaemon() {
        kill(daemon);
        daemon = null;
        run("rm", "-f", "/run/docker.pid");
    }

    private static void kill(@Nullable Process process) {
        if (process != null) { // nsenter with --pid has a child, which is the program; what that has started runs on
            process.children().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }

    /** Makes the image busybox, as there is no registry. */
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
        return Program.run(LIMIT, inside(List.of(command)));
    }

    /** Gives a command to Docker, and returns what it says. */
    String docker(String... arguments) {
        var command = new ArrayList<>(client);
        command.addAll(List.of(arguments));
        Program.Result result = run(command.toArray(String[]::new));
        if (result.status() != 0) {
            throw new AssertionError(
                    String.join(" ", command) + " ends with " + result.status() + ": " + result.output() + lastWords());
        }
        return result.output().strip();
    }

    /** Starts a container that answers at port 80 with its name. */
    void serve(String network, String name, String... options) {
        var command = new ArrayList<>(List.of("run", "--detach", "--network", network, "--name", name));
        command.addAll(List.of(options));
        command.addAll(List.of(
                "busybox", "sh", "-c", "mkdir /www && echo " + name + " > /www/index.html && exec httpd -f -h /www"));
        docker(command.toArray(String[]::new));
    }

    /** Runs a shell's command in a container, and returns what it says, whether or not it succeeds. */
    String exec(String container, String command) {
        return run("docker", "exec", container, "timeout", "5", "sh", "-c", command)
                .output()
                .strip();
    }

    String nodeLog() {
        return said("node");
    }

    private String said(String program) {
        try {
            return Files.exists(log(program)) ? Files.readString(log(program)) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The last lines that the node and the daemon have said. */
    String lastWords() {
        var words = new StringBuilder();
        for (String program : List.of("node", "dockerd")) {
            List<String> lines = said(program).lines().toList();
            words.append("\nh").append(number).append(' ').append(program).append(": ");
            words.append(String.join("\n    ", lines.subList(Math.max(0, lines.size() - 12), lines.size())));
        }
        return words.toString();
    }

    /** Ends everything on the host, and removes the control groups of its containers. */
    @Override
    public void close() {
        world.descendants().forEach(ProcessHandle::destroyForcibly); // with the first process all others end
        world.destroyForcibly().onExit().join();
        for (Process process : Stream.of(node, daemon).toList()) {
            if (process != null) {
                process.onExit().join();
            }
        }
        Program.run(LIMIT, List.of("rm", "-rf", disk.resolve("docker").toString()));
        Program.run(
                LIMIT,
                List.of("sh", "-c", "find /sys/fs/cgroup -depth -type d -path '*/" + cgroup + "*' -exec rmdir {} +"));
    }
}
