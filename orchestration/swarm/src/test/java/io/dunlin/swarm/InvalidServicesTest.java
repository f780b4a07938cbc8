package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.swarm.assembly.NetworkAgent;
import io.dunlin.swarm.assembly.SystemHost;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.manage.ManagedSwarm;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import io.dunlin.swarm.service.stored.Rollouts;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.agent.TaskAgent;
import io.dunlin.swarm.tasks.orchestrator.Orchestrator;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests invalid settings: new ones must not enter the Raft log, and those that an earlier release committed must be
 * tolerated.
 */
class InvalidServicesTest {
    private static final String ADDRESS = "198.18.0.1";
    private static final TaskSpec PROGRAM = TaskSpec.program("/bin/api").stop(null, Duration.ZERO);

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Host host = SystemHost.get();
    private volatile boolean isRunnerBroken;
    private MemoryClusterMember part;
    private SwarmGossip gossip;
    private OverlayNode node;
    private final ReconcileLoop upkeep = new ReconcileLoop(Supervisor.standalone());
    private NetworkAgent services;
    private TaskAgent agent;
    private Orchestrator orchestrator;
    private Swarm swarm;

    /** Runs tasks that consist of only an endpoint. */
    private final class Endpoints implements TaskRunner {
        @Override
        public String kind() {
            return TaskSpec.PROGRAM;
        }

        @Override
        public Optional<String> waitsFor() {
            if (isRunnerBroken) {
                throw new UnsupportedOperationException("a bug in the runner");
            }
            return Optional.empty();
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            var endpoint = task.network().attach(EndpointSpec.named(task.name()).inMemory());
            var ended = new CompletableFuture<Integer>();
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
        part = new MemoryManagers(host, IpamConfig.defaults(), 4000)
                .join("m", new InetSocketAddress(IpAddress.parse(ADDRESS).toInetAddress(), 2377), Role.MANAGER);
        gossip = SwarmGossip.of(part, host);
        node = new SwarmManagers(part, host)
                .startNode(
                        SwarmSettings.complete(
                                NodeConfig.named("m").dataPath(ADDRESS), part, gossip.config(ADDRESS, ADDRESS)),
                        NodeOptions.DEFAULT,
                        new MemoryPlatform((_, _) -> true));
        swarm = new ManagedSwarm(part, host, node, NodeLiveness.of(part, host, node), Map::of);
        swarm.createNetwork(SwarmNetworkSpec.named("backend"));
        services = new NetworkAgent(
                node.supervisor(), part, NetworkReconciler.shared(node, upkeep, log::add), false, log::add);
        agent = new TaskAgent(part, host, List.of(new Endpoints()), Resources.NONE, "", true, services, log::add);
        orchestrator = new Orchestrator(part, host, node, log::add);
    }

    @AfterEach
    void stop() throws IOException {
        orchestrator.close();
        agent.close();
        services.close();
        upkeep.close();
        node.close();
        gossip.close();
        part.crash();
    }

    private SwarmService create(String name, TaskSpec spec, Replicas replicas) throws IOException {
        return swarm.createService(ServiceDefinition.of(ServiceSpec.named(name))
                .network("backend")
                .tasks(spec)
                .replicas(replicas));
    }

    /** Commits a service without validation, as release 0.2.0 did. */
    private void commit(String name, TaskSpec spec, int replicas, Map<String, String> overrides) throws IOException {
        ServiceEntry entry = ServiceCodec.entry(name, part.network("backend").id(), ServiceSpec.named(name));
        var settings = new TreeMap<>(Rollouts.apply(entry, TaskCodec.of(spec, Replicas.of(replicas)), 0)
                .settings());
        settings.putAll(overrides);
        var _ = part.change(new Command.RaiseLevel(ClusterState.MIN_LEVEL));
        assertThat(part.change(new Command.CreateService(entry.settings(settings))))
                .isEqualTo(Outcome.DONE);
    }

