package io.dunlin.swarm.assembly;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.WorkloadEndpoints;
import io.dunlin.swarm.MemorySwarm;
import io.dunlin.swarm.NetworkAttachment;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("slow")
class ReplacedNetworksTest {
    private final List<IpAddress> started = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> mayStop = new CompletableFuture<>();

    /** Runs tasks that do not stop until the test lets them. */
    private final class SlowToStop implements TaskRunner {
        @Override
        public String kind() {
            return "slow";
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            var workload = WorkloadEndpoints.attach(
                    task.networks(), EndpointSpec.named(task.name()).inMemory());
            started.add(workload.endpoints().getFirst().spec().addresses().getFirst());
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
                    mayStop.join();
                    workload.close();
                }
            };
        }
    }

    @Test
    void newTasksJoinTheNewNetworkOnceTheOldTasksHaveLeftItsPredecessor() throws IOException {
        try (MemorySwarm nodes = MemorySwarm.start().runs(new SlowToStop())) {
            try {
                Swarm swarm = nodes.manager("h1").swarm();
                nodes.worker("h2");
                SwarmNetwork first = deploy(swarm);
                await(() -> started.size() == 1);

                swarm.removeService(null, "app");
                swarm.removeNetwork("shop", true);
                SwarmNetwork second = deploy(swarm);

                await(() -> waitsFor(swarm), () -> waitsFor(swarm).contains("shop"));
                assertThat(started).hasSize(1);
                mayStop.complete(null);
                await(() -> started.size() == 2);
                assertThat(second.subnets()).isNotEqualTo(first.subnets());
                assertThat(second.subnets().getFirst().contains(started.getLast()))
                        .isTrue();
            } finally {
                mayStop.complete(null);
            }
        }
    }

    @Test
    void onlyAnAnswerThatANetworkIsUnknownMeansThatItDoesNotExist() {
        assertThat(mayExist(new RejectedException(
                        RejectionCode.UNKNOWN_NETWORK, "network shop not found: create it on a manager")))
                .isFalse();
        assertThat(mayExist(new RejectedException("the certificate has expired")))
                .isTrue();
        assertThat(mayExist(RejectedException.removed("h2"))).isTrue();
        assertThat(mayExist(new IOException("no manager is reachable"))).isTrue();
    }

    @SuppressWarnings("NullAway") // the lookup does not use the reconciler
    private static boolean mayExist(IOException answer) {
        var member = (ClusterMember) Proxy.newProxyInstance(
                ClusterMember.class.getClassLoader(), new Class<?>[] {ClusterMember.class}, (_, method, _) -> {
                    if (method.getName().equals("assignments")) {
                        return Optional.empty();
                    }
                    throw answer;
                });
        return new ReplacedNetworks(member, null, _ -> {}).mayExist("shop");
    }

    private static String waitsFor(Swarm swarm) {
        try {
            return swarm.service(null, "app").waitsFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SwarmNetwork deploy(Swarm swarm) throws IOException {
        SwarmNetwork network = swarm.createNetwork(SwarmNetworkSpec.named("shop"));
        swarm.createService(ServiceDefinition.of(ServiceSpec.named("app"))
                .tasks(TaskSpec.of("slow", "app").set(TaskOption.NETWORK, NetworkAttachment.of("shop")))
                .replicas(Replicas.of(1).constraint("node.role==worker")));
        return network;
    }
}
