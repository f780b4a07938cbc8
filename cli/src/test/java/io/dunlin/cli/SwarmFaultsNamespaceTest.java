package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scales and updates a service while its hosts are stopped, killed and cut off, and then removes it with its network and
 * secret. No address, process, namespace, file, listener, network or metric of them may remain on any host. In every other
 * pass, all three hosts are managers. The first host runs throughout, and its heap, threads and descriptors must not grow
 * after the first pass.
 *
 * <p>With {@code -Plong} the test takes an hour. {@code -Ddunlin.seed} selects the faults, and {@code -Ddunlin.minutes}
 * sets the duration.
 */
@Tag("slow")
class SwarmFaultsNamespaceTest {
    private static final int EVENTS_PER_PASS = 12;

    /** Enough for the two rounds after which a node collects an address, on a busy machine. */
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(3);

    private static final Path SECRETS = Path.of("/run/dunlin-secrets");

    /** An argument that tells this test's tasks from all other processes. */
    private final String seconds = "9999." + ProcessHandle.current().pid();

    private final List<String> history = new ArrayList<>();
    private final Set<String> seenTasks = new HashSet<>();

    @TempDir
    private Path directory;

    private SwarmLab swarm;

    private record Footprint(long heapBytes, long threads, long descriptors) {}

    @BeforeEach
    void start() throws IOException {
        swarm = SwarmLab.start(directory, "sleep", "setsid", "pgrep", "ss", "curl", "busybox");
    }

    @AfterEach
    void tearDown() throws IOException {
        if (swarm != null) {
            swarm.close();
            processes().forEach(ProcessHandle::destroyForcibly);
            taskIds().forEach(id -> Program.run(NamespaceLab.SHORT, List.of("ip", "netns", "del", "dunlin-" + id)));
            taskFiles(taskIds())
                    .forEach(file -> Program.run(NamespaceLab.SHORT, List.of("rm", "-rf", file.toString())));
        }
    }

    @Test
    void nothingIsLeftOfTasksAfterRandomFaults() throws IOException {
        long seed = Long.getLong("dunlin.seed", 1);
        long minutes = Long.getLong("dunlin.minutes", Boolean.getBoolean("dunlin.long") ? 60 : 0);
        long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
        var random = new Random(seed);
        history.add("seed " + seed);
        run("network", "create", "back");
        // The nodes stay in the network, because leaving it would hide a leak.
        run(
                "service",
                "create",
                "--detach",
                "--name=keep",
                "--network=back",
                "--mode=global",
                "--",
                "sleep",
                seconds + "0");
        await(swarm::logTails, () -> taskIds().size() == 3 && !processes().isEmpty());
        await(swarm::logTails, () -> run("network", "inspect", "back").contains("keep."));

        int pass = 1;
        runPass(random, pass);
        Footprint first = footprint();
        do {
            runPass(random, ++pass);
        } while (System.nanoTime() - end < 0);
        Footprint last = footprint();

        System.out.println("the manager after the first pass: " + first + ", and after the last: " + last);
        // Pools of threads and connections vary, and the Raft log grows between two snapshots.
        assertThat(last.threads()).isLessThan(first.threads() + 16);
        assertThat(last.descriptors()).isLessThan(first.descriptors() + 16);
        assertThat(last.heapBytes()).isLessThan(first.heapBytes() + (8 << 20));
        run("service", "rm", "keep");
        awaitNone("task processes", this::processes);
    }

    private String run(String... command) {
        return swarm.host(1).command(command);
    }

    /** Runs a command that can be repeated, because it fails while the managers elect a leader. */
    private void runEventually(String... command) {
        var all = new ArrayList<>(List.of(command));
        all.add("--control=" + swarm.host(1).socket());
        await(() -> all + " after " + history + swarm.logTails(), () -> Machine.succeeds(all.toArray(String[]::new)));
    }

