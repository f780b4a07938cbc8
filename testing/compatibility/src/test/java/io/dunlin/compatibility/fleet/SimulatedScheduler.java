package io.dunlin.compatibility.fleet;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.stored.Rollouts;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.orchestrator.Orchestrator;
import io.dunlin.swarm.tasks.orchestrator.SteppedOrchestrator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The real cluster state and orchestrator, with one task for each JVM. The first JVM is the only manager. */
final class SimulatedScheduler {
    private static final long ROUND_NANOS = 200_000_000;

    private final Map<SimulatedJvm, MemoryClusterMember> members = new LinkedHashMap<>();
    private final SimulatedJvm leader;
    private final SteppedOrchestrator orchestrator;

    SimulatedScheduler(List<SimulatedJvm> jvms, long seed) throws IOException, GeneralSecurityException {
        this.leader = jvms.getFirst();
        SimulatedJvm first = leader;
        var random = SecureRandom.getInstance("SHA1PRNG");
        random.setSeed(seed + 1);
        InstantSource source = () -> Instant.ofEpochMilli(first.host.currentTimeMillis());
        Clock clock = source.withZone(ZoneOffset.UTC);
        var host = new Host(clock, first.host::nanoTime, _ -> {}, random);
        var managers = new MemoryManagers(host, IpamConfig.defaults(), 4789);
        for (SimulatedJvm jvm : jvms) {
            var address = new InetSocketAddress(jvm.host.address.toInetAddress(), 0);
            members.put(jvm, managers.join(jvm.name, address, Role.WORKER));
        }
        this.orchestrator = new SteppedOrchestrator(new Orchestrator(member(first), host, first::livePeers, _ -> {}));
    }

    void start() {
        commit(leader, new Command.RaiseLevel(ClusterState.MIN_LEVEL));
        commit(leader, new Command.CreateNetwork(NetworkEntry.of("net", "net")));
        var capacity = new NodeCapacity(List.of(TaskSpec.PROGRAM), Resources.NONE);
        members.forEach((jvm, member) -> commit(jvm, new Command.ReportCapacity(member.node(), capacity)));
        ServiceEntry service = Rollouts.apply(
                ServiceCodec.entry("db", "net", ServiceSpec.named("db")),
                TaskCodec.of(TaskSpec.program("db"), Replicas.of(members.size())),
                leader.host.currentTimeMillis());
        commit(leader, new Command.CreateService(service));
        runRound();
    }

    private void runRound() {
        members.forEach((jvm, member) -> {
            boolean isCutOff = jvm.host.side != leader.host.side;
            if (isCutOff == member.reachesManagers()) {
                member.cutOff(isCutOff);
            }
            for (TaskEntry task : tasksOn(jvm)) {
                TaskPhase phase = task.isWanted() ? TaskPhase.RUNNING : TaskPhase.ENDED;
                if (!isCutOff && task.phase() != phase) {
                    commit(jvm, new Command.ReportTasks(member.node(), List.of(new TaskReport(task.id(), phase, ""))));
                }
            }
        });
        orchestrator.runRound();
        leader.host.schedule(ROUND_NANOS, this::runRound);
    }

    /** Returns the tasks of a JVM. A task that has been moved is missing, or no longer wanted. */
    List<TaskEntry> tasksOn(SimulatedJvm jvm) {
        try {
            return member(leader)
                    .requireManager()
                    .read(state -> state.tasks().stream()
                            .filter(task -> task.node().equals(member(jvm).node()))
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private MemoryClusterMember member(SimulatedJvm jvm) {
        return Objects.requireNonNull(members.get(jvm));
    }

    private void commit(SimulatedJvm sender, Command command) {
        try {
            if (member(sender).change(command) instanceof Outcome.Rejected refused) {
                throw new IllegalStateException(refused.message());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
