package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a relayed stream arrives whole, or its reader gets an error. Each reader is megabytes behind its writer when
 * something ends.
 * <pre>
 *   workload: stream.py ── node on h1 ── switch ── out: stream.py
 * </pre>
 */
@Timeout(180)
@Tag("slow")
class RelayedStreamsNamespaceTest {
    private static final String HOST = Machine.address(1);
    private static final String OUTSIDE = Machine.address(9);
    private static final int FIRST_PORT = 9000;
    private static final int STREAMS = 12;

    private static final Set<String> ALL = Set.of("all");
    private static final Set<String> ALL_OR_ERROR = Set.of("all", "error");
    private static final Set<String> ERROR = Set.of("error");

    private enum Kind {
        GATEWAY,
        PUBLISHED_PORT,
        FORWARD
    }

    /** What goes away, and what the readers of complete streams must get in each direction. */
    enum Ending {
        WRITER_CLOSES("close", ALL, ALL),
        WRITER_EXITS("exit", ALL, ALL),
        WRITER_IS_KILLED("shutdown", ALL, ALL),
        // A reader whose own link has gone gets no more behind the kernel's NAT either.
        WORKLOAD_IS_DETACHED("shutdown", ALL, ALL_OR_ERROR),
        NODE_STOPS("shutdown", ALL, ALL),
        NODE_IS_KILLED("shutdown", ALL_OR_ERROR, ALL_OR_ERROR);

        private final String writer;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Set<String> outward;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Set<String> inward;

        Ending(String writer, Set<String> outward, Set<String> inward) {
            this.writer = writer;
            this.outward = outward;
            this.inward = inward;
        }

        /** Returns whether it can cut a stream. The kernel ends those of a writer that has gone normally. */
        boolean cuts() {
            return compareTo(WORKLOAD_IS_DETACHED) >= 0;
        }
    }

    /** What goes away while a workload's kernel still queues the end of a closed socket. */
    enum Removal {
        NODE,
        ENDPOINT,
        NAMESPACE,
        PORTS
    }

    private record Stream(Kind kind, boolean isOutward, boolean isComplete, Path prefix, Process writer) {
        Path file(String suffix) {
            return Path.of(prefix + "." + suffix);
        }
    }

    @TempDir
    private Path directory;