    private void awaitTasks(String service, Predicate<List<SwarmTask>> condition) {
        await(() -> {
            try {
                return condition.test(swarm.tasks(null, service));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void awaitRunning(String service, int count) {
        awaitTasks(
                service,
                tasks -> tasks.size() == count
                        && tasks.stream().allMatch(task -> task.state() == SwarmTask.State.RUNNING));
    }

    private void assertRefused(String reason, ThrowingCallable change) throws IOException {
        int services = swarm.services().size();
        int networks = swarm.networks().size();
        assertThatThrownBy(change)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2");
        assertThat(swarm.services()).hasSize(services);
        assertThat(swarm.networks()).hasSize(networks);
    }

    @Test
    void invalidTasksNeverEnterTheLog() throws IOException {
        Replicas one = Replicas.of(1);
        assertRefused("a line break", () -> create("a", PROGRAM, one.spread("node.labels.zone\nrack")));
        assertRefused("a line break", () -> create("a", PROGRAM, one.spread("node.labels.zone\nnode.id")));
        assertRefused("U+001B", () -> create("a", PROGRAM, one.constraint("node.labels.a==\033")));
        assertRefused("variable KEY", () -> create("a", PROGRAM.environment("KEY", "hunter2\0"), one));
        assertRefused("surrogate", () -> create("a", PROGRAM.environment("KEY", "hunter2\ud800"), one));
        assertRefused("variable \"KEY\"", () -> PROGRAM.environment("KEY=hunter2", ""));
        assertRefused("131071 bytes", () -> create("a", PROGRAM.environment("KEY", "x".repeat(1 << 17)), one));
        assertRefused("program is empty", () -> create("a", PROGRAM.command(List.of()), one));
        assertRefused("working directory", () -> create("a", PROGRAM.directory("/a\0"), one));
        assertRefused("CPU limit", () -> create("a", PROGRAM.cpus(Double.POSITIVE_INFINITY), one));
        assertRefused("memory reservation", () -> create("a", PROGRAM, one.reserve(0, Long.MAX_VALUE)));
        assertRefused("grace period", () -> PROGRAM.stop(null, Duration.ofSeconds(Long.MAX_VALUE)));
        var never = Duration.ofSeconds(Long.MAX_VALUE);
        assertRefused("update delay", () -> create("a", PROGRAM, one.update(UpdatePolicy.DEFAULT.delay(never))));
        assertRefused("image reference", () -> create("a", TaskSpec.image("nginx latest"), one));
        assertRefused("absolute path", () -> create("a", TaskSpec.image("a").directory("srv"), one));
        assertRefused(
                "two mounts",
                () -> create("a", TaskSpec.image("a").mount("/a:/b").mount("/c:/b/"), one));
        var notANumber = new TreeMap<>(PROGRAM.toMap());
        notANumber.put("memory", List.of("hunter2"));
        assertRefused("in a format that this version cannot read", () -> create("a", TaskSpec.of(notANumber), one));
    }

    @Test
    void theStateHasATotalLimit() throws IOException {
        TaskSpec large = TaskSpec.of("elsewhere", "x".repeat(100_000));
        // The limit depends on the heap size, up to 32 MiB.
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 20; i++) {
                        create("s" + i, large, Replicas.of(50));
                    }
                })
                .hasMessageContaining("the maximum is");
        swarm.updateTasks(null, "s0", large, Replicas.of(0));
        create("another", large, Replicas.of(40));
    }

    @Test
    void portsThatNoNodeCouldOpenAreRefused() throws IOException {
        ServiceSpec web = ServiceSpec.named("web");
        assertRefused(
                "data-path port",
                () -> swarm.createService(ServiceDefinition.of(web).published(PublishedPort.parse("4000:53/udp"))));
        PublishedPort any = PublishedPort.parse("target=80,mode=host").getFirst();
        assertRefused(
                "published twice",
                () -> swarm.createService(ServiceDefinition.of(web).published(List.of(any, any))));
    }

    @Test
    void invalidNetworksNeverEnterTheLog() throws IOException {
        SwarmNetworkSpec network = SwarmNetworkSpec.named("other").plaintext();
        for (int mtu : new int[] {-5, 1, 150, 625, 65_536, 99_999_999}) {
            assertRefused("between 626 and 65535", () -> swarm.createNetwork(network.underlayMtu(mtu)));
        }
        assertRefused(
                "between 1330",
                () -> swarm.createNetwork(network.subnet("fd00::/64").underlayMtu(1300)));
        assertRefused(
                "underlay MTU", () -> swarm.createNetwork(network.encrypted().underlayMtu(626)));
        assertRefused("a line break", () -> swarm.setLabels("m", Map.of("zone", "a\nb")));
        assertRefused("no key", () -> swarm.createNetwork(network.label("", "a")));
        assertRefused("label team", () -> swarm.createNetwork(network.label("team", "a\nb")));

        swarm.createNetwork(network.underlayMtu(626));
        assertThat(node.network(network.network()).mtu()).isEqualTo(576);
    }

    @Test
    void anUnreadableServiceIsListedReportedAndRemovedWhileOthersAreScheduled() throws IOException {
        commit("spread", PROGRAM, 2, Map.of("tasks.spread", "node.labels.zone\nrack"));
        commit("garbled", PROGRAM, 1, Map.of("spec", "{", ServiceKeys.RUN, "{\"command\":null}"));
        create("good", PROGRAM, Replicas.of(2));
        awaitRunning("good", 2);
        awaitTasks("garbled", tasks -> tasks.stream().anyMatch(task -> task.state() == SwarmTask.State.FAILED));

        SwarmService bad = swarm.service(null, "spread");
        assertThat(bad.error()).contains("cannot be read", "rack", "remove the service");
        assertThat(bad.tasks()).contains(PROGRAM);
        assertThat(bad.replicas().count()).isEqualTo(2);
        assertThat(swarm.service(null, "good").error()).isEmpty();
        assertThat(orchestrator.failures()).singleElement().asString().startsWith("service spread cannot be scheduled");
        await(() -> services.failures().toString().contains("service garbled is not available"));
        assertThat(log).filteredOn(line -> line.contains("rack")).hasSize(1);
        assertThatThrownBy(() -> swarm.updateTasks(null, "spread", PROGRAM, Replicas.of(1)))
                .hasMessageContaining("cannot be updated");

        swarm.removeService(null, "spread");
        swarm.removeService(null, "garbled");
        assertThat(swarm.services()).hasSize(1);
        await(() -> orchestrator.failures().isEmpty() && services.failures().isEmpty());
    }

    @Test
    void anUpdateDelayThatOverflowsStopsNoOtherServiceAndCanStillBeScaled() throws IOException {
        String delay = Long.toString(Duration.ofHours(9_999_999).toMillis());
        commit("slow", PROGRAM, 2, Map.of("renewal.pauseMillis", delay));
        awaitRunning("slow", 2);
        Replicas replicas = swarm.service(null, "slow").replicas();
        swarm.updateTasks(null, "slow", PROGRAM.again(), replicas);
        awaitTasks(
                "slow",
                tasks -> tasks.stream()
                        .anyMatch(task -> task.spec().round() == 1 && task.state() == SwarmTask.State.RUNNING));

        create("good", PROGRAM, Replicas.of(1));
        awaitRunning("good", 1);
        assertThat(orchestrator.failures()).isEmpty();
    }

    @Test
    void aStoredVariableWithANulFailsItsTaskWithoutShowingTheValue() throws IOException {
        commit("old", PROGRAM.environment("KEY", "hunter2\0"), 1, Map.of());

        awaitTasks("old", tasks -> tasks.stream().anyMatch(task -> task.state() == SwarmTask.State.FAILED));
        assertThat(swarm.tasks(null, "old").getFirst().why()).contains("KEY").doesNotContain("hunter2");
    }

    @Test
    void theTaskAgentSurvivesAndReportsAnException() throws IOException {
        isRunnerBroken = true;
        create("first", PROGRAM, Replicas.of(1));
        await(() -> agent.failures().toString().contains("a bug in the runner"));

        isRunnerBroken = false;
        // A published port sends an update to every node, which avoids waiting for the next poll.
        swarm.createService(
                ServiceDefinition.of(ServiceSpec.named("second")).published(PublishedPort.parse("8080:80")));
        awaitRunning("first", 1);
        await(() -> agent.failures().isEmpty());
        assertThat(log).filteredOn(line -> line.contains("a bug in the runner")).hasSize(1);
    }
}
