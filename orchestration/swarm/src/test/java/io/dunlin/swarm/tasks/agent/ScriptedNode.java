package io.dunlin.swarm.tasks.agent;

import static io.dunlin.testkit.Await.await;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskEntry;
import io.dunlin.common.threads.Loop;
import io.dunlin.lb.Readiness;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskHealthCheck;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.AgentEnvironment;
import io.dunlin.swarm.tasks.SteppedSwarm;
import io.dunlin.swarm.tasks.TaskAttachments;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * A worker with a real agent and one task, on virtual time and without a scheduler. A test scripts the task's behavior
 * through the fields, and reads what the managers know.
 */
final class ScriptedNode implements AutoCloseable {
    static final String TASK = "task01";
    static final TaskSpec PROGRAM = TaskSpec.program("api").stop(null, Duration.ZERO);

    final SteppedSwarm swarm = new SteppedSwarm();
    final AgentThreads time = new AgentThreads(swarm.time);
    final MemoryClusterMember member = swarm.join("b", Role.WORKER);
    final List<Run> runs = new CopyOnWriteArrayList<>();

    /** The times of the health commands, in seconds. */
    final List<Long> probes = new CopyOnWriteArrayList<>();

    /** The tasks whose logs the runner has. */
    final Set<String> logs = ConcurrentHashMap.newKeySet();

    volatile Set<Integer> tcpPorts = Set.of();
    volatile Set<Integer> udpPorts = Set.of();
    volatile Optional<TaskHealthCheck> imageCheck = Optional.empty();
    volatile Probe probe = _ -> new ProbeResult(true, "");
    volatile boolean isEngineUp = true;
    volatile boolean canStart = true;
    volatile String startError = "no such image";
    volatile boolean canAdopt = true;
    volatile Runnable onEnd = () -> {};
    volatile Readiness readiness = Readiness.UNHEALTHY;
    volatile boolean hasConnections;
    volatile boolean isOnProbation;
    volatile boolean isClone;
    volatile boolean hasLeft;
    volatile boolean startsTasks = true;

    /** Whether the service has healthy tasks on other nodes. */
    volatile boolean isServedByOthers;

    /** The errors that the next commands to the managers throw. */
    final Queue<Error> changeErrors = new ConcurrentLinkedQueue<>();

    private final Host host = time.host();
    private TaskAgent agent;

    interface Probe {
        ProbeResult run(List<String> command) throws IOException, InterruptedException;
    }

    final class Run implements RunningTask {
        final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
        volatile boolean isEnded;
        volatile boolean isSwept;

        @Override
        public String endpoint() {
            return TASK;
        }

        @Override
        public CompletableFuture<Integer> ended() {
            return exitCode.copy();
        }

        @Override
        public boolean listens(Set<Integer> ports) {
            return tcpPorts.containsAll(ports);
        }

        @Override
        public boolean isIdle() {
            return !hasConnections;
        }

        @Override
        public boolean listensUdp(int port) {
            return udpPorts.contains(port);
        }

        @Override
        public Optional<TaskHealthCheck> defaultHealthCheck() {
            return imageCheck;
        }

        @Override
        public ProbeResult probe(List<String> command, Duration timeout) throws IOException, InterruptedException {
            requireEngine();
            probes.add(time.elapsed().toSeconds());
            return probe.run(command);
        }

        @Override
        public void end(Duration grace) {
            onEnd.run();
            isEnded = true;
        }
    }

    private final class Runner implements TaskRunner {
        @Override
        public String kind() {
            return TaskSpec.PROGRAM;
        }

        @Override
        public Optional<String> waitsFor() {
            return isEngineUp ? Optional.empty() : Optional.of("the engine is down");
        }

        @Override
        public Map<String, String> labels() {
            return Map.of("disk", "ssd");
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException {
            requireEngine();
            if (!canStart) {
                throw new IOException(startError);
            }
            logs.add(task.id());
            runs.add(new Run());
            return runs.getLast();
        }

        @Override
        public Optional<RunningTask> adopt(TaskOrder task) throws IOException {
            requireEngine();
            return runs.stream()
                    .filter(run -> canAdopt && !run.isEnded)
                    .findFirst()
                    .map(run -> run);
        }

        @Override
        public void sweep(Set<String> wanted, Set<String> finished) throws IOException {
            requireEngine();
            logs.removeIf(task -> !wanted.contains(task) && !finished.contains(task));
            runs.stream().filter(run -> !run.isEnded && !wanted.contains(TASK)).forEach(run -> {
                run.isSwept = true;
                run.isEnded = true;
            });
        }

        @Override
        public void forget(String task) {
            logs.remove(task);
        }

        @Override
        public void onSwarmLeft() {
            hasLeft = true;
        }
    }

    private final class Attachments implements TaskAttachments {
        @Override
        public List<IpAddress> addresses() {
            return List.of();
        }

        @Override
        public boolean isServedByOthers(List<Integer> ports) {
            return isServedByOthers;
        }

