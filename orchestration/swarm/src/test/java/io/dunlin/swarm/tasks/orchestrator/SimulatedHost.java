package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.MemoryClusterMember;
import io.dunlin.cluster.state.Resources;
import io.dunlin.lb.Readiness;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.tasks.AgentEnvironment;
import io.dunlin.swarm.tasks.TaskAttachments;
import io.dunlin.swarm.tasks.agent.TaskAgent;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A worker with a real {@link TaskAgent}. Its processes, its connection to the managers and its faults are simulated. */
final class SimulatedHost {
    final String name;
    final MemoryClusterMember member;

    /** The processes that have not been cleaned up, including those that have exited. */
    final List<SimulatedProcess> processes = new ArrayList<>();

    private final Lockstep time;
    private final Consumer<SimulatedProcess> onStart;

    /** The assignments on the host's disk. */
    private Assignments stored;

    private @Nullable Incarnation node;
    private long nextDeliveryAt;
    private boolean isPartitioned;
    private boolean isEngineDown;
    private boolean isStopping;
    private long disturbedAt = Long.MIN_VALUE / 2;
    private long silentSince;

    SimulatedHost(Lockstep time, String name, MemoryClusterMember member, Consumer<SimulatedProcess> onStart) {
        this.time = time;
        this.name = name;
        this.member = member;
        this.onStart = onStart;
        this.stored = member.assignments().orElseThrow();
        member.addListener(this::deliver);
        start();
    }

    private long latency() {
        return time.random.nextInt(time.random.nextInt(10) == 0 ? 500 : 30);
    }

    private void deliver(Assignments assignments) {
        nextDeliveryAt = Math.max(nextDeliveryAt, time.now() + latency());
        time.after(nextDeliveryAt - time.now(), () -> {
            if (node != null && !isPartitioned) {
                stored = assignments;
                List.copyOf(node.listeners).forEach(listener -> listener.accept(assignments));
            }
        });
    }

    /** Returns the IDs of the tasks for which this host holds a process, a network or a thread. */
    Set<String> holders() {
        var holders = new HashSet<String>();
        processes.forEach(process -> holders.add(process.task));
        Incarnation running = node;
        if (running != null) {
            holders.addAll(running.joined);
            running.threads.stream()
                    .filter(thread -> running.isSupervisor(thread) && time.hasThread(thread::equals))
                    .forEach(thread -> holders.add(thread.getName().substring("dunlin-task-".length())));
        }
        return holders;
    }

    // ------------------------------------------------------------------ faults

    private boolean isConnected() {
        return node != null && !isPartitioned;
    }

    /** Returns whether the host has had no fault since the given time, so that the managers know its true state. */
    boolean isUndisturbedSince(long millis) {
        return isConnected() && !isEngineDown && !isStopping && disturbedAt < millis;
    }

    /** Gossip needs two seconds to notice a silent node. */
    boolean isInGossip() {
        return isConnected() || time.now() - silentSince < 2000;
    }

    private void disturb(Runnable change) {
        silentSince = isConnected() ? time.now() : silentSince;
        change.run();
        disturbedAt = time.now();
        member.cutOff(!isConnected());
    }

    void partition(boolean isCutOff) {
        if (isCutOff != isPartitioned) {
            disturb(() -> isPartitioned = isCutOff);
        }
    }

    void stopEngine(boolean isDown) {
        if (isDown != isEngineDown) {
            disturb(() -> isEngineDown = isDown);
        }
    }

    void killProcess() {
        if (!processes.isEmpty()) {
            disturb(() -> processes.get(time.random.nextInt(processes.size())).exit(137));
        }
    }

    /** Starts the node unless it is running. Returns false if it is still stopping. */
    boolean start() {
        if (node == null) {
            disturb(() -> node = new Incarnation());
        }
        return !isStopping;
    }

    /** Kills the node process. The tasks keep running. */
    void crash() {
        Incarnation dying = node;
        if (dying != null) {
            disturb(() -> node = null);
            isStopping = false;
            dying.agent.close();
        }
    }

    void powerOff() {
        crash();
        disturb(() -> {
            processes.forEach(process -> process.exit(137));
            processes.clear();
        });
    }

    /** Stops the node gracefully, either for a live restore or together with its tasks and the host. */
    void stop(boolean keepsTasks) {
        Incarnation stopping = node;
        if (stopping == null || isStopping) {
            return;
        }
        disturb(() -> isStopping = true);
        time.newThread(() -> {
                    try {
                        if (keepsTasks) {
                            stopping.agent.release();
                        } else {
                            stopping.agent.shutDown();
                        }
                    } catch (InterruptedException _) {
                        return; // The history is over.
                    }
                    if (stopping.isAlive()) {
                        time.after(0, keepsTasks ? this::crash : this::powerOff);
                    }
                })
                .start();
    }