    private void runPass(Random random, int pass) throws IOException {
        boolean hasThreeManagers = pass % 2 == 1;
        history.add("pass " + pass);
        List<String> listeners = listeners();
        if (hasThreeManagers) {
            setRoles("promote", "Reachable");
        }
        String job = "job" + pass;
        create(job);
        for (int i = 0; i < EVENTS_PER_PASS; i++) {
            runEventually("service", "scale", "--detach", job + "=" + random.nextInt(8));
            pause(Duration.ofMillis(random.nextInt(400)));
            seenTasks.addAll(taskIds());
            inject(random, job, swarm.host(hasThreeManagers ? 1 + random.nextInt(3) : 2 + random.nextInt(2)));
        }
        if (hasThreeManagers) {
            setRoles("demote", "-");
            awaitManagerStatus("h1", "Leader");
        }
        seenTasks.addAll(taskIds());
        run("service", "rm", job);
        runEventually("secret", "rm", job + "-secret");
        runEventually("network", "rm", job + "-net");

        awaitNone("addresses", () -> linesWith(job, run("network", "inspect", "back")));
        awaitNone(
                "processes",
                () -> processes().stream()
                        .filter(process ->
                                process.info().commandLine().orElse("").endsWith(seconds))
                        .toList());
        awaitNone("directories", () -> withoutKeep(taskIds()));
        awaitNone("namespaces and secrets", () -> taskFiles(withoutKeep(seenTasks)));
        awaitNone(
                "listeners",
                () -> listeners().stream()
                        .filter(each -> !listeners.contains(each))
                        .toList());
        for (int host = 1; host <= 3; host++) {
            Machine machine = swarm.host(host);
            awaitNone("networks on " + machine.name(), () -> linesWith(job, statsWithoutErrors(machine)));
            awaitNone("metrics on " + machine.name(), () -> linesWith(job, metrics(machine)));
        }
        seenTasks.clear();
    }

    /** Creates a service with a network, a secret and ports of its own, and checks that the test can see them. */
    private void create(String job) throws IOException {
        int before = listeners().size();
        Path secret = Files.writeString(directory.resolve("secret"), "password");
        run("network", "create", job + "-net");
        run("secret", "create", job + "-secret", secret.toString());
        run(
                "service",
                "create",
                "--detach",
                "--name=" + job,
                "--network=" + job + "-net",
                "--network=back",
                "--secret=" + job + "-secret",
                "--publish=target=80",
                "--publish=target=80,mode=host",
                "--hostname=" + job + "-host",
                "--replicas=6",
                "--",
                "busybox",
                "httpd",
                "-f",
                "-r",
                seconds);
        // Every host opens the routing mesh's port, and one port for each of its tasks.
        await(() -> listeners() + swarm.logTails(), () -> listeners().size() > before + 3);
        await(swarm::logTails, () -> run("network", "inspect", "back").contains(job));
        await(swarm::logTails, () -> taskFiles(taskIds()).stream().anyMatch(file -> file.startsWith(SECRETS)));
        await(swarm::logTails, () -> swarm.host(2).command("stats", "--json").contains(job));
        await(swarm::logTails, () -> metrics(swarm.host(2)).contains("service=\"" + job + "\""));
    }

    /** Promotes or demotes h2 and h3, and waits until each has the given manager status. */
    private void setRoles(String command, String status) {
        for (String host : List.of("h2", "h3")) {
            runEventually("node", command, host);
            awaitManagerStatus(host, status);
        }
    }

    private void awaitManagerStatus(String host, String status) {
        Pattern row = Pattern.compile(host + " +Ready +Active +" + status);
        await(() -> run("node", "ls") + history + swarm.logTails(), () -> {
            runEventually("node", "ls");
            return row.matcher(run("node", "ls")).find();
        });
    }

