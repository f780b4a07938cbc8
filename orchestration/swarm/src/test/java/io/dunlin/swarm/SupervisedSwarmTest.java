package io.dunlin.swarm;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Loop;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Fails the loops that the supervisors of a running swarm list, so a new loop is covered without a change here. */
@Timeout(300)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class SupervisedSwarmTest {
    private static final String NETWORK = "127.0.249.";

    @TempDir
    Path directory;

    /** An error that notices when a supervisor logs it. */
    private static final class Injected extends Error {
        private static final long serialVersionUID = 1;

        private volatile boolean isLogged;

        Injected() {
            super(null, null, false, false);
        }

        @Override
        public String getMessage() {
            isLogged = true;
            return "injected";
        }
    }

    private static NodeConfig node(int host) {
        return NodeConfig.named("host" + host)
                .dataPath(NETWORK + host)
                .underlayMtu(1500)
                .workers(1)
                .socket(NodeConfig.SocketKind.PORTABLE);
    }

    private SwarmConfig config(int host) {
        return SwarmConfig.of(node(host), directory.resolve("host" + host)).listen(NETWORK + host);
    }

    /** Fails each loop once, except the data path's worker, whose failure is fatal. Returns the loops. */
    private static List<Loop> failEachLoop(OverlayNode node) {
        List<Loop> loops = node.supervisor().loops();
        for (Loop loop : loops) {
            if (!loop.name().equals("dunlin-" + node.name())) {
                var failure = new Injected();
                loop.inject(failure);
                await(loop::name, () -> failure.isLogged || !loop.thread().isAlive());
            }
        }
        return loops;
    }

    private static List<String> names(List<Loop> loops) {
        return loops.stream().map(Loop::name).toList();
    }

    private static List<Problem> problemsOfThreads(OverlayNode node) {
        return node.health().problems().stream()
                .filter(problem -> problem.subject().startsWith("thread "))
                .toList();
    }

    private static void awaitTasks(Swarm swarm, int count) {
        await(() -> {
            try {
                return swarm.tasks(null, "web").stream()
                                .filter(task -> task.state() == SwarmTask.State.RUNNING)
                                .count()
                        == count;
            } catch (IOException _) {
                return false; // The managers may be electing a leader.
            }
        });
    }

    @Test
    @Tag("slow")
    void eachLoopRecoversAndNoneOutlivesItsNode() throws Exception {
        var runner = new EndpointTasks();
        var loops = new ArrayList<Loop>();
        try (SwarmNode first = SwarmNode.init(config(1));
                SwarmNode second = SwarmNode.join(config(2), first.joinToken(SwarmRole.MANAGER), NETWORK + 1);
                SwarmNode worker =
                        SwarmNode.join(config(3).runs(runner), first.joinToken(SwarmRole.WORKER), NETWORK + 1)) {
            Swarm swarm = first.swarm();
            swarm.createNetwork(SwarmNetworkSpec.named("backend"));
            swarm.createService(ServiceDefinition.of(ServiceSpec.named("web"))
                    .network("backend")
                    .tasks(EndpointTasks.spec("web"))
                    .replicas(Replicas.of(1)));
            awaitTasks(swarm, 1);
            String id = swarm.tasks(null, "web").getFirst().id();

            for (SwarmNode each : List.of(first, second, worker)) {
                loops.addAll(failEachLoop(each.overlay()));
            }

            assertThat(names(loops))
                    .contains(
                            "dunlin-manager-host1",
                            "dunlin-raft-sender-" + second.id(),
                            "dunlin-rpc-accept",
                            "dunlin-assignment-poller",
                            "dunlin-orchestrator",
                            "dunlin-task-" + id);
            // These need the managers' ports, Raft, the scheduler, the worker's agent and the addresses.
            swarm.updateService(null, "web", web -> web.replicas(Replicas.of(2)));
            awaitTasks(swarm, 2);
            assertThat(swarm.tasks(null, "web"))
                    .extracting(SwarmTask::id)
                    .hasSize(2)
                    .contains(id);
            assertThat(runner.started).hasSize(2);
            try (SwarmNode late = SwarmNode.join(config(4), first.joinToken(SwarmRole.WORKER), NETWORK + 2)) {
                var _ = late.network("backend").attach(EndpointSpec.named("db").inMemory());
            }
            for (SwarmNode each : List.of(first, second, worker)) {
                assertThat(problemsOfThreads(each.overlay())).isEmpty();
                loops.addAll(each.overlay().supervisor().loops());
            }
        }
        await(
                () -> names(loops.stream()
                                .filter(loop -> loop.thread().isAlive())
                                .toList())
                        .toString(),
                () -> loops.stream().noneMatch(loop -> loop.thread().isAlive()));
    }

    @Test
    @Tag("slow")
    void aFailingLoopOfTheMembershipIsAProblemOfEachOfItsNodes() throws IOException {
        String address = NETWORK + 9;
        var settings = new SwarmMembership.Settings(
                "host9",
                directory,
                new HostPort(address, SwarmConfig.MANAGER_PORT),
                address,
                _ -> {},
                LinkOptions.DEFAULT);
        try (var membership = SwarmMembership.init(settings, IpamConfig.defaults(), NodeConfig.VXLAN_PORT)) {
            membership.activate();
            membership.startNode(node(9), NodeOptions.DEFAULT, address).close();
            try (OverlayNode restarted = membership.startNode(node(9), NodeOptions.DEFAULT, address)) {
                Loop poller = restarted.supervisor().loops().stream()
                        .filter(loop -> loop.name().equals("dunlin-assignment-poller"))
                        .findFirst()
                        .orElseThrow();
                await(() -> {
                    poller.inject(new Injected());
                    return !problemsOfThreads(restarted).isEmpty();
                });
                assertThat(problemsOfThreads(restarted)).singleElement().satisfies(problem -> {
                    assertThat(problem.kind()).isEqualTo(Problem.ERROR);
                    assertThat(problem.subject()).isEqualTo("thread dunlin-assignment-poller");
                });
            }
        }
    }
}
