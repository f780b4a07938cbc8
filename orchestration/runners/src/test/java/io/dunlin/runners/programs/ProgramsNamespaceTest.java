package io.dunlin.runners.programs;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskConfig;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.Ulimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the program runner with real programs, on a node that has two networks. */
class ProgramsNamespaceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Prints what a process can tell about its surroundings. */
    private static final String LOOK = """
            id -un; pwd; echo "$WORD $HOSTNAME"; uname -n; ulimit -Sn; ulimit -Hn
            cat /proc/sys/net/core/somaxconn /run/configs/app.conf; stat -c %a /run/configs/app.conf
            getent hosts db.example web_1 | awk '{print $2 "=" $1}'; grep -E '^(search|options)' /etc/resolv.conf
            ls /sys/class/net | grep dunlin; grep -q /dunlin/ /proc/self/cgroup && echo limited
            """;

    private final String id = taskId(1);
    private Programs programs;
    private OverlayNode node;
    private List<OverlayNetwork> networks;

    @TempDir
    Path directory;

    private record Order(String id, TaskSpec spec, List<OverlayNetwork> networks) implements TaskOrder {
        @Override
        public String name() {
            return id.endsWith("2") ? "web.2" : "web.1";
        }

        @Override
        public String service() {
            return "web";
        }

        @Override
        public int slot() {
            return 1;
        }

        @Override
        public OverlayNetwork network() {
            return networks.getFirst();
        }

        @Override
        public byte[] config(String name) {
            return ("content of " + name + "\n").getBytes(UTF_8);
        }
    }

    @BeforeEach
    void setUp() throws IOException {
        assumeTrue(
                Programs.unavailableReason().isEmpty() && Files.exists(Path.of("/dev/net/tun")),
                "programs cannot run here");
        try {
            HostCommand.run("unshare", "--net", "true");
        } catch (IOException e) {
            abort("this host allows no network namespaces: " + e.getMessage());
        }
        directory = directory.toRealPath();
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        startNode();
    }

    private void startNode() throws IOException {
        programs = new Programs(directory.resolve("tasks"));
        node = OverlayNode.start(NodeConfig.named("programs").dataPath("127.0.177.1"));
        networks = List.of(
                node.network(NetworkSpec.named("front").vni(4101).subnet("10.41.1.0/24")),
                node.network(NetworkSpec.named("back").vni(4102).subnet("10.41.2.0/24")));
    }

    @AfterEach
    void tearDown() throws IOException {
        if (node != null) {
            node.close();
            programs.sweep(Set.of());
        }
    }

    private static String taskId(int number) {
        return "dlt%012dprograms%02d".formatted(ProcessHandle.current().pid(), number);
    }

    private Order order(TaskSpec spec) {
        return new Order(id, spec, networks);
    }

    private static TaskSpec shell(String script) {
        return TaskSpec.program("sh", "-c", script);
    }

    private String log() {
        try {
            return programs.logs(id, LogQuery.ALL).stream()
                    .flatMap(page -> page.lines().stream())
                    .map(LogPage.Line::text)
                    .collect(Collectors.joining());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ProbeResult probe(RunningTask task, String script) throws Exception {
        return task.probe(List.of("sh", "-c", script), TIMEOUT);
    }

    private static int exitCode(RunningTask task) throws Exception {
        return task.ended().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private TaskSpec limited(TaskSpec spec) throws IOException {
        var limits = new Limits(Path.of("/sys/fs/cgroup"));
        TaskSpec limited = spec.memory(256L << 20).cpus(1);
        try {
            var _ = limits.create(id, limited);
        } catch (IOException e) {
            abort(e.toString());
        } finally {
            limits.remove(id);
        }
        return limited;
    }

    @Test
    void theProgramAndItsHealthCommandSeeTheSameOptionsAlsoAfterAdoption() throws Exception {
        String hostname = HostCommand.run("uname", "-n");
        TaskSpec spec = limited(shell(LOOK + "echo end; exec sleep 600"))
                .user("nobody")
                .directory(directory.toString())
                .environment("WORD", "ducks")
                .set(TaskOption.HOSTNAME, "web_1")
                .set(TaskOption.ULIMIT, Ulimit.parse("nofile=300:400"))
                .set(TaskOption.SYSCTL, Map.entry("net.core.somaxconn", "777"))
                .set(TaskOption.HOST, Map.entry("db.example", "192.0.2.7"))
                .set(TaskOption.DNS_SEARCH, "shop.example")
                .set(TaskOption.DNS_OPTION, "timeout:1")
                .set(TaskOption.CONFIG, TaskConfig.parse("source=app,target=app.conf,uid=65534,mode=0400"));
        RunningTask task = programs.start(order(spec));
        ProbeResult immediately = probe(task, LOOK);
        String expected = String.join(
                "\n",
                "nobody\n" + directory,
                "ducks web_1\nweb_1\n300\n400\n777\ncontent of app\n400\ndb.example=192.0.2.7",
                "web_1="
                        + networks.getFirst()
                                .endpoints()
                                .getFirst()
                                .spec()
                                .addresses()
                                .getFirst(),
                "search shop.example\noptions ndots:0 timeout:1\ndunlin0\ndunlin1\nlimited\n");
        assertThat(immediately).isEqualTo(new ProbeResult(true, expected));
        await(this::log, () -> log().endsWith("end\n"));
        assertThat(log()).isEqualTo(expected + "end\n");
        assertThat(HostCommand.run("uname", "-n")).isEqualTo(hostname);

        node.close();
        startNode();
        task = programs.adopt(order(spec)).orElseThrow();
        assertThat(probe(task, LOOK)).isEqualTo(new ProbeResult(true, expected));
        assertThat(probe(task, "getent hosts web.1").output()).contains("10.41.1.");

        task.end(TIMEOUT);
        assertThat(exitCode(task)).isEqualTo(143);
        assertThat(networks)
                .allSatisfy(network -> assertThat(network.endpoints()).isEmpty());
        assertThat(new SecretFiles(id).configs()).doesNotExist();
        assertThat(log()).isEqualTo(expected + "end\n");
    }

    @Test
    void aHealthCommandFailsWithBoundedOutputAndLeavesNoProcess() throws Exception {
        RunningTask task =
                programs.start(order(shell("exec sleep 600").user("root").environment("PASSWORD", "hunter2")));
        assertThat(probe(task, "exit 3")).isEqualTo(new ProbeResult(false, "exit code 3"));
        assertThat(probe(task, "echo broken >&2; false")).isEqualTo(new ProbeResult(false, "broken\n"));
        assertThat(task.probe(List.of("/no/such/program"), TIMEOUT).isHealthy()).isFalse();
        assertThat(probe(task, "yes | head -c 5000000"))
                .isEqualTo(new ProbeResult(true, "y\n".repeat(HealthProbe.MAX_OUTPUT_BYTES / 2)));
        assertThat(probe(task, "ps -eo args | grep -c \"hunter[2]\"; echo $PASSWORD")
                        .output())
                .isEqualTo("0\nhunter2\n");

        Path children = directory.resolve("children");
        String child = "sleep 600 & echo $! >> " + children;
        assertThat(probe(task, child).isHealthy()).isTrue();
        await(() -> "the command never starts its child in time", () -> {
            try {
                assertThat(task.probe(List.of("sh", "-c", child + "; wait"), Duration.ofMillis(500)))
                        .isEqualTo(new ProbeResult(false, "the health command exceeded its timeout of 500 ms"));
                return Files.readAllLines(children).size() > 1;
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        for (String pid : Files.readAllLines(children)) {
            await(() -> "process " + pid + " still runs", () -> !Files.exists(Path.of("/proc", pid, "cwd")));
        }
        assertThat(task.ended()).isNotDone();

        task.end(TIMEOUT);
        assertThatIOException().isThrownBy(() -> probe(task, "true"));
    }

    @Test
    void aProgramThatExitedWhileTheNodeWasDownIsAdoptedWithItsExitCodeAndNotStartedAgain() throws Exception {
        Path gate = directory.resolve("gate");
        HostCommand.run("mkfifo", gate.toString());
        TaskSpec spec = shell("echo started; cat " + gate + "; exit 7");
        assertThat(programs.adopt(order(spec))).isEmpty();
        RunningTask first = programs.start(order(spec));
        node.close();
        Files.writeString(gate, "while the node is down\n");
        assertThat(exitCode(first)).isEqualTo(7);

        startNode();
        RunningTask adopted = programs.adopt(order(spec)).orElseThrow();
        assertThat(adopted.ended()).isCompletedWithValue(7);
        assertThat(programs.start(order(spec)).ended()).isCompletedWithValue(7);
        adopted.end(TIMEOUT);
        assertThat(programs.adopt(order(spec))).isEmpty();

        assertThat(exitCode(programs.start(order(shell("echo second run"))))).isZero();
        programs.sweep(Set.of(), Set.of(id));
        assertThat(programs.adopt(order(spec))).isEmpty();
        assertThat(log()).isEqualTo("started\nwhile the node is down\nsecond run\n");
        programs.forget(id);
        programs.forget(id);
        assertThat(programs.logs(id, LogQuery.ALL)).isEmpty();
    }

    /** The program is launched as version 0.2.0 did it, and the clock has been set since, which shifts its start time. */
    @Test
    void aProgramOfTheEarlierVersionIsAdopted() throws Exception {
        var files = new TaskFiles(programs.directory().resolve(id));
        files.create();
        HostCommand.run("ip", "netns", "add", "dunlin-" + id);
        String supervise = """
                status=$1; shift
                trap : HUP INT QUIT TERM USR1 USR2
                "$@"
                echo $? > "$status.new" && mv "$status.new" "$status"
                """;
        String script = "trap 'echo stopping; exit 9' TERM; echo old; sleep 600 & wait";
        Process leader = HostCommand.builder(List.of(
                        "setsid",
                        "ip",
                        "netns",
                        "exec",
                        "dunlin-" + id,
                        "sh",
                        "-c",
                        supervise,
                        "sh",
                        files.status().toString(),
                        "sh",
                        "-c",
                        script))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(files.output().toFile()))
                .start();
        storeAsEarlierVersions(files, leader.toHandle(), -5000);
        await(this::log, () -> log().equals("old\n"));

        RunningTask task = programs.adopt(order(shell(script).user("nobody"))).orElseThrow();
        assertThat(files.started().orElseThrow().isLegacy()).isFalse();
        assertThat(files.started().orElseThrow().process()).contains(leader.toHandle());
        assertThat(probe(task, "ls /sys/class/net | grep dunlin"))
                .isEqualTo(new ProbeResult(true, "dunlin0\ndunlin1\n"));
        task.end(TIMEOUT);
        assertThat(exitCode(task)).isEqualTo(9);
        assertThat(log()).isEqualTo("old\nstopping\n");
    }

    private static void storeAsEarlierVersions(TaskFiles files, ProcessHandle process, long clockShift)
            throws IOException {
        long millis = ProcessIdentity.of(process).startMillis() + clockShift;
        Files.writeString(files.directory().resolve("started"), process.pid() + "\n" + millis + "\n");
    }

    /** Starts a process with a task's arguments, which waits for its standard input to be closed. */
    private Process lookAlike(TaskFiles files, String... prefix) throws IOException {
        var command = new ArrayList<>(List.of("unshare", "--net"));
        command.addAll(List.of(prefix));
        command.addAll(
                List.of("-c", "status=$1; echo; read line", "sh", files.status().toString()));
        Process process = HostCommand.builder(command).start();
        assertThat(process.getInputStream().read()).isEqualTo('\n');
        return process;
    }

    private void assertIsNotAdopted() throws IOException {
        assertThat(programs.adopt(order(shell("true"))).orElseThrow().ended()).isCompletedWithValue(137);
        assertThat(networks.getFirst().endpoints()).isEmpty();
    }

    @Test
    void anotherProcessWithTheStoredPidIsNeverAdopted() throws Exception {
        var files = new TaskFiles(programs.directory().resolve(id));
        files.create();
        Path otherProgram = Files.copy(Path.of("/bin/sh"), directory.resolve("sh"));
        Files.setPosixFilePermissions(otherProgram, PosixFilePermissions.fromString("rwx------"));
        Process ofUser = lookAlike(files, "setpriv", "--reuid", "65534", "sh");
        Process ofRoot = lookAlike(files, otherProgram.toString());
        try {
            for (long clockShift : List.of(0L, -5000L)) {
                storeAsEarlierVersions(files, ofUser.toHandle(), clockShift);
                assertIsNotAdopted();
            }
            files.saveProgram(ProcessIdentity.of(ofUser.toHandle()));
            assertIsNotAdopted();

            storeAsEarlierVersions(files, ofRoot.toHandle(), -5000);
            assertIsNotAdopted();
            ProcessIdentity now = ProcessIdentity.of(ofRoot.toHandle());
            files.saveProgram(new ProcessIdentity(now.pid(), now.startMillis(), "another-boot", now.startTicks()));
            assertIsNotAdopted();
            files.saveProgram(new ProcessIdentity(now.pid(), now.startMillis(), now.boot(), now.startTicks() - 1));
            assertIsNotAdopted();

            files.saveProgram(new ProcessIdentity(now.pid(), now.startMillis() - 5000, now.boot(), now.startTicks()));
            assertThat(programs.adopt(order(shell("true"))).orElseThrow().ended())
                    .as("the same process, after the clock was set")
                    .isNotDone();
        } finally {
            ofUser.destroyForcibly();
            ofRoot.destroyForcibly();
        }
    }

    @Test
    void neitherAProgramNorItsHealthCommandSeesAnotherTaskOfItsUser() throws Exception {
        TaskSpec owner = shell("exec sleep 600")
                .user("nobody")
                .environment("PASSWORD", "hunter2")
                .set(TaskOption.CONFIG, TaskConfig.parse("source=app,target=app.conf"));
        String look = "cat /proc/[0-9]*/root/run/configs/app.conf /proc/[0-9]*/environ 2>/dev/null"
                + " | grep -a -o -e 'content of app' -e hunter2 | sort -u; echo end";
        RunningTask first = programs.start(new Order(taskId(3), owner, networks.subList(1, 2)));
        assertThat(probe(first, look).output()).isEqualTo("content of app\nhunter2\nend\n");

        TaskSpec other = shell(look + "; exec sleep 600").user("nobody");
        RunningTask second = programs.start(new Order(id, other, networks.subList(0, 1)));
        assertThat(probe(second, look).output()).isEqualTo("end\n");
        await(this::log, () -> log().endsWith("end\n"));
        assertThat(log()).isEqualTo("end\n");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"TERM", "INT", "HUP", "QUIT", "USR1"})
    void aProgramInAPidNamespaceGetsItsStopSignalAndReportsItsExitCode(String signal) throws Exception {
        String script = "trap 'echo stopping; exit 9' " + signal + "; echo ready; sleep 600 & wait";
        RunningTask task = programs.start(order(shell(script).user("nobody").stop(signal, TIMEOUT)));
        await(this::log, () -> log().equals("ready\n"));
        task.end(TIMEOUT);
        assertThat(exitCode(task)).isEqualTo(9);
        assertThat(log()).isEqualTo("ready\nstopping\n");
    }

    @Test
    void aHealthCommandInAPidNamespaceReportsItsExitCodeAndIsKilledAfterItsTimeout() throws Exception {
        RunningTask task = programs.start(order(shell("exec sleep 600").user("nobody")));
        assertThat(probe(task, "exit 3")).isEqualTo(new ProbeResult(false, "exit code 3"));
        assertThat(task.probe(List.of("sh", "-c", "sleep 601 & wait"), Duration.ofMillis(300))
                        .isHealthy())
                .isFalse();
        assertThat(probe(task, "while pgrep -xf 'sleep 601'; do :; done").isHealthy())
                .isTrue();
        task.end(TIMEOUT);
        assertThat(exitCode(task)).isEqualTo(143);
    }

    @Test
    void anOptionThatCannotBeAppliedFailsTheStartAndLeavesNothing() {
        TaskSpec spec = shell("echo started");
        Map.of(
                        spec.set(TaskOption.SYSCTL, Map.entry("kernel.no_such_name", "1")),
                        "only parameters that start with \"net.\"",
                        spec.set(TaskOption.SYSCTL, Map.entry("net.core.no_such_name", "1")),
                        "cannot set sysctl net.core.no_such_name",
                        spec.set(TaskOption.ULIMIT, Ulimit.parse("nofile=-1")),
                        "cannot set the ulimits",
                        spec.set(TaskOption.HOSTNAME, "x".repeat(65)),
                        "invalid host name",
                        spec.set(TaskOption.CONFIG, TaskConfig.parse("source=app,target=/srv/app.conf")),
                        "expected a file name")
                .forEach((invalid, reason) -> assertThatIOException()
                        .isThrownBy(() -> programs.start(order(invalid)))
                        .withMessageContaining(reason));
        assertThat(log()).isEmpty();
        assertThat(networks.getFirst().endpoints()).isEmpty();
        assertThat(Path.of("/run/netns/dunlin-" + id)).doesNotExist();
    }

    @Test
    void programsOfTheDefaultUserBindLowPortsAndCannotReachEachOthersFiles() throws Exception {
        RunningTask owner = programs.start(
                order(shell("echo end; exec sleep 600").set(TaskOption.CONFIG, TaskConfig.parse("word"))));
        await(this::log, () -> log().equals("end\n"));
        RunningTask other = programs.start(new Order(taskId(2), shell("exec sleep 600"), networks));

        String read = "cat /proc/[0-9]*/root/run/configs/word 2>&-; true";
        assertThat(probe(owner, read).output().lines()).containsOnly("content of word");
        assertThat(probe(other, read).output()).isEmpty();
        assertThat(probe(other, "id -un; cat /proc/sys/net/ipv4/ip_unprivileged_port_start")
                        .output())
                .isEqualTo("nobody\n0\n");
        owner.end(TIMEOUT);
        assertThat(exitCode(owner)).isEqualTo(143);
    }

    @Test
    void aFileThatTheDefaultUserMayNotUseIsNamedAndRootRunsIt() throws Exception {
        Path closed = Files.createDirectory(directory.resolve("closed"));
        Path script = Files.writeString(closed.resolve("run"), "#!/bin/sh\nid -un");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("rwx------"));
        Map.of(
                        TaskSpec.program(script.toString()), "execute " + script,
                        TaskSpec.program("run").environment("PATH", closed.toString()), "execute " + script,
                        TaskSpec.program("./run").directory(closed.toString()), "execute ./run",
                        TaskSpec.program("true").directory(closed.toString()), "enter " + closed,
                        TaskSpec.program("sh", script.toString()), "read " + script)
                .forEach((spec, cause) -> assertThatIOException()
                        .isThrownBy(() -> programs.start(order(spec)))
                        .withMessageStartingWith("the default user nobody may not " + cause + ":")
                        .withMessageEndingWith("choose a user with --user"));

        RunningTask task =
                programs.start(order(TaskSpec.program(script.toString()).user("root")));
        assertThat(exitCode(task)).isZero();
        task.end(TIMEOUT);
        assertThat(log()).isEqualTo("root\n");
    }

    @Test
    void aJvmSeesItsLimits() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        RunningTask task =
                programs.start(order(limited(TaskSpec.program(java, "-Xlog:gc+init", "-XX:+UseSerialGC", "-version"))));
        assertThat(exitCode(task)).isZero();
        task.end(TIMEOUT);
        assertThat(log()).contains("Memory: 256M", ", 1 available");
    }
}
