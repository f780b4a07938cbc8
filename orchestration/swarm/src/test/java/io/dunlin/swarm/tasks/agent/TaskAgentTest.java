package io.dunlin.swarm.tasks.agent;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.lb.Backend;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import io.dunlin.swarm.tasks.AgentEnvironment;
import io.dunlin.swarm.tasks.SteppedSwarm;
import io.dunlin.swarm.tasks.orchestrator.Orchestrator;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs one task through the agent and its supervisor on virtual time. The test decides when the task exits. */
class TaskAgentTest {
    private static final String ADDRESS = "198.18.0.1";
    private static final TaskSpec PROGRAM = TaskSpec.program("api").stop(null, Duration.ZERO);

    private final SteppedSwarm swarm = new SteppedSwarm();
    private final AgentThreads time = new AgentThreads(swarm.time);
    private final Orchestrator orchestrator = new Orchestrator(swarm.leader, swarm.host, Set::of, _ -> {});
    private final List<Run> runs = new CopyOnWriteArrayList<>();
    private final AtomicInteger lookups = new AtomicInteger();
    private volatile boolean canStart = true;
    private volatile boolean canStop = true;
    private volatile boolean isListening = true;
    private volatile boolean hasConnections;
    private SwarmGossip gossip;
    private OverlayNode node;
    private OverlayNetwork network;
    private TaskAgent agent;

    /** One run of the task, which consists of an in-memory endpoint. */
    private final class Run implements RunningTask {
        private final Endpoint attached;
        private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
        private volatile boolean isStopped;

        Run(Endpoint attached) {
            this.attached = attached;
        }

        @Override
        public String endpoint() {
            return attached.spec().name();
        }

        @Override
        public CompletableFuture<Integer> ended() {
            return exitCode;
        }

        @Override
        public boolean listens(Set<Integer> ports) {
            return isListening;
        }

        @Override
        public boolean isIdle() {
            return !hasConnections;
        }

        @Override
        public void end(Duration grace) throws IOException {
            if (!canStop) {
                throw new IOException("the engine is busy");
            }
            attached.close();
            isStopped = true;
        }
    }

    private final class Runner implements TaskRunner {
        @Override
        public String kind() {
            return TaskSpec.PROGRAM;
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            if (!canStart) {
                throw new IOException("no such image");
            }
            var run = new Run(
                    task.network().attach(EndpointSpec.named(task.name()).inMemory()));
            runs.add(run);
            return run;
        }
    }

    private final class OneNetwork implements TaskNetworks {
        @Override
        public OverlayNetwork join(String name) {
            return network;
        }

        @Override
        public OverlayNetwork find(String name) {
            lookups.incrementAndGet();
            return network;
        }

        @Override
        public void leave(String name) {}
    }

    @BeforeEach
    void startAgent() throws IOException {
        gossip = SwarmGossip.of(swarm.leader, Host.of(Clock.systemUTC(), new SecureRandom()));
        // The node has periodic work of its own, which must not count as a sleep of the agent.
        var managers = new SwarmManagers(swarm.leader, Host.of(Clock.systemUTC(), new SecureRandom()));
        node = managers.startNode(
                SwarmSettings.complete(
                        NodeConfig.named("a").dataPath(ADDRESS), swarm.leader, gossip.config(ADDRESS, ADDRESS)),
                NodeOptions.DEFAULT,
                new MemoryPlatform((_, _) -> true));
        network = node.network(NetworkSpec.named(SteppedSwarm.NETWORK));
        var _ = network.service(ServiceSpec.named(SteppedSwarm.SERVICE).dnsRoundRobin());
        agent = new TaskAgent(
                swarm.leader,
                List.of(new Runner()),
                Resources.NONE,
                new AgentEnvironment(
                        time.host(), "", task -> new OverlayAttachments(new OneNetwork(), task), _ -> {}, true));
        await(() -> swarm.read(state -> !state.capacities().isEmpty()));
    }

    @AfterEach
    void closeAgent() throws IOException {
        agent.close();
        node.close();
        gossip.close();
    }

    private void schedule(TaskSpec spec) {
        swarm.createService(spec, Replicas.of(1));
        var _ = orchestrator.runRound();
    }

    private void addBackend(String name) throws IOException {
        var _ = network.attach(EndpointSpec.named(name).inMemory());
        network.services().assign(name, List.of(SteppedSwarm.SERVICE));
    }

    private void removeService() {
        swarm.commit(swarm.leader, new Command.RemoveService(SteppedSwarm.SERVICE));
    }

