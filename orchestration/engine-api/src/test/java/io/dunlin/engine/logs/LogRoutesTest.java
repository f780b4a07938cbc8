package io.dunlin.engine.logs;

import static io.dunlin.engine.fixture.ScriptedRunner.STARTED;
import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.Connection;
import io.dunlin.engine.fixture.ScriptedRunner;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.LogPage.Line;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.SwarmTask;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LogRoutesTest {
    private static final String LOGS = "/services/web/logs?stdout=1&stderr=1";
    private static final String END = "end";

    private final ScriptedRunner runner = new ScriptedRunner();
    private ApiFixture api;

    @BeforeEach
    void start() throws IOException {
        api = ApiFixture.start(runner);
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    private static TaskSpec image(String name) {
        return TaskSpec.image(name).stop(null, Duration.ZERO);
    }

    /** Creates the service "web", and returns its tasks, sorted by node, once they are running. */
    private List<SwarmTask> create(TaskSpec spec, Replicas replicas, int count) throws IOException {
        api.swarm()
                .createService(ServiceDefinition.of(ServiceSpec.named("web"))
                        .tasks(spec)
                        .replicas(replicas));
        await(() -> running().size() == count);
        return running();
    }

    private List<SwarmTask> running() {
        try {
            return api.swarm().tasks(null, "web").stream()
                    .filter(task -> task.state() == SwarmTask.State.RUNNING)
                    .sorted(Comparator.comparing(SwarmTask::node))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Line line(int second, boolean isError, String text) {
        return new Line(STARTED.plusSeconds(second), isError, text);
    }

    /** Reads a frame as "STREAM:TEXT". */
    private static String frame(Connection connection) throws IOException {
        var in = new DataInputStream(connection.body());
        int stream = in.read();
        if (stream < 0) {
            return END;
        }
        assertThat(in.readNBytes(3)).containsExactly(0, 0, 0);
        return stream + ":" + new String(in.readNBytes(in.readInt()), UTF_8);
    }

    private static List<String> rest(Connection connection) throws IOException {
        var frames = new ArrayList<String>();
        for (String frame = frame(connection); !frame.equals(END); frame = frame(connection)) {
            frames.add(frame);
        }
        return frames;
    }

    private List<String> frames(String target) throws IOException {
        try (Connection connection = api.stream(target)) {
            assertThat(connection.status()).isEqualTo(200);
            return rest(connection);
        }
    }

    @Test
    void optionsSelectAndPrefixTheLines() throws IOException {
        SwarmTask task = create(image("nginx"), Replicas.of(1), 1).getFirst();
        runner.log(
                task.id(),
                List.of(line(1, false, "grü"), line(2, true, "oops\n"), line(3, false, "ß\n"), line(4, false, "$ ")));

        assertThat(frames(LOGS)).containsExactly("1:nginx\n", "2:oops\n", "1:grüß\n", "1:$ ");
        assertThat(frames("/services/web/logs?stderr=1")).containsExactly("2:oops\n");
        assertThat(frames("/tasks/" + task.id() + "/logs?stdout=1&tail=2")).containsExactly("1:ß\n", "1:$ ");
        assertThat(frames(LOGS + "&tail=0")).isEmpty();
        assertThat(frames(LOGS + "&tail=-1&since=" + (STARTED.getEpochSecond() + 4)))
                .containsExactly("1:$ ");
        assertThat(frames(LOGS + "&timestamps=1&details=1").getFirst())
                .isEqualTo("1:2026-03-01T12:00:00.500000000Z com.docker.swarm.node.id=" + task.nodeId()
                        + ",com.docker.swarm.service.id=" + task.serviceId() + ",com.docker.swarm.task.id="
                        + task.id() + " nginx\n");

        api.get("/services/web/logs").expect(400);
        api.get(LOGS + "&tail=some").expect(400);
        api.get(LOGS + "&since=yesterday").expect(400);
        api.get("/services/nosuch/logs?stdout=1").expect(404);
        api.get("/tasks/nosuch/logs?stdout=1").expect(404);
    }

    @Test
    void theOutputOfATerminalHasNoFrames() throws IOException {
        create(image("shell").set(TaskOption.TTY, true), Replicas.of(1), 1);
        assertThat(api.get(LOGS).expect(200).text()).isEqualTo("shell\n");
    }

    @Test
    void followingIncludesLaterTasksAndEndsWithTheTaskOrService() throws IOException {
        String first = create(image("one"), Replicas.of(1), 1).getFirst().id();
        runner.log(first, List.of(line(1, false, "last\n")));
        try (Connection service = api.stream(LOGS + "&follow=1&tail=1");
                Connection task = api.stream("/tasks/" + first + "/logs?stdout=1&follow=1")) {
            assertThat(frame(service)).isEqualTo("1:last\n");
            runner.log(first, List.of(line(2, false, "a\n"), line(3, false, "b\n")));
            api.swarm().updateService(null, "web", web -> web.tasks(image("two")));

            assertThat(rest(task)).containsExactly("1:one\n", "1:last\n", "1:a\n", "1:b\n");
            assertThat(List.of(frame(service), frame(service), frame(service)))
                    .containsExactly("1:a\n", "1:b\n", "1:two\n");
            api.swarm().removeService(null, "web");
            assertThat(rest(service)).isEmpty();
        }
    }

    @Test
    void followingJoinsALineAcrossPollsAndWritesTheLastPieceAtTheEnd() throws IOException {
        String first = create(image("one"), Replicas.of(1), 1).getFirst().id();
        runner.log(first, List.of(line(1, false, "grü")));
        try (Connection service = api.stream(LOGS + "&follow=1")) {
            assertThat(frame(service)).isEqualTo("1:one\n");
            runner.log(first, List.of(line(2, false, "ß\n"), line(3, false, "finished")));
            assertThat(frame(service)).isEqualTo("1:grüß\n");

            api.swarm().updateService(null, "web", web -> web.tasks(image("two")));
            assertThat(List.of(frame(service), frame(service))).containsExactlyInAnyOrder("1:finished", "1:two\n");

            await(() -> running().size() == 1);
            runner.log(running().getFirst().id(), List.of(line(4, false, "a\n"), line(5, false, "removed")));
            assertThat(frame(service)).isEqualTo("1:a\n");
            api.swarm().removeService(null, "web");
            assertThat(rest(service)).containsExactly("1:removed");
        }
    }

    @Test
    void anUnreachableNodeIsReportedAndTheOthersGoOn() throws IOException {
        api.worker("host2");
        List<SwarmTask> tasks = create(image("nginx"), Replicas.onEveryNode(), 2);
        api.memory().cutOff("host2");

        assertThat(frames(LOGS))
                .containsExactly(
                        "1:nginx\n", "3:Error grabbing logs: incomplete log stream: node host2 is not available\n");
        try (Connection connection = api.stream(LOGS + "&follow=1")) {
            assertThat(List.of(frame(connection), frame(connection)))
                    .containsExactlyInAnyOrder(
                            "1:nginx\n", "2:(this log is incomplete: node host2 is not available)\n");
            runner.log(tasks.getFirst().id(), List.of(line(1, false, "meanwhile\n")));
            assertThat(frame(connection)).isEqualTo("1:meanwhile\n");
            api.memory().reconnect("host2");
            assertThat(frame(connection)).isEqualTo("1:nginx\n");
        }
    }

    @Test
    void aNodeThatHangsDelaysOnlyItsOwnTasks() throws IOException {
        api.worker("host2");
        List<SwarmTask> tasks = create(image("nginx"), Replicas.onEveryNode(), 2);
        CompletableFuture<Void> gate = runner.holdLog(tasks.getFirst().id());
        try (Connection connection = api.stream(LOGS + "&follow=1")) {
            assertThat(frame(connection)).isEqualTo("1:nginx\n");
            runner.log(tasks.getLast().id(), List.of(line(1, false, "meanwhile\n")));
            assertThat(frame(connection)).isEqualTo("1:meanwhile\n");
        } finally {
            gate.complete(null);
        }
    }

    @Test
    void pagesAreRequestedOnlyAsFastAsTheClientReads() throws IOException {
        String task = create(image("nginx"), Replicas.of(1), 1).getFirst().id();
        int lines = 2000;
        runner.log(task, Collections.nCopies(lines, line(1, false, "x".repeat(8000) + "\n")));
        try (Connection stalled = api.stream(LOGS)) {
            assertThat(frames(LOGS)).hasSize(1 + lines);
            int whileStalled = runner.pages();
            assertThat(rest(stalled)).hasSize(1 + lines);
            int pagesPerClient = runner.pages() / 2;
            assertThat(pagesPerClient).isGreaterThan(200);
            assertThat(whileStalled - pagesPerClient).isLessThan(40);
        }
    }
}
