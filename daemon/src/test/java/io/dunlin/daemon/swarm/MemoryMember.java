package io.dunlin.daemon.swarm;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Role;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.Profile;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.assembly.NetworkAgent;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import io.dunlin.swarm.tasks.agent.TaskAgent;
import io.dunlin.swarm.tasks.orchestrator.Orchestrator;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** A node of an in-memory swarm, with the parts that {@link io.dunlin.swarm.MemorySwarm} hides. Its tasks are endpoints without a process. */
final class MemoryMember implements Closeable {
    final MemoryClusterMember part;
    final OverlayNode node;
    final NetworkAgent services;

    /** What the JDK would have refused when starting or stopping a real process. */
    private final List<String> unrunnable = new CopyOnWriteArrayList<>();

    private final Host host;
    private final SwarmGossip gossip;
    private final ReconcileLoop upkeep = new ReconcileLoop(Supervisor.standalone());
    private final TaskAgent keeper;
    private Orchestrator leader;

    MemoryMember(MemoryManagers managers, MemoryPlatform platform, Host host, String name, String address, Role role)
            throws IOException {
        this.host = host;
        part = managers.join(
                name, new InetSocketAddress(IpAddress.parse(address).toInetAddress(), SwarmAddresses.PORT), role);
        gossip = SwarmGossip.of(part, host);
        NodeConfig config = SwarmSettings.complete(
                NodeConfig.named(name).dataPath(address),
                part,
                gossip.config(address, address).profile(Profile.local()));
        node = new SwarmManagers(part, host).startNode(config, NodeOptions.DEFAULT, platform);
        services = new NetworkAgent(
                node.supervisor(), part, NetworkReconciler.shared(node, upkeep, _ -> {}), false, _ -> {});
        keeper = new TaskAgent(
                part, host, List.of(new Runner()), new Resources(4000, 1L << 32), "", true, services, _ -> {});
        leader = new Orchestrator(part, host, node, _ -> {});
    }

    void restartScheduler() {
        leader.close();
        leader = new Orchestrator(part, host, node, _ -> {});
    }

    List<String> troubles() {
        return Stream.of(unrunnable, services.failures(), keeper.failures(), leader.failures())
                .flatMap(List::stream)
                .toList();
    }

    private final class Runner implements TaskRunner {
        @Override
        public String kind() {
            return TaskSpec.PROGRAM;
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            rehearse(task.spec());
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

        private void rehearse(TaskSpec spec) {
            boolean hasNul = Stream.of(spec.command().stream(), spec.environment().stream(), spec.directory().stream())
                    .flatMap(texts -> texts)
                    .anyMatch(text -> text.indexOf(0) >= 0);
            if (hasNul
                    || spec.command().getFirst().isBlank()
                    || !Double.isFinite(spec.cpus().orElse(1.0))) {
                unrunnable.add("no process can be started for " + spec.toMap());
            }
        }
    }

    @Override
    public void close() throws IOException {
        leader.close();
        keeper.close();
        services.close();
        upkeep.close();
        node.close();
        gossip.close();
        part.crash();
    }
}