    // ------------------------------------------------------------------ the node process

    /** One run of the node process. Once it has died, its threads reach neither the managers nor the tasks. */
    private final class Incarnation implements TaskRunner {
        final List<Consumer<Assignments>> listeners = new ArrayList<>();
        final Set<Thread> threads = new HashSet<>();

        /** The IDs of the tasks that keep this node in their network. */
        final Set<String> joined = new HashSet<>();

        final TaskAgent agent;

        Incarnation() {
            var connection = (ClusterMember) Proxy.newProxyInstance(
                    ClusterMember.class.getClassLoader(),
                    new Class<?>[] {ClusterMember.class},
                    (_, method, arguments) -> call(method, arguments));
            var environment = new AgentEnvironment(
                    time.hostWith(this::newThread), name, task -> new NoNetwork(task.id(), joined), _ -> {}, true);
            agent = new TaskAgent(connection, List.of(this), new Resources(1000, 1 << 30), environment);
        }

        private Thread newThread(Runnable code) {
            Thread thread = time.newThread(code);
            threads.add(thread);
            return thread;
        }

        boolean isAlive() {
            return equals(node);
        }

        @SuppressWarnings("unchecked")
        private @Nullable Object call(Method method, Object[] arguments) throws Throwable {
            switch (method.getName()) {
                case "assignments" -> {
                    return Optional.of(stored);
                }
                case "addListener" -> addListener((Consumer<Assignments>) arguments[0]);
                case "removeListener" -> listeners.remove((Consumer<Assignments>) arguments[0]);
                default -> {
                    if (method.getName().equals("change")) {
                        time.host.pause(Duration.ofMillis(latency()));
                        requireAlive();
                    }
                    try {
                        return method.invoke(member, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }
            }
            return null;
        }

        private void addListener(Consumer<Assignments> listener) {
            listeners.add(listener);
            listener.accept(stored);
            // An agent that shuts down adds a listener and then joins its supervisors, which Lockstep cannot
            // schedule. Waiting for them here makes each join return at once.
            while (agent != null && time.hasThread(this::isSupervisor)) {
                try {
                    time.sleep(Duration.ofMillis(100));
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt(); // The history is over, and the join fails at once.
                    return;
                }
            }
        }

        private boolean isSupervisor(Thread thread) {
            return threads.contains(thread) && thread.getName().matches("dunlin-task-[0-9a-z]{25}");
        }

        private void requireAlive() throws IOException {
            if (!isAlive()) {
                throw new IOException("the node process has died");
            }
        }

        private void requireEngine() throws IOException {
            requireAlive();
            if (isEngineDown) {
                throw new IOException("connection refused");
            }
        }

        @Override
        public String kind() {
            return TaskSpec.PROGRAM;
        }

        @Override
        public Optional<String> waitsFor() {
            return isEngineDown ? Optional.of("the engine is down") : Optional.empty();
        }

        @Override
        public RunningTask start(TaskOrder task) throws IOException, InterruptedException {
            time.sleep(Duration.ofMillis(time.random.nextInt(500)));
            requireEngine();
            var process = new SimulatedProcess(time, SimulatedHost.this, task);
            onStart.accept(process);
            processes.add(process);
            return process.handle(this::requireEngine);
        }

        @Override
        public Optional<RunningTask> adopt(TaskOrder task) throws IOException {
            requireEngine();
            return processes.stream()
                    .filter(process -> process.task.equals(task.id()))
                    .findFirst()
                    .map(process -> process.handle(this::requireEngine));
        }

        @Override
        public void sweep(Set<String> wanted) throws IOException {
            requireEngine();
            List<SimulatedProcess> orphans = processes.stream()
                    .filter(process -> !wanted.contains(process.task))
                    .toList();
            orphans.forEach(process -> process.exit(137));
            processes.removeAll(orphans);
        }
    }

    private record NoNetwork(String id, Set<String> joined) implements TaskAttachments {
        @Override
        public List<IpAddress> addresses() {
            return List.of();
        }

        @Override
        public boolean isServedByOthers(List<Integer> ports) {
            return false;
        }

        @Override
        public boolean hasSubstitute(boolean isLocal) {
            return true;
        }

        @Override
        public List<OverlayNetwork> join() {
            joined.add(id);
            return List.of();
        }

        @Override
        public Optional<String> register(RunningTask task, Readiness readiness, boolean reattaches) {
            return Optional.empty();
        }

        @Override
        public boolean probe(HealthCheck check) {
            return true;
        }

        @Override
        public void withdraw() {}

        @Override
        public void drain(Duration timeout) {}

        @Override
        public void leave() {
            joined.remove(id);
        }
    }
}