    private void inject(Random random, String job, Machine host) {
        int fault = random.nextInt(8);
        if (fault > 3) {
            runEventually("service", "scale", "--detach", job + "=0");
        } else if (fault == 3) {
            runEventually("service", "update", "--detach", "--force", job);
        } else if (fault == 2 || host.equals(swarm.host(1))) {
            // The first host must keep running. When it is cut off, another manager becomes the leader.
            history.add("cut off " + host.name());
            swarm.namespaces().ip(host.name(), "link", "set", NamespaceLab.UNDERLAY, "down");
            pause(Duration.ofSeconds(random.nextInt(12)));
            swarm.namespaces().ip(host.name(), "link", "set", NamespaceLab.UNDERLAY, "up");
        } else if (fault == 1) {
            history.add("restart " + host.name());
            host.stop();
            host.start();
        } else {
            history.add("kill " + host.name());
            host.kill();
            host.start();
        }
    }

    /** The random delays are part of the scenario. */
    private static void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
    }

    private void awaitNone(String what, Supplier<List<?>> leftovers) {
        long end = System.nanoTime() + CLEANUP_TIMEOUT.toNanos();
        while (!leftovers.get().isEmpty() && System.nanoTime() - end < 0) {
            pause(Duration.ofMillis(500));
        }
        assertThat(leftovers.get())
                .as(() -> what + " " + leftovers.get() + " after " + history + swarm.logTails())
                .isEmpty();
    }

    private List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains(" " + seconds))
                .toList();
    }

    /** Returns the tasks that have a directory on a host. A task's namespace is deleted before its directory. */
    private List<String> taskIds() {
        var ids = new ArrayList<String>();
        for (int host = 1; host <= 3; host++) {
            String[] names =
                    directory.resolve("h" + host + "/state/tasks").toFile().list();
            ids.addAll(names == null ? List.of() : List.of(names));
        }
        return ids;
    }

    private List<String> withoutKeep(Collection<String> tasks) {
        String kept = run("service", "ps", "--json", "keep");
        return tasks.stream().filter(id -> !kept.contains(id)).toList();
    }

    /** Returns what exists of some tasks outside the state directories. */
    private static List<Path> taskFiles(Collection<String> tasks) {
        return tasks.stream()
                .flatMap(id -> Stream.of(
                        SECRETS.resolve(id), Path.of("/run/netns/dunlin-" + id), Path.of("/etc/netns/dunlin-" + id)))
                .filter(Files::exists)
                .toList();
    }

    /** Returns the host and address of each listening TCP socket. */
    private List<String> listeners() {
        return Stream.of("h1", "h2", "h3")
                .flatMap(host -> swarm.namespaces()
                        .run(host, "ss", "--no-header", "--listening", "--tcp", "--numeric")
                        .orFail()
                        .output()
                        .lines()
                        .map(line -> host + " " + line.split("\\s+", -1)[3]))
                .toList();
    }

    private String metrics(Machine host) {
        return swarm.namespaces()
                .run(
                        host.name(),
                        "curl",
                        "--silent",
                        "--unix-socket",
                        host.socket().toString(),
                        "http://node/metrics")
                .orFail()
                .output();
    }

    /** The errors are a bounded history, which may name a former task. */
    private static String statsWithoutErrors(Machine machine) {
        return machine.command("stats", "--json").replaceAll("(?m)^.*Exception.*$", "");
    }

    private static List<String> linesWith(String word, String text) {
        return text.lines().filter(line -> line.contains(word)).toList();
    }

    private Footprint footprint() throws IOException {
        // ProcessHandle truncates a command line as long as the node's.
        String pid = Program.run(NamespaceLab.SHORT, List.of("pgrep", "--full", directory + "/h1/state$"))
                .orFail()
                .output()
                .strip();
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String histogram = Program.run(NamespaceLab.SHORT, List.of(jcmd, pid, "GC.class_histogram"))
                .orFail()
                .output()
                .strip();
        long heap = Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
        return new Footprint(heap, count("/proc/" + pid + "/task"), count("/proc/" + pid + "/fd"));
    }

    private static long count(String directory) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of(directory))) {
            return entries.count();
        }
    }
}
