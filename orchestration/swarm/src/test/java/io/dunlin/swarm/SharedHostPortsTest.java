package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.OfferedService;
import io.dunlin.swarm.overlay.SwarmServices;
import io.dunlin.swarm.service.stored.PortCodec;
import io.dunlin.swarm.service.stored.Rollouts;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.SteppedSwarm;
import io.dunlin.swarm.tasks.orchestrator.Orchestrator;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Several services publish the same port in host mode, on different nodes. */
class SharedHostPortsTest {
    private static final PublishedPort ON_HOST =
            new PublishedPort(IpProtocol.TCP, null, 8443, 80, true, PortOptions.DEFAULT);
    private static final PublishedPort ON_MESH = PublishedPort.tcp(8443, 80);

    private final SteppedSwarm swarm = new SteppedSwarm();
    private final Orchestrator orchestrator = new Orchestrator(swarm.leader, swarm.host, () -> Set.of("b"), _ -> {});
    private volatile Map<String, List<OfferedService>> offered = Map.of();

    private static ServiceEntry withoutTasks(String name, PublishedPort port) {
        return PortCodec.set(ServiceCodec.entry(name, SteppedSwarm.NETWORK, ServiceSpec.named(name)), List.of(port));
    }

    private static Command create(String name, PublishedPort port, int replicas) {
        ServiceEntry entry = withoutTasks(name, port);
        return new Command.CreateService(
                Rollouts.apply(entry, TaskCodec.of(TaskSpec.program("web"), Replicas.of(replicas)), 0));
    }

    private void offerCapacity(MemoryClusterMember node) {
        var capacity = new NodeCapacity(List.of(TaskSpec.PROGRAM), new Resources(1000, 1 << 30));
        swarm.commit(node, new Command.ReportCapacity(node.node(), capacity));
    }

    private List<TaskEntry> schedule() {
        swarm.time.advance(Duration.ofSeconds(2));
        var _ = orchestrator.runRound();
        return swarm.tasks();
    }

    private List<String> holders() {
        return offered.getOrDefault(SteppedSwarm.NETWORK, List.of()).stream()
                .filter(service -> !service.published().isEmpty())
                .map(service -> service.spec().name())
                .toList();
    }

