package io.dunlin.cli;

import static io.dunlin.cli.ContainerOptions.await;
import static io.dunlin.cli.ContainerOptions.engine;
import static io.dunlin.cli.ContainerOptions.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.dunlin.node.OverlayNetwork;
import io.dunlin.runners.TaskRunners;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskHealthCheck;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks the container runner's side of the {@link TaskRunner} contract, by calling it as a node would. */
final class ContainerRuns {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Path socket;
    private final OverlayNetwork network;
    private final TaskRunner runner;

    private record Order(String id, TaskSpec spec, OverlayNetwork network) implements TaskOrder {
        @Override
        public String name() {
            return "direct.1." + id;
        }

        @Override
        public String service() {
            return "direct";
        }

        @Override
        public int slot() {
            return 1;
        }

        @Override
        public byte[] secret(String name) {
            return new byte[1];
        }
    }

    ContainerRuns(Path socket, OverlayNetwork network) {
        this.socket = socket;
        this.network = network;
        this.runner = TaskRunners.containers(socket);
    }

    void check() {
        assertAll(
                this::optionsThatCannotBeHonoredAreErrors,
                this::healthCommandsLeaveNoProcesses,
                this::runsAreAdoptedOnceAndKeepTheirLogs,
                this::aLargeLogIsReadExactly,
                this::aContainerOfTheLastReleaseIsAdoptedAndSwept);
        assertThat(engine(socket, "/containers/json?all=1").strip()).isEqualTo("[]");
        assertThat(Path.of("/run/dunlin-secrets")).isEmptyDirectory();
    }

    private Order order(String id, String script, String... options) {
        TaskSpec spec =
                TaskSpec.image(PrivateRegistry.IMAGE, "sh", "-c", script).secret(TaskSecret.named("key"));
        return new Order(id, with(with(spec, "entrypoint []"), options), network);
    }

    private void optionsThatCannotBeHonoredAreErrors() {
        assertThatThrownBy(() -> runner.start(order("bad", "true", "log-opt colour=grey")))
                .hasMessageContaining("colour");
        assertThatThrownBy(() -> runner.start(order("bad", "true", "log-driver smoke")))
                .hasMessageMatching(".*(smoke|invalid log driver).*");
        assertThatThrownBy(() -> runner.start(order("bad", "true", "container-label dunlin.task=other")))
                .hasMessageContaining("is set by the node");
        assertThatThrownBy(() -> runner.start(order("bad", "true", "mount type=bind,source=/run/missing,target=/m")))
                .hasMessageContaining("/run/missing");
        assertThatThrownBy(() -> runner.start(order(
                        "bad", "true", "engine-api true", "mount type=bind,source=/var/run/docker.sock,target=/s")))
                .hasMessageContaining("this node does not serve the Engine API");
        assertThatThrownBy(() -> runner.start(order("bad", "true", "sysctl vm.swappiness=1")))
                .hasMessageContaining("vm.swappiness");
        assertThatThrownBy(() -> runner.start(order("bad", "true", "entrypoint nowhere")))
                .hasMessageContaining("nowhere");
    }

    private void healthCommandsLeaveNoProcesses() throws IOException, InterruptedException {
        Order order = order("probed", "exec sleep 1000");
        RunningTask task = runner.start(order);
        assertThat(task.defaultHealthCheck())
                .contains(new TaskHealthCheck(
                        List.of("/bin/sh", "-c", "test -e /seed/file"),
                        Duration.ofSeconds(1),
                        Duration.ZERO,
                        7,
                        Duration.ZERO,
                        Duration.ZERO));
        assertThat(task.probe(List.of("echo", "fine"), PATIENCE)).isEqualTo(new ProbeResult(true, "fine\n"));
        assertThat(task.probe(List.of("sh", "-c", "yes | head -c 100000; exit 1"), PATIENCE))
                .isEqualTo(new ProbeResult(false, "y\n".repeat(2048)));
        assertThat(task.probe(List.of("nowhere"), PATIENCE).isHealthy()).isFalse();
        assertThat(task.probe(List.of("sh", "-c", "sleep 4711 | sleep 4711; true"), Duration.ofSeconds(1)))
                .isEqualTo(new ProbeResult(false, "the health command timed out after 1000 ms"));
        var _ = await(ContainerRuns::processes, all -> !all.contains("sleep 4711"));
        assertThat(task.probe(List.of("true"), PATIENCE).isHealthy()).isTrue();
        // Podman's monitor of the last command may remain until the next one.
        var _ = await(
                ContainerRuns::processes,
                all -> all.lines().filter(line -> line.contains("--exit-delay")).count() <= 2);

        Path hidden = Files.move(socket, socket.resolveSibling("hidden"));
        assertThat(runner.waitsFor()).isPresent();
        assertThatThrownBy(() -> task.probe(List.of("true"), PATIENCE)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> runner.adopt(order)).isInstanceOf(IOException.class);
        task.end(Duration.ZERO);
        assertThat(task.ended()).isDone();
        Files.move(hidden, socket);
        assertThat(runner.adopt(order)).isEmpty();
        assertThat(runner.waitsFor()).isEmpty();
        assertThat(engine(socket, "/containers/json?all=1"))
                .contains("direct.1.probed-run0")
                .doesNotContain("\"running\"");
        runner.forget(order.id());
    }