    private TaskEntry task() {
        return swarm.tasks().getFirst();
    }

    private void awaitStatus(TaskPhase phase, String message) {
        await(
                () -> task().toString(),
                () -> task().phase() == phase && task().text().equals(message));
    }

    /** Lets the backoff and the readiness polls pass, until the task runs. */
    private void advanceUntilRunning() {
        time.advanceUntil(() -> task().phase() == TaskPhase.RUNNING);
    }

    private void exit(int code) {
        runs.getLast().exitCode.complete(code);
    }

    private List<Long> nextBackoffsMillis(int count) {
        var delays = new ArrayList<Long>();
        for (int i = 0; i < count; i++) {
            Duration delay = time.sleepOf(task().id());
            delays.add(delay.toMillis());
            time.advance(delay);
        }
        return delays;
    }

    @Test
    void theRestartBackoffDoublesUpToThirtySeconds() {
        canStart = false;
        schedule(PROGRAM);

        assertThat(nextBackoffsMillis(8)).containsExactly(500L, 1000L, 2000L, 4000L, 8000L, 16_000L, 30_000L, 30_000L);
        awaitStatus(TaskPhase.FAILED, "no such image; restarting in 30000 ms");
    }

    @Test
    void onlyARunOfMoreThanTenSecondsResetsTheBackoff() {
        schedule(PROGRAM);
        advanceUntilRunning();
        exit(1);
        awaitStatus(TaskPhase.FAILED, "ended with exit code 1; restarting in 500 ms");

        advanceUntilRunning();
        time.advance(Duration.ofSeconds(9));
        exit(2);
        awaitStatus(TaskPhase.FAILED, "ended with exit code 2; restarting in 1000 ms");

        advanceUntilRunning();
        assertThat(task().text()).isEqualTo("it has failed 2 times in a row; last: ended with exit code 2");
        time.advance(Duration.ofSeconds(11));
        exit(3);
        awaitStatus(TaskPhase.FAILED, "ended with exit code 3; restarting in 500 ms");
        assertThat(runs).hasSize(3).allMatch(run -> run.isStopped);
    }

    @Test
    void aRestartedTaskKeepsTheCauseOfItsFailure() {
        schedule(PROGRAM);
        advanceUntilRunning();
        exit(3);
        awaitStatus(TaskPhase.FAILED, "ended with exit code 3; restarting in 500 ms");

        advanceUntilRunning();

        assertThat(task().text()).isEqualTo("restarted; last failure: ended with exit code 3");
    }

    @Test
    void aStopRequestDoesNotWaitForTheBackoff() {
        canStart = false;
        schedule(PROGRAM);
        var _ = time.sleepOf(task().id());

        removeService();
        await(() -> swarm.tasks().isEmpty());
        assertThat(time.elapsed()).isZero();
    }

    @Test
    void aTaskThatRestartsOnFailureIsCompleteAfterExitCodeZero() {
        schedule(PROGRAM.restart(TaskSpec.Restart.ON_FAILURE));
        advanceUntilRunning();
        exit(1);
        awaitStatus(TaskPhase.FAILED, "ended with exit code 1; restarting in 500 ms");

        advanceUntilRunning();
        exit(0);
        awaitStatus(TaskPhase.COMPLETE, "exit code 0");
        assertThat(runs).hasSize(2);
    }

    private boolean isBackend() {
        return network.services().status(SteppedSwarm.SERVICE).orElseThrow().backends().stream()
                .anyMatch(backend -> backend.state() == Backend.State.HEALTHY);
    }

    @Test
    void aTaskGetsTrafficOnlyOnceItListensEvenIfThatTakesTooLong() {
        isListening = false;
        schedule(PROGRAM);
        var _ = time.sleepOf(task().id());
        time.advance(Duration.ofSeconds(63));
        await(() -> task().phase() == TaskPhase.FAILED);
        assertThat(task().text()).startsWith("waiting for the task to listen");
        assertThat(isBackend()).isFalse();

        isListening = true;
        advanceUntilRunning();
        assertThat(isBackend()).isTrue();
        assertThat(runs).hasSize(1);
    }

    private void runSteadily() {
        schedule(PROGRAM);
        advanceUntilRunning();
        time.advance(Duration.ofSeconds(10));
    }

    @Test
    void aSteadyTaskDoesNotLookUpItsNetwork() {
        runSteadily();
        lookups.set(0);
        time.advance(Duration.ofSeconds(10));
        assertThat(lookups).hasValue(0);
    }