    @Test
    void theSchedulerKeepsTheServicesOnDifferentNodes() {
        offerCapacity(swarm.leader);
        offerCapacity(swarm.join("b", Role.WORKER));
        for (String name : List.of("one", "two", "three")) {
            swarm.commit(swarm.leader, create(name, ON_HOST, 1));
        }
        assertThat(schedule()).extracting(TaskEntry::node).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void thePortPassesToTheNextServiceOnceTheLastTaskHasStopped() {
        offerCapacity(swarm.leader);
        try (var _ = new SwarmServices(
                Supervisor.standalone(), swarm.leader, all -> offered = all, (_, _) -> false, _ -> {})) {
            swarm.commit(swarm.leader, create("two", ON_HOST, 1));
            TaskEntry first = schedule().getFirst();
            swarm.commit(swarm.leader, create("one", ON_HOST, 1));
            await(() -> offered.getOrDefault(SteppedSwarm.NETWORK, List.of()).size() == 2);
            assertThat(holders()).containsExactly("two");

            ServiceEntry idle = ((Command.CreateService) create("two", ON_HOST, 0)).service();
            swarm.commit(swarm.leader, new Command.UpdateService("two", idle.ports(), idle.settings()));
            assertThat(schedule()).extracting(TaskEntry::service).containsExactly("two");
            assertThat(schedule()).extracting(TaskEntry::isWanted).containsExactly(false);

            var ended = new TaskReport(first.id(), TaskPhase.ENDED, "");
            swarm.commit(swarm.leader, new Command.ReportTasks(swarm.leader.node(), List.of(ended)));
            assertThat(schedule()).extracting(TaskEntry::service).containsExactly("one");
            await(() -> holders().equals(List.of("one")));
        }
    }

    @Test
    void aPortIsNotSharedWithTheRoutingMeshOrWithAServiceWithoutTasks() throws IOException {
        swarm.commit(swarm.leader, create("one", ON_HOST, 1));
        assertThat(swarm.leader.change(create("two", ON_MESH, 1))).isInstanceOf(Outcome.Rejected.class);
        assertThat(swarm.leader.change(new Command.CreateService(withoutTasks("two", ON_HOST))))
                .isInstanceOf(Outcome.Rejected.class);

        swarm.commit(swarm.leader, new Command.RemoveService("one"));
        swarm.commit(swarm.leader, create("one", ON_MESH, 1));
        assertThat(swarm.leader.change(create("two", ON_HOST, 1))).isInstanceOf(Outcome.Rejected.class);
    }

    /** The log of a released version must replay to the same state. */
    @Test
    void aReleasedFormatLevelStillRejectsTheSecondService() throws IOException {
        var released = new SteppedSwarm(ClusterState.EXTENDED_LEVEL);
        released.commit(released.leader, create("one", ON_HOST, 1));
        assertThat(released.leader.change(create("two", ON_HOST, 1))).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void aNodeCannotBeDowngradedWhileAPortIsShared() throws IOException {
        MemoryClusterMember worker = swarm.join("b", Role.WORKER);
        swarm.commit(swarm.leader, create("one", ON_HOST, 1));
        swarm.commit(swarm.leader, create("two", ON_HOST, 1));
        assertThat(worker.change(new Command.SetLevel(worker.node(), ClusterState.EXTENDED_LEVEL)))
                .asString()
                .contains("does not support the shared host-mode port of service one");
    }

    @Test
    void theApiSharesAPortUnlessBothServicesAlreadyRunOnOneNode() throws IOException {
        try (var nodes = MemorySwarm.start().runs(new EndpointTasks())) {
            Swarm api = nodes.manager("m").swarm();
            api.createNetwork(SwarmNetworkSpec.named("back"));
            api.createService(definition("one").published(List.of(ON_HOST)));
            String two = api.createService(definition("two")).id();
            await(() -> countTasks(api) == 2);
            assertThatThrownBy(() -> api.updateService("back", two, each -> each.published(List.of(ON_HOST))))
                    .hasMessageContaining("both have tasks on the same node");

            String three = api.createService(definition("three").published(List.of(ON_HOST)))
                    .id();
            assertThat(api.service("back", three).published()).containsExactly(ON_HOST);
        }
    }

    /** Commits a plan that gives service "two" the port of "one", as a rollback does. Returns whether it did. */
    private boolean restoresPort(TaskEntry... started) {
        ServiceEntry two = swarm.read(state -> state.service("two")).orElseThrow();
        var update = Command.UpdateService.ifUnchanged(two, PortCodec.set(two, List.of(ON_HOST)));
        int plans = swarm.read(ClusterState::taskPlans);
        var plan = new Command.PlanTasks(plans, List.of(started), List.of(), new TreeMap<>(), List.of(update));
        swarm.commit(swarm.leader, plan);
        return PortCodec.of(swarm.read(state -> state.service("two")).orElseThrow())
                .equals(List.of(ON_HOST));
    }

    @Test
    void anAutomaticRollbackSharesNoPortBetweenTasksOnOneNode() {
        offerCapacity(swarm.leader);
        swarm.commit(swarm.leader, create("two", ON_MESH.at(9000), 1));
        TaskEntry own = schedule().getFirst();
        swarm.commit(swarm.leader, create("one", ON_HOST, 1));

        TaskEntry rival = TaskEntry.of("t".repeat(25), "one", 1, own.node(), own.run());
        assertThat(restoresPort(rival)).as("placed by the same plan").isFalse();
        assertThat(restoresPort()).as("placed earlier").isFalse();
    }

    @Test
    void anAutomaticRollbackSharesAPortOnlyIfAllNodesSupportIt() {
        MemoryClusterMember worker = swarm.join("b", Role.WORKER);
        swarm.commit(worker, new Command.SetLevel(worker.node(), ClusterState.EXTENDED_LEVEL));
        swarm.commit(swarm.leader, create("one", ON_HOST, 1));
        swarm.commit(swarm.leader, create("two", ON_MESH.at(9000), 1));
        assertThat(restoresPort()).isFalse();

        swarm.commit(worker, new Command.SetLevel(worker.node(), ClusterState.NEWEST_LEVEL));
        assertThat(restoresPort()).isTrue();
    }

    private static ServiceDefinition definition(String name) {
        return ServiceDefinition.of(ServiceSpec.named(name)).network("back").tasks(EndpointTasks.spec("v1"));
    }

    /** Counts the tasks that have a node. The listing also has a placeholder for each pending task. */
    private static long countTasks(Swarm api) {
        try {
            return api.allTasks().stream().filter(task -> !task.isPending()).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
