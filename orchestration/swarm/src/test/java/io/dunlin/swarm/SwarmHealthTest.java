package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.Problem;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each fault of a swarm appears in the health report, and disappears when it is repaired. */
@Tag("slow")
class SwarmHealthTest {
    private static final TaskSpec GOOD = TaskSpec.of("idle", "good");
    private static final TaskSpec FLAKY = TaskSpec.of("idle", "flaky");
    private static final TaskSpec BROKEN = TaskSpec.of("idle", "broken");

    private final MemorySwarm swarm = MemorySwarm.start().runs(new IdleTasks());
    private SwarmNode manager;

    /** Runs tasks that do nothing, always fails to start the one called "broken", and fails twice to start the one called "flaky". */
    private static final class IdleTasks implements TaskRunner {
        private final AtomicInteger flakyStarts = new AtomicInteger();

        @Override
        public String kind() {
            return "idle";
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            if (task.spec().equals(BROKEN) || task.spec().equals(FLAKY) && flakyStarts.incrementAndGet() <= 2) {
                throw new IOException("wrong password hunter2");
            }
            Endpoint endpoint =
                    task.network().attach(EndpointSpec.named(task.name()).sockets());
            var ended = new CompletableFuture<Integer>();
            if (task.spec().command().getFirst().equals("exit")) {
                ended.complete(Integer.valueOf(task.spec().command().getLast()));
            }
            return new RunningTask() {
                @Override
                public String endpoint() {
                    return task.name();
                }

                @Override
                public CompletableFuture<Integer> ended() {
                    return ended;
                }

                @Override
                public void end(Duration grace) throws IOException {
                    endpoint.close();
                }
            };
        }
    }

    @BeforeEach
    void start() throws IOException {
        manager = swarm.manager("h1");
        manager.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
    }

    @AfterEach
    void stop() throws IOException {
        swarm.close();
    }

    private static List<Problem> problems(SwarmNode node) {
        return node.overlay().health().problems();
    }

    private static void awaitProblem(SwarmNode node, String kind, String subject, String detail) {
        await(
                () -> problems(node).toString(),
                () -> problems(node).stream()
                        .anyMatch(each -> each.kind().equals(kind)
                                && each.subject().equals(subject)
                                && each.detail().contains(detail)));
    }

    private static void awaitHealthy(SwarmNode node) {
        await(() -> problems(node).toString(), () -> problems(node).isEmpty());
    }