    private static String processes() {
        return Program.run(PATIENCE, List.of("ps", "-eww", "-o", "args"))
                .orFail()
                .output();
    }

    private void runsAreAdoptedOnceAndKeepTheirLogs() throws IOException, InterruptedException {
        Order order = order("twice", "ls /tmp; touch /tmp/stale; echo one; printf two; exit 3");
        assertThat(runner.adopt(order)).isEmpty();
        RunningTask first = runner.start(order);
        assertThat(first.ended()).succeedsWithin(PATIENCE).isEqualTo(3);
        RunningTask adopted = TaskRunners.containers(socket).adopt(order).orElseThrow();
        assertThat(adopted.ended()).isCompletedWithValue(3);
        adopted.end(Duration.ZERO);
        first.end(Duration.ZERO);
        assertThat(TaskRunners.containers(socket).adopt(order)).isEmpty();
        assertThat(Path.of("/run/dunlin-secrets/twice")).doesNotExist();
        var _ = await(
                network::endpoints,
                all -> all.stream().noneMatch(each -> each.spec().name().equals(order.name())));

        RunningTask second = runner.start(order);
        assertThat(second.ended()).succeedsWithin(PATIENCE).isEqualTo(3);
        second.end(Duration.ZERO);
        runner.sweep(Set.of(), Set.of(order.id()));
        assertThat(read(order, LogQuery.ALL, false)).isEqualTo("one\ntwo\none\ntwo");
        assertThat(read(order, LogQuery.ALL.tail(3), false)).isEqualTo("two\none\ntwo");
        assertThat(read(order, LogQuery.ALL.since(Instant.now().plusSeconds(60)), false))
                .isEmpty();
        runner.forget(order.id());
        assertThat(runner.logs(order.id(), LogQuery.ALL)).isEmpty();
    }

    private void aLargeLogIsReadExactly() throws IOException, InterruptedException {
        Order order = order("much", "seq 1 300 >&2 & seq 1 20000; head -c 600000 /dev/zero | tr '\\0' x; echo; wait");
        RunningTask task = runner.start(order);
        assertThat(task.ended()).succeedsWithin(PATIENCE).isEqualTo(0);
        task.end(Duration.ZERO);
        String wide = "x".repeat(600_000) + "\n";

        assertThat(read(order, LogQuery.ALL, false).equals(numbers(20_000) + wide))
                .isTrue();
        assertThat(read(order, LogQuery.ALL, true)).isEqualTo(numbers(300));
        assertThat(read(order, LogQuery.ALL.tail(400), false).endsWith("\n20000\n" + wide))
                .isTrue();
        runner.forget(order.id());
    }

    private static String numbers(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(i -> i + "\n").collect(Collectors.joining());
    }

    /** Returns one stream of all pages. */
    private String read(Order order, LogQuery query, boolean isError) throws IOException {
        var text = new StringBuilder();
        var page = new LogPage(List.of(), "", true);
        while (page.hasMore()) {
            page = runner.logs(order.id(), query.after(page.cursor())).orElseThrow();
            page.lines().stream().filter(line -> line.isError() == isError).forEach(line -> text.append(line.text()));
        }
        return text.toString();
    }

    private void aContainerOfTheLastReleaseIsAdoptedAndSwept() throws IOException, InterruptedException {
        Order order = order("old", "true");
        engine(socket, "/containers/create?name=" + order.name(), "-d", """
                {"Image": "%s", "Entrypoint": ["sh", "-c", "echo old; exec sleep 1000"], "HostConfig": {"NetworkMode": "none"},
                 "Labels": {"dunlin.task": "old", "dunlin.service": "direct"}}""".formatted(PrivateRegistry.IMAGE));
        assertThat(runner.adopt(order)).isEmpty();
        engine(socket, "/containers/" + order.name() + "/start", "-XPOST");
        RunningTask task = runner.adopt(order).orElseThrow();
        var _ = await(() -> read(order, LogQuery.ALL, false), "old\n"::equals);

        runner.sweep(Set.of(order.id()), Set.of());
        assertThat(task.probe(List.of("true"), PATIENCE).isHealthy()).isTrue();
        runner.sweep(Set.of(), Set.of(order.id()));
        assertThat(task.ended()).succeedsWithin(PATIENCE).isEqualTo(137);
        assertThat(read(order, LogQuery.ALL, false)).isEqualTo("old\n");
        task.end(Duration.ZERO);
        runner.sweep(Set.of(), Set.of());
    }
}
