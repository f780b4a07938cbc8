package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.PublishedPort.Protocol;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Usage;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies random commands, and checks after each that the pools have allocated exactly the VNIs, subnets, addresses and
 * virtual IPs that networks, endpoints and services own. The pools are small, so that many commands fail halfway.
 */
class OwnershipTest {
    private static final int COMMANDS = 3000;

    private final Swarm swarm = new Swarm(IpamConfig.of().pool("10.0.0.0/27", 29));
    private final ClusterState state = swarm.state;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void whateverIsAllocatedHasAnOwner(long seed) {
        var random = new Random(seed);
        var _ = swarm.ask(new Command.RaiseLevel(ClusterState.NEWEST_LEVEL));
        long maxOwned = 0;
        for (int i = 0; i < COMMANDS; i++) {
            swarm.pass(random.nextInt(20_000));
            Command command = command(random, i);
            var _ = swarm.ask(command);
            assertThat(allocated()).as("seed %d, after %s", seed, command).isEqualTo(owned());
            maxOwned = Math.max(maxOwned, owned());
        }
        assertThat(maxOwned).isGreaterThan(15);

        List.copyOf(state.services()).forEach(service -> commit(new Command.RemoveService(service.id())));
        List.copyOf(state.nodes()).stream()
                .filter(node -> node.role() == Role.WORKER)
                .forEach(node -> commit(new Command.RemoveNode(node.id(), true)));
        List.copyOf(state.networks()).forEach(network -> commit(new Command.RemoveNetwork(network.id(), true)));
        assertThat(allocated()).isZero();
        assertThat(state.tasks()).isEmpty();
        assertThat(state.history()).isEqualTo(new Swarm(IpamConfig.defaults()).state.history());
    }

    private void commit(Command command) {
        assertThat(swarm.ask(command)).isEqualTo(Outcome.DONE);
    }

    private long allocated() {
        return Stream.concat(state.usage().stream(), networks().flatMap(network -> state.usage(network).stream()))
                .mapToLong(Usage::granted)
                .sum();
    }

    private Stream<NetworkEntry> networks() {
        return Stream.concat(state.networks().stream(), state.retiredNetworks().stream());
    }

    private long owned() {
        long ofNetworks = networks()
                .mapToLong(network -> 1L
                        + network.subnets().size()
                        + state.attached(network.id()).size())
                .sum();
        return ofNetworks
                + state.services().stream()
                        .flatMap(service -> service.attachments().stream())
                        .mapToLong(attachment -> attachment.vips().size())
                        .sum();
    }

    private Command command(Random random, int number) {
        String node = pick(random, state.nodes().stream().map(NodeEntry::id).filter(id -> id.startsWith("w")));
        String network = pick(random, state.networks().stream().map(NetworkEntry::id));
        String service = pick(random, state.services().stream().map(ServiceEntry::id));
        String task = pick(random, state.tasks().stream().map(TaskEntry::id));
        String endpoint = "e" + random.nextInt(2);
        String run = ExtendedSwarm.run(Stream.generate(() -> "net" + random.nextInt(5))
                .limit(1 + random.nextInt(3))
                .distinct()
                .toArray(String[]::new));
        var settings = new TreeMap<>(Map.of(ServiceKeys.RUN, run));
        List<PublishedPort> ports =
                random.nextInt(4) == 0 ? List.of(new PublishedPort(Protocol.TCP, 0, 80, false)) : List.of();
        return switch (random.nextInt(15)) {
            case 0 -> new Command.AddNode(Swarm.node("w" + number, Role.WORKER), "");
            case 1 -> new Command.RemoveNode(node, true);
            case 2 -> new Command.CreateNetwork(NetworkEntry.of("n" + number, "net" + random.nextInt(5)));
            case 3 -> new Command.RemoveNetwork(network, random.nextBoolean());
            case 4 -> new Command.Attach(network, node, endpoint, List.of());
            case 5 -> new Command.Detach(network, node, endpoint);
            case 6 ->
                new Command.CreateService(ServiceEntry.of("s" + number, network, "service" + number)
                        .settings(settings)
                        .publish(ports));
            case 7 -> new Command.RemoveService(service);
            case 8, 9 -> new UpdateService(service, ports, settings, "", random.nextInt(3) == 0);
            case 10, 11 -> {
                String current = state.service(service).map(ServiceEntry::run).orElse(run);
                var entry = TaskEntry.of("t" + number, service, 1 + random.nextInt(3), node, current);
                yield new PlanTasks(state.taskPlans(), List.of(entry), List.of());
            }
            case 12 -> new PlanTasks(state.taskPlans(), List.of(), List.of(task));
            default ->
                new ReportTasks(
                        state.taskTable().find(task).map(TaskEntry::node).orElse(node),
                        List.of(new TaskReport(task, TaskPhase.ENDED, "")));
        };
    }

    private static String pick(Random random, Stream<String> ids) {
        List<String> all = ids.toList();
        return all.isEmpty() ? "none" : all.get(random.nextInt(all.size()));
    }
}