        @Override
        public boolean hasSubstitute(boolean isLocal) {
            return isServedByOthers && !isLocal;
        }

        @Override
        public List<OverlayNetwork> join() {
            return List.of();
        }

        @Override
        public Optional<String> register(RunningTask task, Readiness now, boolean reattaches) {
            readiness = now;
            return Optional.empty();
        }

        @Override
        public boolean probe(HealthCheck check) {
            return tcpPorts.contains(check.port());
        }

        @Override
        public void withdraw() {
            readiness = Readiness.UNHEALTHY;
        }

        @Override
        public void drain(Duration timeout) {
            withdraw();
        }

        @Override
        public void leave() {}
    }

    ScriptedNode() {
        agent = newAgent();
        time.settle();
    }

    private void requireEngine() throws IOException {
        if (!isEngineUp) {
            throw new IOException("connection refused");
        }
    }

    private @Nullable Object call(Method method, Object[] arguments) throws Throwable {
        Error error = method.getName().equals("change") ? changeErrors.poll() : null;
        if (error != null) {
            throw error;
        }
        try {
            return switch (method.getName()) {
                case "isClone" -> isClone;
                case "mayBeClone" -> isClone || isOnProbation;
                default -> method.invoke(member, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private TaskAgent newAgent() {
        var scripted = (ClusterMember) Proxy.newProxyInstance(
                ClusterMember.class.getClassLoader(),
                new Class<?>[] {ClusterMember.class},
                (_, method, arguments) -> call(method, arguments));
        return new TaskAgent(
                scripted,
                List.of(new Runner()),
                new Resources(1000, 1 << 30),
                new AgentEnvironment(host, "host-b", _ -> new Attachments(), _ -> {}, startsTasks));
    }

    /** Creates the service, and assigns its task to this node. */
    void assign(TaskSpec spec, ServiceSpec service) {
        assign(spec, service, Replicas.of(1));
    }

    void assign(TaskSpec spec) {
        assign(spec, service());
    }

    void assign(TaskSpec spec, ServiceSpec service, Replicas replicas) {
        swarm.createService(spec, replicas);
        change(service);
        String run = TaskCodec.of(spec, replicas).run();
        plan(List.of(TaskEntry.of(TASK, SteppedSwarm.SERVICE, 1, member.node(), run)), List.of());
    }

    Loop loop(String name) {
        return host.supervisor().loops().stream()
                .filter(loop -> loop.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    static ServiceSpec service() {
        return ServiceSpec.named(SteppedSwarm.SERVICE);
    }

    /** Changes the service's ports or its TCP check. */
    void change(ServiceSpec spec) {
        ServiceEntry service = swarm.service();
        var settings = new TreeMap<>(service.settings());
        settings.putAll(
                ServiceCodec.entry(service.id(), service.network(), spec).settings());
        swarm.commit(swarm.leader, new Command.UpdateService(service.id(), List.of(), settings));
        time.settle();
    }

    void unassign() {
        plan(List.of(), List.of(TASK));
    }

    private void plan(List<TaskEntry> started, List<String> stopped) {
        swarm.commit(swarm.leader, new Command.PlanTasks(swarm.read(ClusterState::taskPlans), started, stopped));
        time.settle();
    }

    TaskEntry task() {
        time.settle();
        return swarm.tasks().getFirst();
    }

    /** Returns the task's phase, health and status message. */
    String status() {
        TaskEntry task = task();
        return (task.phase() + " " + task.details().health() + " " + task.text()).strip();
    }

    NodeCapacity capacity() {
        time.settle();
        return swarm.read(
                state -> state.capacities().getOrDefault(member.node(), new NodeCapacity(List.of(), Resources.NONE)));
    }

    void exit(int code) {
        runs.getLast().exitCode.complete(code);
        time.settle();
    }

    void advance(long seconds) {
        time.advance(Duration.ofSeconds(seconds));
    }

    void crash() {
        agent.close();
        time.settle();
        readiness = Readiness.UNHEALTHY;
    }

    /** Makes the task disappear, as in a reboot of the host. */
    void loseTask() {
        runs.forEach(run -> run.isEnded = true);
    }

    void restart() {
        agent = newAgent();
        time.settle();
    }

    void shutDown() {
        runToCompletion(agent::shutDown);
    }

    void leaveSwarm() {
        runToCompletion(agent::removeTasks);
    }

    void release() {
        runToCompletion(agent::release);
    }

    private interface Blocking {
        void run() throws InterruptedException;
    }

    /** Runs a call that waits for the agent's threads. The time advances only if the managers are unreachable. */
    private void runToCompletion(Blocking call) {
        var done = new FutureTask<>(() -> {
            call.run();
            return true;
        });
        Thread.ofVirtual().start(done);
        await(() -> {
            if (!member.problem().isEmpty()) {
                advance(1);
            }
            return done.isDone();
        });
        var _ = done.resultNow();
        time.settle();
    }

    @Override
    public void close() {
        agent.close();
    }
}