    @Test
    void aSteadyTaskRestoresItsAssignment() {
        runSteadily();
        network.services().assign(runs.getFirst().endpoint(), List.of());
        assertThat(isBackend()).isFalse();
        time.advance(Duration.ofSeconds(3));
        assertThat(isBackend()).isTrue();
    }

    @Test
    void aSteadyTaskRegistersAnEndpointThatReturnsWithTheSameNameAndAddress() throws IOException {
        runSteadily();
        Endpoint first = runs.getFirst().attached;
        network.services().expect(first.spec().name(), List.of(SteppedSwarm.SERVICE));
        first.close();
        var _ = network.attach(first.spec());
        assertThat(isBackend()).isFalse();
        time.advance(Duration.ofSeconds(3));
        assertThat(isBackend()).isTrue();
    }

    @Test
    void aTaskWithOpenConnectionsIsStoppedOnlyAfterItsGracePeriod() throws IOException {
        addBackend("other");
        hasConnections = true;
        schedule(PROGRAM.stop(null, Duration.ofSeconds(10)));
        advanceUntilRunning();

        removeService();
        var _ = time.sleepOf(task().id());
        time.advance(Duration.ofMillis(9900));
        var _ = time.sleepOf(task().id());
        assertThat(runs.getFirst().isStopped).isFalse();

        time.advance(Duration.ofMillis(100));
        await(() -> swarm.tasks().isEmpty());
        assertThat(runs.getFirst().isStopped).isTrue();
    }

    @Test
    void anOpenConnectionDelaysTheStopOfTheOnlyTaskByTwoSeconds() {
        hasConnections = true;
        schedule(PROGRAM.stop(null, Duration.ofMinutes(1)));
        advanceUntilRunning();

        removeService();
        var _ = time.sleepOf(task().id());
        time.advance(Duration.ofMillis(1900));
        assertThat(runs.getFirst().isStopped).isFalse();
        time.advance(Duration.ofMillis(200));
        assertThat(runs.getFirst().isStopped).isTrue();
    }

    @Test
    void theDrainEndsWhenTheLastOtherTaskStopsServing() throws IOException {
        addBackend("other");
        hasConnections = true;
        schedule(PROGRAM.stop(null, Duration.ofMinutes(1)));
        advanceUntilRunning();

        removeService();
        var _ = time.sleepOf(task().id());
        time.advance(Duration.ofSeconds(5));
        assertThat(runs.getFirst().isStopped).isFalse();
        network.services().drain("other", Duration.ofMinutes(1));
        time.advance(Duration.ofMillis(300));
        assertThat(runs.getFirst().isStopped).isTrue();
    }

    @Test
    void aBusyTaskIsNotStoppedWhileAConnectionMayStillBeOnItsWay() throws IOException {
        addBackend("other");
        hasConnections = true;
        schedule(PROGRAM.stop(null, Duration.ofSeconds(10)));
        advanceUntilRunning();
        removeService();
        var _ = time.sleepOf(task().id());
        time.advance(Duration.ofSeconds(2));
        var _ = time.sleepOf(task().id());

        hasConnections = false;
        time.advance(Duration.ofMillis(1400));
        var _ = time.sleepOf(task().id());
        assertThat(runs.getFirst().isStopped).isFalse();

        time.advance(Duration.ofMillis(200));
        await(() -> swarm.tasks().isEmpty());
    }

    @Test
    void aTaskThatCannotBeStoppedIsNotReportedAsStopped() {
        schedule(PROGRAM);
        advanceUntilRunning();
        canStop = false;

        removeService();
        assertThat(nextBackoffsMillis(5)).containsOnly(500L);
        awaitStatus(TaskPhase.ENDING, "cannot stop the task: the engine is busy");

        canStop = true;
        time.advanceUntil(() -> swarm.tasks().isEmpty());
        assertThat(runs.getFirst().isStopped).isTrue();
    }

    @Test
    void warnsOfAnAssignedTaskWhoseRunnerIsMissingAfterARestart() {
        schedule(PROGRAM);
        advanceUntilRunning();
        agent.close();

        List<String> log = new CopyOnWriteArrayList<>();
        agent = new TaskAgent(
                swarm.leader, swarm.host, List.of(), Resources.NONE, "", true, new OneNetwork(), log::add);

        await(log::toString, () -> !log.isEmpty());
        assertThat(log.getFirst()).contains("service web may still be running unsupervised", "of kind program");
    }
}
