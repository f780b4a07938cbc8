package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.Certified;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.Detach;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.RaiseLevel;
import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Command.ReplaceRoot;
import io.dunlin.cluster.state.Command.ReportCapacity;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.SetRole;
import io.dunlin.cluster.state.Command.UpdateService;
import io.dunlin.cluster.state.PublishedPort.Protocol;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies random requests to two managers, one of which is occasionally reloaded from its serialized state. Both states
 * must be byte-identical, and nothing may be allocated twice.
 */
class RandomRequestsTest {
    private static final int REQUESTS = 3000;
    private static final List<Protocol> PROTOCOLS = List.of(Protocol.TCP, Protocol.UDP, Protocol.SCTP);

    private final List<Request> sent = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void managersAgreeAndNothingIsAllocatedTwice(long seed) {
        var random = new Random(seed);
        var swarm = new Swarm(IpamConfig.of().pool("10.0.0.0/22", 26).pool("fd00::/60", 64));
        ClusterState other = ClusterState.read(swarm.state.toBytes());
        int done = 0;
        for (int i = 0; i < REQUESTS; i++) {
            swarm.pass(random.nextInt(20_000));
            Request request = Request.read(next(random, swarm).toBytes());
            Outcome outcome = swarm.state.apply(request);
            assertThat(other.apply(request)).isEqualTo(outcome);
            done += outcome instanceof Outcome.Done ? 1 : 0;
            if (random.nextInt(50) == 0) {
                byte[] stored = other.toBytes();
                assertThat(stored).isEqualTo(swarm.state.toBytes());
                other = ClusterState.read(stored);
                assertNoDuplicates(swarm.state);
            }
        }
        assertThat(done).isBetween(REQUESTS / 5, REQUESTS);
    }

    private Request next(Random random, Swarm swarm) {
        if (random.nextInt(10) == 0 && !sent.isEmpty()) {
            return sent.get(random.nextInt(sent.size())); // a retry after a lost response
        }
        Request request = swarm.request(command(random, swarm.state.taskPlans()));
        sent.add(request);
        return request;
    }

    private static Command command(Random random, int plans) {
        String node = "w" + random.nextInt(8);
        String network = "n" + random.nextInt(12);
        String service = "s" + random.nextInt(12);
        String endpoint = "e" + random.nextInt(12);
        return switch (random.nextInt(22)) {
            case 0 ->
                new AddNode(Swarm.node("w" + random.nextInt(60), Role.WORKER), random.nextInt(4) == 0 ? node : "");
            case 1 ->
                random.nextInt(4) == 0 ? new RemoveNode(node, random.nextBoolean()) : new SetRole(node, Role.MANAGER);
            case 2, 3 -> new CreateNetwork(NetworkEntry.of(network, "net-" + network));
            case 4 -> new RemoveNetwork(network, random.nextBoolean());
            case 5 -> new Detach(network, Swarm.MANAGER, endpoint);
            case 6 ->
                new CreateService(
                        ServiceEntry.of(service, network, "svc-" + service).publish(ports(random)));
            case 7 -> new UpdateService(service, ports(random), new TreeMap<>());
            case 8 -> new RemoveService(service);
            case 9 ->
                new Attach(
                        network,
                        Swarm.MANAGER,
                        endpoint,
                        List.of(Address.parse("10.0." + random.nextInt(4) + "." + random.nextInt(256))));
            case 14 ->
                random.nextInt(4) == 0
                        ? new RaiseLevel(2 + random.nextInt(4))
                        : new ReplaceRoot("root " + random.nextInt(), "sealed");
            case 16 ->
                new ReportCapacity(node, new NodeCapacity(List.of("program"), new Resources(random.nextInt(9), 1)));
            case 17, 18 ->
                new PlanTasks(
                        plans,
                        List.of(TaskEntry.of("t" + random.nextInt(20), service, random.nextInt(4), node, "run")),
                        List.of("t" + random.nextInt(20)));
            case 19 -> {
                var phase = List.of(TaskPhase.values()).get(random.nextInt(TaskPhase.values().length));
                yield new ReportTasks(node, List.of(new TaskReport("t" + random.nextInt(20), phase, "why")));
            }
            case 20 -> new Command.CreateSecret(new SecretEntry("id", endpoint, "sealed", 1));
            case 21 -> new Command.RemoveSecret(endpoint);
            case 15 -> new Certified(random.nextInt(8) == 0 ? Swarm.MANAGER : "w" + random.nextInt(60));
            default -> new Attach(network, random.nextBoolean() ? Swarm.MANAGER : node, endpoint, List.of());
        };
    }

    private static List<PublishedPort> ports(Random random) {
        var ports = new ArrayList<PublishedPort>();
        for (int i = random.nextInt(3); i > 0; i--) {
            Protocol protocol = PROTOCOLS.get(random.nextInt(PROTOCOLS.size()));
            ports.add(new PublishedPort(protocol, random.nextInt(3) * (8000 + random.nextInt(9)), 80 + i, false));
        }
        return ports;
    }

    private static void assertNoDuplicates(ClusterState state) {
        var vnis = new HashSet<Integer>();
        var subnets = new HashSet<Object>();
        var addresses = new HashSet<Object>();
        var ports = new HashSet<Object>();
        for (NetworkEntry network : state.networks()) {
            assertThat(vnis.add(network.vni())).isTrue();
            network.subnets()
                    .forEach(plan -> assertThat(subnets.add(plan.subnet())).isTrue());
            for (NodeEntry node : state.nodes()) {
                for (int i = 0; i < 12; i++) {
                    state.addresses(network.id(), node.id(), "e" + i)
                            .forEach(address ->
                                    assertThat(addresses.add(address)).isTrue());
                }
            }
        }
        for (ServiceEntry service : state.services()) {
            service.vips().forEach(address -> assertThat(addresses.add(address)).isTrue());
            service.ports()
                    .forEach(port -> assertThat(ports.add(List.of(port.protocol(), port.published())))
                            .isTrue());
        }
    }
}
