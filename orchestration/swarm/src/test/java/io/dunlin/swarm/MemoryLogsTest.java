package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.LogPage.Line;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests {@link Swarm#logs} with an application's own runner. */
class MemoryLogsTest {
    private static final class PlainRunner implements TaskRunner {
        @Override
        public String kind() {
            return "plain";
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            throw new IOException("only the log matters");
        }

        @Override
        public Optional<LogPage> logs(String task, LogQuery query) throws IOException {
            if (!query.cursor().isEmpty()) {
                throw new IOException("the disk is gone");
            }
            var line = new Line(Instant.EPOCH, false, "last " + query.tail().orElseThrow() + "\n");
            return Optional.of(new LogPage(List.of(line), "1", false));
        }
    }

    private static List<SwarmTask> tasks(Swarm swarm) {
        try {
            return swarm.tasks(null, "web");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void pagesAndFailuresReachTheManager() throws IOException {
        try (var memory = MemorySwarm.start().runs(new PlainRunner())) {
            Swarm swarm = memory.manager("h1").swarm();
            swarm.createNetwork(SwarmNetworkSpec.named("backend"));
            swarm.createService(ServiceDefinition.of(ServiceSpec.named("web"))
                    .network("backend")
                    .tasks(TaskSpec.of("plain", "x"))
                    .replicas(Replicas.of(1)));
            await(() -> "there is no task", () -> !tasks(swarm).isEmpty());
            String task = tasks(swarm).getFirst().id();

            LogPage first = swarm.logs(task, LogQuery.ALL.tail(7));
            assertThat(first.lines()).containsExactly(new Line(Instant.EPOCH, false, "last 7\n"));
            assertThatIOException()
                    .isThrownBy(() -> swarm.logs(task, LogQuery.ALL.after(first.cursor())))
                    .withMessage("cannot read the task's output: the disk is gone");
            assertThatIllegalStateException().isThrownBy(() -> swarm.logs("unknown", LogQuery.ALL));
        }
    }
}