    private List<SwarmTask> tasks() {
        try {
            return manager.swarm().allTasks();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void create(String name, TaskSpec spec, Replicas replicas) throws IOException {
        manager.swarm()
                .createService(ServiceDefinition.of(ServiceSpec.named(name))
                        .network("backend")
                        .tasks(spec)
                        .replicas(replicas));
    }

    @Test
    void eachKindOfProblemOnAWorkerIsOneOnTheManagerUntilItIsOver() throws IOException {
        var current = new ConcurrentHashMap<String, List<Problem>>();
        for (String name : List.of("h2", "h3")) {
            swarm.worker(name).overlay().health().include(() -> current.getOrDefault(name, List.of()));
        }
        awaitHealthy(manager);
        List<Problem> all = Problem.KINDS.stream()
                .map(kind -> new Problem(kind, "part " + kind, "is broken"))
                .toList();

        current.put("h2", all.subList(0, 5));
        current.put("h3", all.subList(5, all.size()));
        for (Problem problem : all) {
            String kind = problem.kind().equals(Problem.FATAL) ? Problem.NODE : problem.kind();
            awaitProblem(
                    manager,
                    kind,
                    "node " + (all.indexOf(problem) < 5 ? "h2" : "h3") + ": " + problem.subject(),
                    "is broken");
        }
        assertThat(manager.overlay().health().swarm().orElseThrow().nodes())
                .extracting(node -> node.problems().size())
                .containsExactly(0, 5, 5);

        current.put("h2", all);
        awaitProblem(manager, Problem.NODE, "node h2: further problems", "2 more");
        current.clear();
        awaitHealthy(manager);
    }

    @Test
    void aTaskThatIsNotRestartedIsAProblemOnlyIfItHasFailed() throws IOException {
        create("done", TaskSpec.of("idle", "exit", "0").restart(TaskSpec.Restart.NONE), Replicas.of(1));
        create("dead", TaskSpec.of("idle", "exit", "3").restart(TaskSpec.Restart.NONE), Replicas.of(1));
        await(() -> tasks().stream().filter(task -> task.result().isPresent()).count() == 2);

        assertThat(problems(manager))
                .filteredOn(problem -> problem.kind().equals(Problem.SERVICE))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.subject()).isEqualTo("service backend/dead");
                    assertThat(problem.detail()).startsWith("0 of 1 replicas are running: the last exit code was 3");
                });
    }

    @Test
    void aRemovedNodeThatGossipStillListsIsNoProblem() throws IOException {
        swarm.worker("h2");
        await(() -> manager.overlay().peers().find("h2").isPresent());
        swarm.cutOff("h2");

        manager.swarm().remove("h2", true);

        assertThat(problems(manager)).isEmpty();
    }

    @Test
    void aServiceBelowItsReplicaCountIsAProblemUntilItIsRepaired() throws IOException {
        create("good", GOOD, Replicas.of(2));
        create("idle", BROKEN, Replicas.of(0));
        awaitHealthy(manager);

        create("failing", BROKEN, Replicas.of(2));
        create("global", BROKEN, Replicas.onEveryNode());
        create("homeless", TaskSpec.of("unknown-kind", "x"), Replicas.of(1));
        awaitProblem(manager, Problem.SERVICE, "service backend/failing", "0 of 2 replicas are running");
        awaitProblem(manager, Problem.SERVICE, "service backend/global", "0 of 1 replicas are running");
        awaitProblem(manager, Problem.SERVICE, "service backend/homeless", "unknown-kind");
        assertThat(problems(manager)).hasSize(3);

        manager.swarm().updateTasks(null, "failing", GOOD, Replicas.of(2));
        manager.swarm().removeService(null, "global");
        manager.swarm().removeService(null, "homeless");
        awaitHealthy(manager);
    }

    @Test
    void aTaskThatFailedRepeatedlyIsStillAProblemWhenItHasJustRestarted() throws IOException {
        create("web", FLAKY, Replicas.of(1));
        awaitProblem(manager, Problem.SERVICE, "service backend/web", "1 of 1 tasks are in a crash loop");
        assertThat(manager.swarm().tasks(null, "web").getFirst().why()).contains("failed 2 times in a row");
        assertThat(problems(manager).toString()).doesNotContain("hunter2");
    }

    @Test
    void aTaskThatHasBeenReplacedIsNotSaidToRestart() throws IOException {
        create("web", BROKEN, Replicas.of(1));
        await(() -> tasks().stream().anyMatch(task -> task.why().contains("restarting in")));

        manager.swarm().updateTasks(null, "web", GOOD, Replicas.of(1));
        await(() -> tasks().stream().anyMatch(task -> task.result().isPresent()));

        assertThat(tasks())
                .filteredOn(task -> task.result().isPresent())
                .allSatisfy(task -> assertThat(task.why()).doesNotContain("restarting"));
    }

    @Test
    void aPausedUpdateIsAProblemAlthoughAllReplicasRun() throws IOException {
        Replicas startFirst = Replicas.of(2).update(UpdatePolicy.DEFAULT.startFirst(true));
        create("web", GOOD, startFirst);
        awaitHealthy(manager);

        manager.swarm().updateTasks(null, "web", BROKEN, startFirst);
        awaitProblem(manager, Problem.UPDATE, "service backend/web", "a new task has failed");
        assertThat(problems(manager).toString()).doesNotContain("replicas", "hunter2");

        manager.swarm().rollBack(null, "web");
        awaitHealthy(manager);
    }

    @Test
    void aNodeThatIsCutOffIsAProblemOnBothSides() throws IOException {
        SwarmNode worker = swarm.worker("h2");
        create("agent", GOOD, Replicas.onEveryNode());
        await(() -> manager.network("backend").peers().count() == 1);
        awaitHealthy(manager);
        awaitHealthy(worker);

        swarm.cutOff("h2");
        awaitProblem(manager, Problem.NODE, "node h2", "node rm h2");
        awaitProblem(manager, Problem.SERVICE, "service backend/agent", "1 of 2 replicas are running");
        awaitProblem(worker, Problem.MANAGER, "this node", "");
        awaitProblem(worker, Problem.NODE, "this node", "the managers consider this node down");

        swarm.reconnect("h2");
        awaitHealthy(manager);
        awaitHealthy(worker);
    }

    @Test
    void aRemovedNodeIsNoLongerAProblem() throws IOException {
        swarm.worker("h2");
        awaitHealthy(manager);
        swarm.cutOff("h2");
        awaitProblem(manager, Problem.NODE, "node h2", "down");

        manager.swarm().remove("h2", false);
        awaitHealthy(manager);
    }
}