    private NamespaceLab lab;
    private Machine host;
    private final List<Stream> streams = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        Optional<String> obstacle = NamespaceLab.obstacle("python3", "ss");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (InputStream program = Objects.requireNonNull(getClass().getResourceAsStream("stream.py"))) {
            Files.copy(program, directory.resolve("stream.py"));
        }
        lab = new NamespaceLab(1500).host("out", OUTSIDE + "/24");
        host = new Machine(lab, directory, 1);
        String ports = IntStream.range(0, STREAMS)
                .mapToObj(i -> "\"" + (FIRST_PORT + i) + ":" + (FIRST_PORT + i) + "\"")
                .collect(Collectors.joining(", "));
        Path file = writeConfiguration(ports);
        assertThat(Machine.succeeds(
                        "keys", "create", directory.resolve("cluster.key").toString()))
                .isTrue();
        host.start("--config", file.toString());
        await(host::logTail, () -> host.logText().contains("is ready"));
        String namespace = lab.path(host.workload()).toString();
        host.command("endpoint", "attach", "--name", "app", "--netns", namespace, "--gateway", "--service", "web");
    }

    private Path writeConfiguration(String ports) throws IOException {
        return Files.writeString(directory.resolve("node.yaml"), """
                node: h1
                dataPath: {address: %s}
                gossip: {keyFile: cluster.key}
                networks: [{name: back, services: [{name: web, publish: [%s]}]}]
                """.formatted(HOST, ports));
    }

    @AfterEach
    void tearDown() {
        if (host != null) {
            host.kill();
        }
        if (lab != null) {
            lab.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aReaderGetsEverythingOrAnError(Ending ending) throws IOException {
        for (Kind kind : Kind.values()) {
            for (boolean isOutward : List.of(true, false)) {
                open(kind, isOutward, ending.writer);
                if (ending.cuts()) {
                    open(kind, isOutward, "stay");
                }
            }
        }
        awaitFiles("written");

        CompletableFuture<?> stopped = CompletableFuture.completedFuture(null);
        switch (ending) {
            case WRITER_CLOSES, WRITER_EXITS -> {}
            case WRITER_IS_KILLED ->
                streams.forEach(each -> each.writer().destroyForcibly().onExit().join());
            case WORKLOAD_IS_DETACHED -> host.command("endpoint", "detach", "app");
            case NODE_STOPS -> {
                stopped = CompletableFuture.runAsync(host::stop, task -> new Thread(task).start());
                await(() -> !Machine.succeeds(
                        "endpoint", "ls", "--control", host.socket().toString()));
            }
            case NODE_IS_KILLED -> host.kill();
        }

        assertResults(each -> !each.isComplete() ? ERROR : each.isOutward() ? ending.outward : ending.inward);
        stopped.join();
    }

    @ParameterizedTest
    @EnumSource
    void whatTheWorkloadsKernelStillQueuesIsDelivered(Removal removal) throws IOException {
        for (Kind kind : Kind.values()) {
            open(kind, true, "overfill");
        }
        awaitFiles("written");
        if (removal == Removal.PORTS) {
            writeConfiguration("");
        }

        Runnable action = switch (removal) {
            case NODE -> host::stop;
            case ENDPOINT -> () -> host.command("endpoint", "detach", "app");
            case NAMESPACE -> this::deleteNamespace;
            case PORTS -> () -> host.command("reload");
        };
        CompletableFuture<?> removed = CompletableFuture.runAsync(action, task -> new Thread(task).start());

        assertThatThrownBy(() -> removed.get(3, TimeUnit.SECONDS))
                .as("the removal waits for the readers")
                .isInstanceOf(TimeoutException.class);
        assertResults(_ -> ALL);
        removed.join();
        assertThat(host.logText()).doesNotContain("gave up");
    }

    private void deleteNamespace() {
        lab.remove(host.workload());
        await(() -> host.command("endpoint", "ls").contains("does not exist"));
    }

    @Test
    void aStoppingDaemonDoesNotWaitForOpenConnections() throws IOException {
        for (Kind kind : Kind.values()) {
            open(kind, true, "stay");
        }
        awaitFiles("written");

        long began = System.nanoTime();
        host.stop();

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(10));
        assertResults(_ -> ERROR);
    }

    @Test
    void aStoppingDaemonWaitsTwentySecondsInAllForStalledReaders() throws IOException {
        for (Kind kind : Kind.values()) {
            open(kind, true, "shutdown");
            open(kind, false, "shutdown");
            open(kind, true, "overfill");
        }
        awaitFiles("written");

        long began = System.nanoTime();
        host.stop();

        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .isBetween(Duration.ofSeconds(19), Duration.ofSeconds(28));
        assertResults(_ -> ALL_OR_ERROR);
        assertThat(host.logText()).contains("gave up");
    }

    @Test
    void aProgramThatExitsWaitsForItsGateway() throws Exception {
        Path prefix = directory.resolve("upload");
        run("out", prefix, "read", "-", FIRST_PORT);
        awaitListener("out");
        lab.host("program", Machine.address(2) + "/24");
        Process program = lab.start(
                "program",
                "bash",
                "-c",
                "python3 \"$0\" - print - 0 | \"$@\"",
                directory.resolve("stream.py").toString(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                UploadingProgram.class.getName(),
                Machine.address(2),
                OUTSIDE,
                String.valueOf(FIRST_PORT),
                prefix + ".written");
        streams.add(new Stream(Kind.GATEWAY, true, true, prefix, program));
        awaitFiles("written");

        var _ = program.waitFor(
                3, TimeUnit.SECONDS); // It exits earlier only if the host's kernel has taken everything.
        assertResults(_ -> ALL);
        assertThat(program.waitFor()).isZero();
    }

    /** With {@code --join}, the command has its own node on another host, which learns of a detach through gossip. */
    @ParameterizedTest
    @CsvSource({
        "WRITER_IS_KILLED, false, 0",
        "WRITER_IS_KILLED, true, 0",
        "WORKLOAD_IS_DETACHED, false, 1",
        "WORKLOAD_IS_DETACHED, true, 1",
        "NODE_STOPS, false, 1",
        "NODE_IS_KILLED, false, 1"
    })
    void connectFailsIfItsStreamIsCut(Ending ending, boolean joins, int exitCode) throws Exception {
        Process writer = run(host.workload(), directory.resolve("stream"), "stay", "-", FIRST_PORT);
        awaitListener(host.workload());
        String key = directory.resolve("cluster.key").toString();
        List<String> command = joins
                ? OwnProgram.command("connect", "--join", HOST, "--key-file", key, "app:" + FIRST_PORT)
                : OwnProgram.command("connect", "--control", host.socket().toString(), "app:" + FIRST_PORT);
        Process connect = lab.start("out", command.toArray(String[]::new));
        connect.getOutputStream().write('?');
        connect.getOutputStream().flush();
        for (int next = 0; next != '!'; next = connect.getInputStream().read()) {
            assertThat(next).as("the output before the writer's greeting").isNotNegative();
        }

        switch (ending) {
            case WORKLOAD_IS_DETACHED -> host.command("endpoint", "detach", "app");
            case NODE_STOPS -> host.stop();
            case NODE_IS_KILLED -> host.kill();
            default -> writer.destroyForcibly();
        }

        assertThat(connect.waitFor(20, TimeUnit.SECONDS)).as("the command ends").isTrue();
        assertThat(connect.exitValue()).isEqualTo(exitCode);
    }

    private void open(Kind kind, boolean isOutward, String writer) {
        int inside = FIRST_PORT + streams.size();
        int outside = kind == Kind.FORWARD ? inside + STREAMS : inside;
        if (kind == Kind.FORWARD) { // The command ends with the node.
            String control = host.socket().toString();
            Thread.ofPlatform()
                    .daemon()
                    .start(() ->
                            Machine.succeeds("forward", "--control", control, HOST + ":" + outside, "app:" + inside));
        }
        Path prefix = directory.resolve("stream" + streams.size());
        boolean dialsOut = kind == Kind.GATEWAY;
        Process workload = run(host.workload(), prefix, isOutward ? writer : "read", dialsOut ? OUTSIDE : "-", inside);
        Process other = run("out", prefix, isOutward ? "read" : writer, dialsOut ? "-" : HOST, outside);
        streams.add(new Stream(kind, isOutward, !writer.equals("stay"), prefix, isOutward ? workload : other));
    }

    private Process run(String namespace, Path prefix, String role, String peer, int port) {
        String program = directory.resolve("stream.py").toString();
        return lab.start(namespace, "python3", program, prefix.toString(), role, peer, String.valueOf(port));
    }

    private void awaitListener(String namespace) {
        await(() -> lab.run(namespace, "ss", "-Hltn").toString().contains(":" + FIRST_PORT));
    }

    private void awaitFiles(String suffix) {
        for (Stream each : streams) {
            await(() -> each + host.logTail(), () -> Files.exists(each.file(suffix)));
        }
    }

    private void assertResults(Function<Stream, Set<String>> expected) throws IOException {
        for (Stream each : streams) {
            Files.createFile(each.file("resume"));
        }
        awaitFiles("result");
        var softly = new SoftAssertions();
        for (Stream each : streams) {
            softly.assertThat(Files.readString(each.file("result")))
                    .as("%s", each)
                    .isIn(expected.apply(each));
        }
        softly.assertAll();
    }
}
