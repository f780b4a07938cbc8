package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code service logs} with a real program, whose output the test writes through a named pipe. */
@Tag("slow")
class ServiceLogsNamespaceTest {
    private static final int LINES = 30_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final NamespaceLab lab = new NamespaceLab(1500);
    private final List<Process> followers = new ArrayList<>();
    private Machine host;

    @TempDir
    private Path directory;

    @BeforeEach
    void setUp() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("mkfifo");
        assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        host = new Machine(lab, directory, 1);
        host.start();
        host.command("swarm", "init");
    }

    @AfterEach
    void tearDown() {
        followers.forEach(Process::destroyForcibly);
        if (host != null) {
            host.kill();
            // Tasks outlive a killed node.
            ProcessHandle.allProcesses()
                    .filter(each -> each.info().commandLine().orElse("").contains(directory.toString()))
                    .forEach(ProcessHandle::destroyForcibly);
            tasks().forEach(task -> Program.run(TIMEOUT, List.of("ip", "netns", "del", "dunlin-" + task)));
        }
        lab.close();
    }

    /** Returns the IDs of the tasks of which the node has files. */
    private List<String> tasks() {
        String[] names = directory.resolve("h1/state/tasks").toFile().list();
        return names == null ? List.of() : List.of(names);
    }

    private void print(String text) throws IOException {
        Files.writeString(directory.resolve("pipe"), text);
    }

    private String logs(String... options) {
        return host.command(
                Stream.concat(Stream.of("service", "logs"), Stream.of(options)).toArray(String[]::new));
    }

    private void awaitLast(String line) {
        await(host::logTail, () -> logs("--raw", "--tail", "1", "web").endsWith(line + "\n"));
    }

    private static String numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "line " + i + "\n").collect(Collectors.joining());
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void logsAreCompleteAcrossPagesRestartsAndUpdates() throws Exception {
        Path pipe = directory.resolve("pipe");
        Program.run(TIMEOUT, List.of("mkfifo", pipe.toString())).orFail();
        host.command(
                "service",
                "create",
                "--detach",
                "--name",
                "web",
                "--user=root",
                "--",
                "sh",
                "-c",
                "exec cat - " + pipe + " <> " + pipe);
        String wide = "é".repeat(200_000) + "\n";
        print(wide + numbers(0, LINES));
        awaitLast("line " + (LINES - 1));
        assertThat(logs("--raw", "web").equals(wide + numbers(0, LINES))).isTrue();
        assertThat(logs("--tail", "2", "web")).isEqualTo("web.1@h1 | line 29998\nweb.1@h1 | line 29999\n");
        assertThat(logs("--json", "--tail", "1", "web")).contains("\"text\" : \"line 29999\\n\"");

        followToAReaderThatLagsAndThenExits();

        host.kill();
        Instant before = Instant.now();
        print("while the node is down\n");
        host.start();
        Instant after = Instant.now();
        await(host::logTail, () -> Machine.succeeds("service", "logs", "--control", "" + host.socket(), "-n0", "web"));
        String line = logs("--timestamps", "--since", before.toString(), "web");
        assertThat(line).endsWith("Z web.1@h1 | while the node is down\n").hasLineCount(1);
        assertThat(Instant.parse(line.split(" ", -1)[0])).isBetween(before, after);

        String first = logs("--format", "json", "--tail", "1", "web").replaceAll("(?s).*\"id\":\"(\\w+)\".*", "$1");
        host.command("service", "update", "--detach", "--force", "web");
        assertThat(logs("--follow", "--raw", "--tail", "1", first.substring(0, 12)))
                .as("following one task, until it has finished")
                .isEqualTo("while the node is down\n");
        print("second task\n");
        awaitLast("second task");
        assertThat(logs("--raw", "--tail", "1", "web")).isEqualTo("while the node is down\nsecond task\n");

        assertThat(tasks()).hasSize(2).contains(first);
        host.command("service", "rm", "web");
        await(host::logTail, () -> tasks().isEmpty());
    }

    /** The follower's pipe holds only a small part of the log, so the command blocks until the test reads. */
    private void followToAReaderThatLagsAndThenExits() throws Exception {
        List<String> command = OwnProgram.command(
                "service", "logs", "--control", "" + host.socket(), "--raw", "--follow", "-n" + LINES, "web");
        Process follower = new ProcessBuilder(command).redirectErrorStream(true).start();
        followers.add(follower);
        try (BufferedReader lines = follower.inputReader()) {
            assertThat(lines.readLine()).isEqualTo("line 0");
            print(numbers(LINES, LINES + 5000));
            for (int i = 1; i < LINES + 5000; i++) {
                assertThat(lines.readLine()).isEqualTo("line " + i);
            }
        }
        print("nobody reads this\n");
        assertThat(follower.waitFor()).isZero();
        awaitLast("nobody reads this");
    }
}
