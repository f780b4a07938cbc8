package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.ipam.IpamConfig;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A cluster state with the workers w1 and w2, a worker "old" of version 0.2.0, and the non-attachable networks a, b and
 * c. After every command, it checks the encodings and that {@link Views#affected} missed no node.
 */
final class ExtendedSwarm {
    private final Swarm swarm = new Swarm(IpamConfig.defaults());
    final ClusterState state = swarm.state;

    ExtendedSwarm(int level) {
        commit(new Command.AddNode(Swarm.node("w1", Role.WORKER), ""));
        commit(new Command.AddNode(Swarm.node("w2", Role.WORKER), ""));
        commit(new Command.AddNode(NodeEntry.of("old", "old", Role.WORKER, ClusterState.SECRETS_LEVEL, 0), ""));
        for (String name : List.of("a", "b", "c")) {
            commit(new Command.CreateNetwork(new NetworkEntry(
                    name, "net-" + name, 0, List.of(), false, false, false, false, 0, new TreeMap<>())));
        }
        commit(new Command.RaiseLevel(level));
    }

    /** Returns a specification with networks such as {@code "net-a"} or, with an alias, {@code "net-a www"}. */
    static String run(String... networks) {
        List<EncodedTaskSpec.Network> listed = Arrays.stream(networks)
                .map(text -> List.of(text.split(" ")))
                .map(words -> new EncodedTaskSpec.Network(words.getFirst(), words.subList(1, words.size())))
                .toList();
        return new EncodedTaskSpec(List.of(), listed, 0, "{}").text();
    }

    Outcome ask(Command command) {
        Map<String, NodeView> before =
                state.nodes().stream().collect(Collectors.toMap(NodeEntry::id, node -> view(node.id())));
        var affected = Views.affected(state, command);
        Request request = swarm.request(command);
        assertThat(Request.read(request.toBytes())).isEqualTo(request);
        Outcome outcome = state.apply(request);
        ClusterState reloaded = ClusterState.read(state.toBytes());
        before.forEach((node, view) -> {
            NodeView now = view(node);
            assertThat(NodeView.read(now.toBytes())).isEqualTo(now);
            assertThat(Views.of(reloaded, node)).isEqualTo(now);
            if (!affected.test(node) || outcome instanceof Outcome.Rejected) {
                assertThat(now).as("view of %s after %s", node, command).isEqualTo(view);
            }
        });
        assertThat(reloaded.history()).isEqualTo(state.history());
        assertThat(List.copyOf(reloaded.tasks())).isEqualTo(List.copyOf(state.tasks()));
        assertThat(List.copyOf(reloaded.services())).isEqualTo(List.copyOf(state.services()));
        assertThat(reloaded.toBytes()).isEqualTo(state.toBytes());
        assertThat(reloaded.capacities()).isEqualTo(state.capacities());
        assertThat(reloaded.secrets().all()).isEqualTo(state.secrets().all());
        return outcome;
    }

    void commit(Command command) {
        assertThat(ask(command)).isEqualTo(Outcome.DONE);
    }

    void assertRejected(Command command, Outcome.Reason reason, String message) {
        assertThat(ask(command)).isInstanceOfSatisfying(Outcome.Rejected.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(reason);
            assertThat(rejected.message()).contains(message);
        });
    }

    void pass(long millis) {
        swarm.pass(millis);
    }

    NodeView view(String node) {
        return Views.of(state, node);
    }

    static Command createService(String id, String name, String network, String run) {
        return new Command.CreateService(
                ServiceEntry.of(id, network, name).settings(new TreeMap<>(Map.of(ServiceKeys.RUN, run))));
    }

    ServiceEntry service(String id) {
        return state.service(id).orElseThrow();
    }

    /** Returns an update that saves the current specification for a rollback. */
    UpdateService update(String id, String run) {
        ServiceEntry before = service(id);
        return UpdateService.ifUnchanged(
                before,
                before.settings(new TreeMap<>(Map.of(ServiceKeys.RUN, run, ServiceKeys.PREVIOUS_RUN, before.run()))));
    }

    List<String> networks(String service) {
        return service(service).attachments().stream()
                .map(ServiceEntry.Attachment::network)
                .toList();
    }

    void start(String task, String service, int slot, String node) {
        commit(new PlanTasks(
                state.taskPlans(),
                List.of(TaskEntry.of(task, service, slot, node, service(service).run())),
                List.of()));
    }

    void stop(String task) {
        commit(new PlanTasks(state.taskPlans(), List.of(), List.of(task)));
    }

    TaskEntry task(String id) {
        return state.taskTable().find(id).orElseThrow();
    }

    void report(String task, TaskPhase phase, String text, TaskDetails details) {
        commit(new ReportTasks(task(task).node(), List.of(new TaskReport(task, phase, text, details))));
    }

    void end(String task) {
        report(task, TaskPhase.ENDED, "", TaskDetails.NONE);
    }

    /** Returns the leader's objection to a worker's request for an endpoint. */
    Optional<Outcome> checkAttach(String node, String network, String endpoint) {
        return WorkerRequests.checkAgainst(
                state, new Request(node, 1, 1, 0, new Command.Attach(network, node, endpoint, List.of())));
    }
}
