package io.dunlin.swarm.tasks.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogPage.Line;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the log queries between a manager and a node. */
class TaskLogsTest {
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00.123456789Z");

    private final TaskLogs node = new TaskLogs(() -> List.of(new Runner()));

    /** Echoes the query for the task "echo", and fills each page with empty lines for the task "blank". */
    private static final class Runner implements TaskRunner {
        @Override
        public String kind() {
            return "test";
        }

        @Override
        public RunningTask start(TaskOrder task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<LogPage> logs(String task, LogQuery query) throws IOException {
            return switch (task) {
                case "echo" -> {
                    var line = new Line(
                            query.since().orElseThrow(),
                            true,
                            "é " + query.tail().orElseThrow());
                    yield Optional.of(new LogPage(List.of(line), query.cursor() + "+" + query.maxBytes(), true));
                }
                case "blank" ->
                    Optional.of(
                            new LogPage(Collections.nCopies(query.maxBytes(), new Line(NOON, false, "\n")), "", true));
                case "a" ->
                    Optional.of(new LogPage(List.of(new Line(NOON, false, "a 3\n")), query.cursor() + "+", false));
                case "broken" -> throw new IOException("the engine is gone");
                default -> Optional.empty();
            };
        }
    }

    private LogPage ask(String task, LogQuery query) throws IOException {
        var request = new LogRequest(task, query);
        return request.page(node.apply(request.toBytes()));
    }

    @Test
    void aQueryAndItsPageArriveUnchanged() throws IOException {
        assertThat(ask("echo", LogQuery.ALL.after("c").tail(0).since(NOON).maxBytes(99)))
                .isEqualTo(new LogPage(List.of(new Line(NOON, true, "é 0")), "c+99", true));
        assertThat(node.apply(new LogRequest("unknown", LogQuery.ALL).toBytes()))
                .isEmpty();
    }

    @Test
    void aPageOfShortLinesFitsTheMessageThatAManagerAccepts() throws IOException {
        var request = new LogRequest("blank", LogQuery.ALL.maxBytes(Integer.MAX_VALUE));
        byte[] response = node.apply(request.toBytes());
        assertThat(response.length).isLessThan(1 << 20);
        assertThat(request.page(response).lines()).isNotEmpty();
        assertThatIOException()
                .isThrownBy(() -> new LogRequest("blank", LogQuery.ALL.maxBytes(1)).page(response))
                .withMessageContaining("expected at most");
    }

    @Test
    void aFailureReachesTheManager() {
        assertThatIOException().isThrownBy(() -> ask("broken", LogQuery.ALL)).withMessageEndingWith("engine is gone");
        assertThatIOException().isThrownBy(() -> ask("../echo", LogQuery.ALL)).withMessageContaining("invalid task ID");
    }

    @Test
    void plainTextKeepsTheLastWholeLinesOfSeveralPages() throws IOException {
        TaskOutput.Log log = query -> {
            int number = query.cursor().isEmpty() ? 1 : Integer.parseInt(query.cursor()) + 1;
            return new LogPage(List.of(new Line(NOON, false, "line " + number + "\n")), "" + number, number < 5);
        };
        assertThat(TaskOutput.read(log, "", 100, 16)).isEqualTo(new TaskOutput("line 4\nline 5\n", "5"));
    }

    @Test
    void plainTextEndsAlthoughANodeAlwaysHasMore() throws IOException {
        TaskOutput.Log log = _ -> new LogPage(List.of(new Line(NOON, false, "x\n")), "c", true);
        assertThat(TaskOutput.read(log, "", 100, 4)).isEqualTo(new TaskOutput("x\nx\n", "c"));
    }

    @Test
    void damagedMessagesAreRejectedOrReadButNeverCrash() {
        var request = new LogRequest("echo", LogQuery.ALL.tail(1).since(NOON));
        byte[] response = node.apply(request.toBytes());
        for (int length = 0; length < response.length; length++) {
            byte[] truncated = Arrays.copyOf(response, length);
            assertThatIOException().isThrownBy(() -> request.page(truncated));
        }
        var random = new Random(1);
        int rejected = 0;
        for (int i = 0; i < 5000; i++) {
            assertThat(node.apply(damaged(request.toBytes(), random)).length).isLessThan(1000);
            try {
                var _ = request.page(damaged(response, random));
            } catch (IOException e) {
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
    }

    private static byte[] damaged(byte[] message, Random random) {
        byte[] copy = message.clone();
        copy[random.nextInt(copy.length)] = (byte) random.nextInt(256);
        return copy;
    }
}
