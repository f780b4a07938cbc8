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
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scales and updates a service while its workers are stopped, killed and cut off, and then removes it. No address,
 * process, namespace or file of its tasks may remain. The manager runs throughout, and its heap, threads and
 * descriptors must not grow after the first pass.
 *
 * <p>With {@code -Plong} the test takes an hour. {@code -Ddunlin.seed} selects the faults, and {@code -Ddunlin.minutes}
 * sets the duration.
 */
@Tag("slow")
class SwarmFaultsNamespaceTest {
    private static final int EVENTS_PER_PASS = 12;

    /** Enough for the two rounds after which a node collects an address, on a busy machine. */
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(3);

    private static final Pattern TASK_NAME = Pattern.compile("job\\.\\d+\\.[0-9a-z]{6}");

    /** An argument that tells this test's tasks from all other processes. */
    private final String seconds = "9999." + ProcessHandle.current().pid();

    private final List<String> history = new ArrayList<>();

    @TempDir
    private Path directory;

    private SwarmLab swarm;

    private record Footprint(long heapBytes, long threads, long descriptors) {}

    @BeforeEach
    void start() throws IOException {
        swarm = SwarmLab.start(directory, "sleep", "setsid", "pgrep");
    }

    @AfterEach
    void tearDown() throws IOException {
        if (swarm != null) {
            swarm.close();
            processes().forEach(ProcessHandle::destroyForcibly);
            taskIds().forEach(id -> Program.run(NamespaceLab.SHORT, List.of("ip", "netns", "del", "dunlin-" + id)));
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
        run("service", "create", "--name=keep", "--network=back", "--mode=global", "--", "sleep", seconds + "0");
        await(swarm::logTails, () -> taskIds().size() == 3 && !processes().isEmpty());
        await(swarm::logTails, () -> run("network", "inspect", "back").contains("keep."));

        runPass(random);
        Footprint first = footprint();
        do {
            runPass(random);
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

    private void runPass(Random random) {
        run("service", "create", "--detach", "--name=job", "--network=back", "--replicas=6", "--", "sleep", seconds);
        for (int i = 0; i < EVENTS_PER_PASS; i++) {
            run("service", "scale", "--detach", "job=" + random.nextInt(8));
            pause(Duration.ofMillis(random.nextInt(400)));
            inject(random, swarm.host(2 + random.nextInt(2)));
        }
        run("service", "rm", "job");
        awaitNone(
                "addresses",
                () -> TASK_NAME
                        .matcher(run("network", "inspect", "back"))
                        .results()
                        .map(MatchResult::group)
                        .toList());
        awaitNone(
                "processes",
                () -> processes().stream()
                        .filter(process ->
                                process.info().commandLine().orElse("").endsWith(seconds))
                        .toList());
        awaitNone("namespaces and directories", this::surplusTaskIds);
    }

    private void inject(Random random, Machine worker) {
        switch (random.nextInt(8)) {
            case 0 -> {
                history.add("kill " + worker.name());
                worker.kill();
                worker.start();
            }
            case 1 -> {
                history.add("restart " + worker.name());
                worker.stop();
                worker.start();
            }
            case 2 -> {
                history.add("cut off " + worker.name());
                swarm.namespaces().ip(worker.name(), "link", "set", NamespaceLab.UNDERLAY, "down");
                pause(Duration.ofSeconds(random.nextInt(12)));
                swarm.namespaces().ip(worker.name(), "link", "set", NamespaceLab.UNDERLAY, "up");
            }
            case 3 -> run("service", "update", "--detach", "--force", "job");
            default -> run("service", "scale", "--detach", "job=0");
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
                .as(() -> what + " after " + history + swarm.logTails())
                .isEmpty();
    }

    private List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains("sleep " + seconds))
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

    private List<String> surplusTaskIds() {
        String kept = run("service", "ps", "--json", "keep");
        return taskIds().stream().filter(id -> !kept.contains(id)).toList();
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
