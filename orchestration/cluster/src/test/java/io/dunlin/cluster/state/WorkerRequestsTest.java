package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.PublishedPort.Protocol;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WorkerRequestsTest {
    private static final String WORKER = "w1";
    private static final String INGRESS = "ingress-host-of-w1";

    private final Swarm swarm = new Swarm(IpamConfig.defaults());

    @BeforeEach
    void aServiceInANetworkThatIsNotAttachable() {
        commit(new Command.RaiseLevel(ClusterState.TASKS_LEVEL));
        commit(new Command.AddNode(Swarm.node(WORKER, Role.WORKER), ""));
        commit(new Command.CreateNetwork(NetworkEntry.of("n", "private").ingress()));
        commit(new Command.CreateService(ServiceEntry.of("s", "n", "db")));
    }

    private void commit(Command command) {
        assertThat(swarm.ask(command)).isEqualTo(Outcome.DONE);
    }

    private static Request request(Command command) {
        return new Request(WORKER, 1, 1, 0, command);
    }

    private Optional<Outcome> attach(String endpoint) {
        return WorkerRequests.checkAgainst(swarm.state, request(new Attach("n", WORKER, endpoint, List.of())));
    }

    private void publish(boolean isOnHost) {
        var port = new PublishedPort(Protocol.TCP, 8080, 80, isOnHost);
        commit(new Command.UpdateService("s", List.of(port), Collections.emptySortedMap()));
    }

    private TaskEntry plan(String id, String node) {
        TaskEntry task = TaskEntry.of(id, "s", 1, node, "run");
        commit(new Command.PlanTasks(swarm.state.taskPlans(), List.of(task), List.of()));
        return task;
    }

    @Test
    void onlyTheWorkersOwnIngressEndpointEntersAndOnlyWherePortsArePublished() {
        assertThat(attach(INGRESS)).isPresent();
        publish(true);
        assertThat(attach(INGRESS)).as("a port of other hosts").isPresent();
        publish(false);
        assertThat(attach(INGRESS)).isEmpty();
        assertThat(attach("ingress-host-of-m1")).isPresent();
        assertThat(attach(INGRESS + "-2")).isPresent();
    }

    @Test
    void aWorkerGetsNoAddressWithoutATaskInTheNetwork() {
        TaskEntry others = plan("others-task", Swarm.MANAGER);
        assertThat(attach("db.1." + others.shortId())).isPresent();
        TaskEntry own = plan("own-task", WORKER);
        assertThat(attach("db.1." + own.shortId())).isEmpty();
        assertThat(attach("web")).isPresent();
        publish(true);
        assertThat(attach(INGRESS)).as("a port of this host").isEmpty();
    }

    @Test
    void anOldLogWithAnotherIngressEndpointReplaysAsBefore() {
        assertThat(swarm.state.apply(request(new Attach("n", WORKER, "ingress-other", List.of()))))
                .isEqualTo(Outcome.DONE);
    }

    @Test
    void namesAddressesAndOffersAreBounded() {
        var room = new Resources(1, 1);
        assertThat(List.of(
                        new Attach("n", WORKER, "a\nb", List.of()),
                        new Attach("n", WORKER, "web", Collections.nCopies(17, Address.parse("10.0.0.9"))),
                        new Command.ReportCapacity(WORKER, new NodeCapacity(Collections.nCopies(33, "program"), room)),
                        new Command.ReportCapacity(WORKER, new NodeCapacity(List.of("x".repeat(256)), room))))
                .allMatch(command -> WorkerRequests.checkForm(request(command)).isPresent());
        assertThat(WorkerRequests.checkForm(request(
                        new Command.ReportCapacity(WORKER, new NodeCapacity(List.of("program", "image"), room)))))
                .isEmpty();
    }

    @Test
    void aReportIsTrimmedToTheWorkersOwnTasks() {
        var _ = plan("others-task", Swarm.MANAGER);
        var _ = plan("own-task", WORKER);
        var reports = List.of(
                new TaskReport("own-task", TaskPhase.STARTING, ""),
                new TaskReport("others-task", TaskPhase.FAILED, ""),
                new TaskReport("x".repeat(100_000), TaskPhase.FAILED, ""),
                new TaskReport("own-task", TaskPhase.FAILED, "x".repeat(100_000)));
        assertThat(WorkerRequests.trimmed(swarm.state, request(new Command.ReportTasks(WORKER, reports))))
                .isEqualTo(request(new Command.ReportTasks(
                        WORKER, List.of(new TaskReport("own-task", TaskPhase.FAILED, "x".repeat(500))))));
    }
}
