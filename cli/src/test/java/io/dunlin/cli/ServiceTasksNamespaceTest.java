package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests services that run host programs on three hosts, through the command line. */
@Tag("slow")
class ServiceTasksNamespaceTest {
    @TempDir
    private Path directory;

    private SwarmLab swarm;

    @BeforeEach
    void setUp() throws IOException {
        swarm = SwarmLab.start(directory, "bash", "curl", "python3");
        Files.writeString(directory.resolve("one"), "one\n");
        awaitRunnersOnAllNodes();
    }

    /** The scheduler waits only a second for the nodes' first capacity reports, and never rebalances the tasks it has placed. */
    private void awaitRunnersOnAllNodes() {
        runOnManager("service", "create", "--detach", "--name", "probe", "--mode", "global", "--", "sleep", "1000");
        await(swarm::logTails, () -> runOnManager("service", "ls").contains(" 3/3 tasks"));
        runOnManager("service", "rm", "probe");
        await(swarm::logTails, () -> programs().isEmpty() && namespaces().isEmpty());
    }

    @AfterEach
    void tearDown() {
        if (swarm != null) {
            swarm.close();
            processes().forEach(ProcessHandle::destroyForcibly); // tasks outlive a killed node
            namespaces().forEach(name -> Program.run(Duration.ofSeconds(9), List.of("ip", "netns", "del", name)));
        }
    }

    private String runOnManager(String... command) {
        return swarm.host(1).command(command);
    }

    private String state() {
        return runOnManager("service", "ps", "web") + runOnManager("service", "inspect", "web") + swarm.logTails();
    }

    private void awaitTasks(String count) {
        await(this::state, () -> runOnManager("service", "ls").contains(" " + count + " tasks"));
    }

    private Set<String> nodes() {
        var nodes = new TreeSet<String>();
        runOnManager("service", "ps", "web")
                .lines()
                .skip(1)
                .filter(line -> line.contains("running"))
                .forEach(line -> nodes.add(Stream.of(line.split("\\s+"))
                        .filter(word -> word.matches("h[123]"))
                        .findFirst()
                        .orElseThrow()));
        return nodes;
    }

    private void create(String... more) {
        var command = new java.util.ArrayList<>(
                List.of("service", "create", "--detach", "--name", "web", "--publish", "8080:80"));
        command.addAll(List.of(more));
        command.addAll(List.of("--", "/usr/bin/python3", "-m", "http.server", "80"));
        runOnManager(command.toArray(String[]::new));
    }

    @Test
    void theIntroductionWorksWithPrograms() {
        create("--replicas", "3", "--workdir", directory.toString());
        awaitTasks("3/3");
        assertThat(nodes()).containsExactly("h1", "h2", "h3");
        for (int i = 1; i <= 3; i++) {
            String url = "http://" + Machine.address(i) + ":8080/one";
            await(swarm::logTails, () -> swarm.curl(url).output().equals("one\n"));
        }
        runOnManager("service", "scale", "--detach", "web=5");
        awaitTasks("5/5");
        assertThat(runOnManager("service", "logs", "--tail", "9", "web"))
                .containsPattern("web\\.[1-5]@h[123] \\| .*GET /one");
        runOnManager("service", "create", "--detach", "--name", "other", "--mode", "global", "--", "sleep", "1000");
        await(swarm::logTails, () -> runOnManager("service", "ls").contains(" 3/3 tasks"));
        runOnManager("service", "rm", "web");
        await(swarm::logTails, () -> swarm.curl("http://192.168.39.1:8080/one").status() == 7); // refused
        runOnManager("service", "rm", "other");
        await(swarm::logTails, () -> programs().isEmpty() && namespaces().isEmpty());
    }

    @Test
    void aJobRunsOnceAsItsUser() {
        runOnManager(
                "service",
                "create",
                "--detach",
                "--name",
                "web",
                "--restart-condition",
                "none",
                "--user",
                "nobody",
                "--env",
                "WORD=ducks",
                "--",
                "sh",
                "-c",
                "id -un; echo $WORD");
        await(this::state, () -> runOnManager("service", "ps", "web").contains("complete"));
        String said = runOnManager("service", "logs", "web");
        assertThat(said).contains("| nobody", "| ducks");
        int host = Integer.parseInt(said.replaceAll("(?s).*web\\.1@h([123]).*", "$1"));
        swarm.host(host).kill();
        swarm.host(host).start();
        await(this::state, () -> runOnManager("service", "ls").contains(" 1/1 tasks"));
        assertThat(runOnManager("service", "logs", "web").lines().filter(line -> line.endsWith("| ducks")))
                .hasSize(1);
    }

