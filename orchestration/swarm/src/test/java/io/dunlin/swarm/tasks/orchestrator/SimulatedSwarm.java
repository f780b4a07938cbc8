package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.manager.LeaderRounds;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.manager.MemoryManagers;
import io.dunlin.cluster.state.Availability;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.stored.ProgressCodec;
import io.dunlin.swarm.service.stored.Rollouts;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A manager with the real cluster state and the real {@link Orchestrator}, and its {@link SimulatedHost} workers. */
final class SimulatedSwarm {
    private static final String NETWORK = "backend";
    private static final long ROUND_MILLIS = 200;

    final Lockstep time;
    final List<SimulatedHost> hosts = new ArrayList<>();

    /** What has happened, for the report of a failed history. */
    final List<String> trace = new ArrayList<>();

    Consumer<SimulatedProcess> onStart = _ -> {};

    /** Receives each reconciliation round as an action to run, so that it can compare the state before and after. */
    Consumer<Runnable> aroundRound = Runnable::run;

    private final MemoryManagers managers;
    private final MemoryClusterMember manager;
    private final Map<String, String> traced = new HashMap<>();
    private long tracedChanges;
    private List<Object> lastInputs = List.of();
    private long idleUntil;
    private Orchestrator orchestrator;

    SimulatedSwarm(Lockstep time, int workers) {
        this.time = time;
        managers = new MemoryManagers(time.host, IpamConfig.defaults(), 4789);
        manager = join("m", Role.MANAGER);
        commit(new Command.RaiseLevel(ClusterState.NEWEST_LEVEL));
        commit(new Command.CreateNetwork(NetworkEntry.of(NETWORK, NETWORK)));
        for (int i = 1; i <= workers; i++) {
            hosts.add(new SimulatedHost(time, "h" + i, join("h" + i, Role.WORKER), process -> {
                log("start " + process);
                onStart.accept(process);
            }));
        }
        restartManager();
        time.after(ROUND_MILLIS, this::round);
    }

    private MemoryClusterMember join(String name, Role role) {
        try {
            return managers.join(name, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), role);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void round() {
        aroundRound.accept(() -> {
            orchestrator.lostNodes().runRound();
            runRoundUnlessIdle();
        });
        traceChanges();
        time.after(ROUND_MILLIS, this::round);
    }

    /** Skips the rounds that the orchestrator sleeps through, so that a history fails if it sleeps past a deadline. */
    private void runRoundUnlessIdle() {
        long now = time.host.nanoClock().getAsLong();
        List<Object> inputs = List.of(
                orchestrator,
                read(ClusterState::changes),
                orchestrator.lostNodes().current(),
                manager.problem());
        if (now >= idleUntil || !inputs.equals(lastInputs)) {
            var _ = orchestrator.runRound();
            lastInputs = inputs;
            idleUntil = orchestrator.idleFor().equals(LeaderRounds.UNTIL_EVENT)
                    ? Long.MAX_VALUE
                    : now + orchestrator.idleFor().toNanos();
        }
    }

    /** Returns the orchestrator's errors, which no history may cause. */
    List<String> errors() {
        return orchestrator.failures();
    }

    /** Replaces the orchestrator, which loses everything that is not in the cluster state. */
    void restartManager() {
        orchestrator = new Orchestrator(manager, time.host, this::gossipMembers, this::log);
    }

    /** While there is no leader, nothing is scheduled. The workers' reports are still accepted, which is the harder case. */
    void setLeaderless(boolean isLeaderless) {
        manager.cutOff(isLeaderless);
    }

    private Set<String> gossipMembers() {
        return hosts.stream()
                .filter(SimulatedHost::isInGossip)
                .map(host -> host.name)
                .collect(Collectors.toSet());
    }

    // ------------------------------------------------------------------ the operator

    void commit(Command command) {
        boolean isLeaderless = !manager.problem().isEmpty();
        try {
            setLeaderless(false);
            if (manager.change(command) instanceof Outcome.Rejected refused) {
                throw new IllegalStateException(refused.message());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            setLeaderless(isLeaderless);
        }
    }

    /** Creates or updates a service, whose ID is its name. */
    void deploy(String name, TaskSpec spec, Replicas replicas) {
        log("deploy " + name + " " + spec.command() + " restart " + spec.restart() + ", " + replicas);
        boolean exists = read(state -> state.service(name).isPresent());
        ServiceEntry entry = exists
                ? service(name)
                : ServiceCodec.entry(name, NETWORK, ServiceSpec.named(name).port(80));
        ServiceEntry after = Rollouts.apply(
                entry, TaskCodec.of(spec, replicas), time.host.clock().millis());
        commit(
                exists
                        ? new Command.UpdateService(name, List.of(), after.settings())
                        : new Command.CreateService(after));
    }

    void setAvailability(SimulatedHost host, Availability availability) {
        commit(new Command.SetNode(host.member.node(), availability, new TreeMap<>()));
    }

    // ------------------------------------------------------------------ queries

    <T> T read(Function<ClusterState, T> query) {
        try {
            return manager.manager().orElseThrow().read(query);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ServiceEntry service(String name) {
        return read(state -> state.service(name)).orElseThrow();
    }

    List<TaskEntry> tasks(String service) {
        return read(state -> state.tasks().stream()
                .filter(task -> task.service().equals(service))
                .toList());
    }

    SimulatedHost host(TaskEntry task) {
        return hosts.stream()
                .filter(host -> host.member.node().equals(task.node()))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the processes that are alive, whatever the managers believe. */
    List<SimulatedProcess> processes(String service) {
        return hosts.stream()
                .flatMap(host -> host.processes.stream())
                .filter(process -> process.isAlive() && process.service.equals(service))
                .toList();
    }

    // ------------------------------------------------------------------ the trace

    void log(String event) {
        trace.add(time.now() + " ms: " + event);
    }

    private void traceChanges() {
        long changes = read(ClusterState::changes);
        if (changes == tracedChanges) {
            return;
        }
        tracedChanges = changes;
        for (TaskEntry task : read(ClusterState::tasks)) {
            traceChange(
                    "  " + task.service() + "." + task.slot() + " " + task.shortId() + " on " + host(task).name,
                    task.phase() + (task.isWanted() ? "" : ", to be stopped"));
        }
        for (ServiceEntry service : read(ClusterState::services)) {
            ProgressCodec.update(service).ifPresent(update -> traceChange("  " + service.name(), update.message()));
        }
    }

    private void traceChange(String subject, String status) {
        if (!status.equals(traced.put(subject, status))) {
            log(subject + ": " + status);
        }
    }
}
