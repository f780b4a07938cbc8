package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command of {@code docs/swarm/tutorial.md} in a shell on the host that its prompt names, and compares the
 * output with the page. Each host is a network namespace.
 */
@Tag("slow")
class SwarmTutorialNamespaceTest {
    private static final Path PAGE = Path.of("..", "docs", "swarm", "tutorial.md");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```console\n(.*?)^```$");

    /** A prompt, a command whose lines may continue after a backslash, and the output up to the next prompt. */
    private static final Pattern STEP = Pattern.compile("(?ms)^(host\\d)\\$ (.*?)(?<!\\\\)\n(.*?)(?=^host\\d\\$ |\\z)");

    /** Matches the commands that change nothing. They are repeated until the swarm has converged. */
    private static final Pattern QUERY = Pattern.compile("^overlay-node \\w+ (ls|ps)\\b|socat -u");

    /** The page's path of the service's script. The test uses a temporary file instead. */
    private static final String SCRIPT = "/opt/hello";

    private static final Pattern SCRIPT_BLOCK = Pattern.compile("(?ms)^```sh\n(.*?)^```$");
    private static final Pattern TOKEN = Pattern.compile("SWMTKN-1-\\S+");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<Process> nodes = new ArrayList<>();
    private String token = "";

    @TempDir
    private Path directory;

    private record Step(String host, String command, String output) {}

    @Test
    void commandsPrintWhatThePageShows() throws IOException, InterruptedException {
        Optional<String> obstacle = NamespaceLab.obstacle("bash", "script", "socat");
        assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        List<Step> steps = steps();
        assertThat(steps).hasSizeGreaterThan(15);
        installPrograms();
        try (var lab = new NamespaceLab(1500)) {
            try {
                for (int number = 1; number <= 3; number++) {
                    addHost(lab, number);
                }
                for (Step step : steps) {
                    run(lab, step);
                }
            } finally {
                stopNodes();
            }
        }
    }

    private static List<Step> steps() throws IOException {
        return BLOCK.matcher(Files.readString(PAGE))
                .results()
                .flatMap(block -> STEP.matcher(block.group(1)).results())
                .map(step -> new Step(step.group(1), step.group(2), step.group(3)))
                .toList();
    }

    private void installPrograms() throws IOException {
        String java =
                OwnProgram.command().stream().map(word -> "'" + word + "'").collect(joining(" "));
        writeExecutable(directory.resolve("overlay-node"), "#!/bin/sh\nexec " + java + " \"$@\"\n");
        Matcher block = SCRIPT_BLOCK.matcher(Files.readString(PAGE));
        assertThat(block.find()).as("the page shows the service's script").isTrue();
        writeExecutable(script(), block.group(1));
        Files.setPosixFilePermissions(directory, Files.getPosixFilePermissions(script())); // Programs run as nobody.
    }

    private Path script() {
        return directory.resolve("hello");
    }

    private static void writeExecutable(Path file, String text) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private void addHost(NamespaceLab lab, int number) throws IOException {
        String host = "host" + number;
        Files.createDirectory(directory.resolve(host));
        lab.host(host, Machine.address(number) + "/24");
        lab.ip(host, "link", "set", NamespaceLab.UNDERLAY, "down");
        lab.ip(host, "link", "set", NamespaceLab.UNDERLAY, "name", "eth0", "up");
    }

    private void run(NamespaceLab lab, Step step) {
        String command = TOKEN.matcher(step.command()).replaceAll(token).replace(SCRIPT, script().toString());
        if (command.endsWith(" &")) {
            // "ip netns exec" gives the node its own mounts. A private /run/netns hides its tasks' namespaces from
            // other tests.
            String node = "mount -t tmpfs tmpfs /run/netns && exec " + command.substring(0, command.length() - 2);
            nodes.add(lab.start(step.host(), shell(step, node)));
            Path socket = directory.resolve(step.host(), "dunlin", step.host() + ".sock");
            await(() -> step + " opens no control socket", () -> Files.exists(socket));
            return;
        }
        var output = new StringBuilder();
        Supplier<String> difference = () -> step + "\nbut the command prints:\n" + output;
        BooleanSupplier attempt = () -> {
            Program.Result result = lab.run(step.host(), TIMEOUT, shell(step, onTerminal(command)));
            output.replace(0, output.length(), screen(result.output()));
            return result.status() == 0 && matches(step, output.toString());
        };
        if (QUERY.matcher(command).find()) {
            await(difference, attempt);
        } else {
            assertThat(attempt.getAsBoolean()).as(difference).isTrue();
        }
        Matcher printed = TOKEN.matcher(output);
        if (printed.find()) {
            token = printed.group();
        }
    }

    /** Gives a service command a pseudo-terminal, because the reader has one and the output depends on it. */
    private static String onTerminal(String command) {
        return command.startsWith("overlay-node service ")
                ? "TERM=xterm SHELL=/bin/sh script -qec '" + command + "' typescript"
                : command;
    }

    /** Returns what remains on the screen, where each frame of a progress display has overwritten the one before. */
    private static String screen(String output) {
        return output.replaceFirst("(?s)\\e\\[J.*\\e\\[J", "").replaceAll("\\e\\[[?0-9]*[A-Za-z]|\\r", "");
    }

    /** Returns the command line of a shell that has the host's own working, runtime and state directories. */
    private String[] shell(Step step, String command) {
        Path home = directory.resolve(step.host());
        return new String[] {
            "env",
            "--chdir=" + home,
            "PATH=" + directory + ":" + System.getenv("PATH"),
            "XDG_RUNTIME_DIR=" + home,
            "XDG_STATE_HOME=" + home.resolve("state"),
            "bash",
            "-c",
            command
        };
    }

    /** Returns whether a command printed what the page shows. A last line "…" stands for any further lines. */
    private boolean matches(Step step, String output) {
        List<String> expected = normalize(step.output());
        List<String> actual = normalize(output.replace(script().toString(), SCRIPT));
        if (!expected.isEmpty() && expected.getLast().equals("…")) {
            expected = expected.subList(0, expected.size() - 1);
            actual = actual.stream().limit(expected.size()).toList();
        }
        // Listings are ordered by random IDs.
        return actual.stream()
                .sorted()
                .toList()
                .equals(expected.stream().sorted().toList());
    }

    /**
     * Returns the lines of an output without what differs between runs: tokens, IDs, versions, times, column widths, the progress
     * messages of a slow command, whether host1 or host2 has received a task, and whether the reconnected host's old
     * task is still a backend when the service is removed.
     */
    private static List<String> normalize(String output) {
        return TOKEN.matcher(output)
                .replaceAll("TOKEN")
                .replaceAll("(?m)^waiting for (?!service).*Ctrl-C.*\n", "")
                .replaceAll(" +", " ")
                .replaceAll("(?m)( Active \\S+) \\S+ *$", "$1 VERSION")
                .replaceAll("\\b[a-z0-9]{25}\\b", "ID")
                .replaceAll("\\bhello\\.\\d(\\.[a-z0-9]{6})?", "TASK")
                .replaceAll("(\\d+ (s|min) )+ago", "TIME")
                .replaceAll("(removed: .*) [34] of 4 backends", "$1 3 of 3 backends")
                .replaceAll("host[12] running", "HOST running")
                .lines()
                .map(String::strip)
                .toList();
    }

    /** Shuts the nodes down gracefully, which also stops their tasks. */
    private void stopNodes() throws InterruptedException {
        nodes.forEach(Process::destroy);
        for (Process node : nodes) {
            if (!node.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                node.descendants().forEach(ProcessHandle::destroyForcibly);
            }
        }
    }
}