    /** Each request uses a new connection. */
    @Test
    void aRollingUpdateLosesNoRequest() throws IOException {
        create("--replicas", "4", "--workdir", directory.toString(), "--update-order", "start-first");
        awaitTasks("4/4");
        Path calls = directory.resolve("calls");
        String loop = "for i in 1 2 3; do (while [ ! -e " + calls + ".stop ]; do"
                + " curl -sS --fail -m9 http://192.168.39.$i:8080/one || echo lost; done) & done > " + calls
                + " 2>&1; wait";
        await(swarm::logTails, () -> swarm.curl("http://192.168.39.3:8080/one").status() == 0);
        Process client = swarm.namespaces().start(SwarmLab.CLIENT, "bash", "-c", loop);
        runOnManager(
                "service", "update", "--detach", "--args=-u -m http.server 80", "--update-parallelism", "2", "web");
        await(
                this::state,
                () -> programs().size() == 4 && programs().stream().allMatch(program -> program.contains(" -u ")));
        Files.createFile(directory.resolve("calls.stop"));
        assertThat(client.onExit().join().exitValue()).isZero();
        assertThat(Files.readAllLines(calls)).hasSizeGreaterThan(20).containsOnly("one");
        runOnManager("service", "rollback", "--detach", "web");
        await(
                this::state,
                () -> programs().size() == 4 && programs().stream().noneMatch(program -> program.contains(" -u ")));
    }

    @Test
    void tasksOutliveTheirNodeAndAreRescheduledIfItStaysDown() {
        create("--replicas", "2", "--workdir", directory.toString(), "--constraint", "node.hostname==h3");
        awaitTasks("2/2");
        List<String> before = programs();
        swarm.host(3).kill();
        assertThat(programs()).isEqualTo(before);
        swarm.host(3).start();
        awaitTasks("2/2");
        await(swarm::logTails, () -> swarm.curl("http://192.168.39.3:8080/one").status() == 0);
        assertThat(programs()).isEqualTo(before);

        runOnManager("service", "update", "--detach", "--constraint-rm", "node.hostname==h3", "web");
        swarm.host(3).kill();
        await(
                this::state,
                () -> nodes().equals(Set.of("h1", "h2")) && programs().size() == 4);
        assertThat(swarm.curl("http://192.168.39.1:8080/one").orFail().output()).isEqualTo("one\n");
        swarm.host(3).start();
        await(this::state, () -> programs().size() == 2);
        assertThat(programs()).doesNotContainAnyElementsOf(before);
    }

    /** Returns the running servers, each as {@code PID COMMAND}. */
    private List<String> programs() {
        return processes()
                .map(process ->
                        process.pid() + " " + process.info().commandLine().orElse(""))
                .sorted()
                .toList();
    }

    private Stream<ProcessHandle> processes() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info()
                        .commandLine()
                        .filter(command -> command.startsWith("/usr/bin/python3") && command.contains("http.server 80"))
                        .isPresent())
                .filter(this::runsInDirectory);
    }

    /** Other tests run the same command. */
    private boolean runsInDirectory(ProcessHandle process) {
        try {
            return Files.isSameFile(directory, Path.of("/proc/" + process.pid() + "/cwd"));
        } catch (IOException _) {
            return false; // It has exited.
        }
    }

    /** Returns the remaining namespaces of this swarm's tasks. Tests that run at the same time have their own. */
    private List<String> namespaces() {
        try (Stream<Path> all = Files.list(Path.of("/run/netns"))) {
            return all.map(each -> each.getFileName().toString())
                    .filter(name -> name.matches("dunlin-[0-9a-z]{25}"))
                    .filter(name -> IntStream.rangeClosed(1, 3).anyMatch(host -> hasUsed(host, name)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean hasUsed(int host, String namespace) {
        String task = namespace.substring("dunlin-".length());
        return swarm.host(host).logText().contains(namespace)
                || Files.exists(directory.resolve("h" + host + "/state/tasks/" + task));
    }
}
