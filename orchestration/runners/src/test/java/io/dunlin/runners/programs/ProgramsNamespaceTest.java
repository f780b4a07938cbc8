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
import io.dunlin.runners.programs.TaskFiles.Started;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    private final String id = "dlt" + ProcessHandle.current().pid() + "-programs";
    private Programs programs;
    private OverlayNode node;
    private List<OverlayNetwork> networks;

    @TempDir
    Path directory;

    private record Order(String id, TaskSpec spec, List<OverlayNetwork> networks) implements TaskOrder {
        @Override
        public String name() {
            return "web.1";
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
            abort(e.getMessage());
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
        RunningTask task = programs.start(order(shell("exec sleep 600").environment("PASSWORD", "hunter2")));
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
        files.saveProgram(
                new Started(leader.pid(), Started.of(leader.toHandle()).startMillis() - 5000));
        await(this::log, () -> log().equals("old\n"));

        RunningTask task = programs.adopt(order(shell(script))).orElseThrow();
        assertThat(probe(task, "ls /sys/class/net | grep dunlin"))
                .isEqualTo(new ProbeResult(true, "dunlin0\ndunlin1\n"));
        task.end(TIMEOUT);
        assertThat(exitCode(task)).isEqualTo(9);
        assertThat(log()).isEqualTo("old\nstopping\n");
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
    void aJvmSeesItsLimits() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        RunningTask task =
                programs.start(order(limited(TaskSpec.program(java, "-Xlog:gc+init", "-XX:+UseSerialGC", "-version"))));
        assertThat(exitCode(task)).isZero();
        task.end(TIMEOUT);
        assertThat(log()).contains("Memory: 256M", ", 1 available");
    }
}
