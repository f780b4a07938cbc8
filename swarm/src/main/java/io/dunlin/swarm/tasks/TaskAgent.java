package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.scheduler.TaskKinds;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.lb.ServicePort;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.TaskOutput;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.overlay.PublishedPorts;
import io.dunlin.swarm.overlay.ServiceSettings;
import io.dunlin.swarm.overlay.TaskSettings;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks that the managers assign to this node. One thread reconciles the running tasks with the assignments,
 * and each task has a {@link TaskSupervisor} with its own thread. {@link Orchestrator} describes the whole flow.
 */
public final class TaskAgent implements AutoCloseable {
    /** The interval between periodic reconciliations, which retry failed operations when no new assignments arrive. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    /** How long to wait at shutdown for the managers to accept this node's status reports. */
    private static final Duration SHUTDOWN_REPORT_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The maximum size of task output in one response, in bytes. Managers accept at most 1 MiB in one request from a
     * worker.
     */
    private static final int MAX_OUTPUT_BYTES = 256 << 10;

    /** The marker among a node's task kinds that announces a live restore. */
    static final String RESTARTING = "(restarting)";

    private static final String RECONCILING = "cannot reconcile this node's tasks";

    private final ClusterMember member;
    private final Host host;
    private final Map<String, TaskRunner> runners;
    private final ReadyRunners ready;
    private final Resources capacity;
    private final TaskNetworks networks;
    private final Consumer<String> log;
    private final FailureLog failures;
    private final TaskReports reports;

    /**
     * The task runners that still have to clean up orphaned tasks left over from the node's previous run. Confined to
     * the agent's thread.
     */
    private final List<TaskRunner> unswept = new ArrayList<>();

    /**
     * The last start error of each task, keyed by task ID, so that each error is reported only once. Confined to the
     * agent's thread.
     */
    private final Map<String, String> startErrors = new HashMap<>();

    private final Map<String, TaskSupervisor> supervisors = new HashMap<>(); // keyed by task ID; guarded by this
    private final BlockingQueue<Assignments> latest = new ArrayBlockingQueue<>(1);
    private final Consumer<Assignments> listener = this::onAssignments;
    private final Thread thread;
    private @Nullable List<String> offered; // confined to the agent's thread
    private boolean isClosed; // guarded by this

    /**
     * Starts the agent.
     *
     * @param runners one runner for each kind of task; if empty, the node reports that it runs no tasks
     * @param capacity the resources that this node's tasks may reserve
     * @param log receives log messages
     */
    public TaskAgent(
            ClusterMember member,
            Host host,
            List<TaskRunner> runners,
            Resources capacity,
            TaskNetworks networks,
            Consumer<String> log) {
        this.member = member;
        this.host = host;
        this.runners = runners.stream().collect(Collectors.toMap(TaskRunner::kind, runner -> runner));
        this.ready = new ReadyRunners(runners, log);
        this.capacity = capacity;
        this.networks = networks;
        this.log = log;
        this.failures = new FailureLog(log);
        this.reports = new TaskReports(member, host, failures);
        this.thread = Thread.ofVirtual().name("dunlin-task-keeper").start(this::run);
        member.setQueryHandler(this::handleQuery);
        member.addListener(listener);
    }

    /**
     * Returns the agent's own current errors, one line per error. Task failures are not included, because they are
     * reported to the managers. Thread-safe.
     */
    public List<String> failures() {
        return failures.all();
    }

    /** Serves a manager's request for the output of a task. */
    private byte[] handleQuery(byte[] request) {
        try {
            OutputRequest query = OutputRequest.read(request);
            for (TaskRunner runner : ready.all()) {
                TaskOutput output = runner.output(
                        query.task(), query.position(), query.lines(), Math.min(query.mostBytes(), MAX_OUTPUT_BYTES));
                if (!output.equals(TaskOutput.NOTHING)) {
                    return OutputRequest.response(output);
                }
            }
        } catch (IOException | RuntimeException e) {
            return OutputRequest.response(
                    new TaskOutput("(cannot read the task's output: " + e.getMessage() + ")\n", ""));
        }
        return OutputRequest.response(TaskOutput.NOTHING);
    }

    private void onAssignments(Assignments assignments) {
        latest.clear();
        var _ = latest.offer(assignments);
    }

    private void run() {
        try {
            while (true) {
                Assignments assignments = latest.poll(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                reconcile(Optional.ofNullable(assignments));
            }
        } catch (InterruptedException e) {
            // The agent was closed.
        }
    }

    private void reconcile(Optional<Assignments> assignments) {
        try {
            Optional<Assignments> now = assignments.or(member::assignments);
            if (member.isRemoved()) {
                stopAll(); // The tasks have been rescheduled on other nodes.
            } else if (now.isPresent() && now.get().view().tasks().isPresent()) {
                applyAssignments(now.get().view(), now.get().view().tasks().get());
            }
            failures.clear(RECONCILING);
        } catch (RuntimeException | Error e) {
            failures.raise(RECONCILING, e);
        }
    }

    private synchronized void stopAll() {
        supervisors.values().forEach(TaskSupervisor::stop);
    }

    private void applyAssignments(NodeView view, List<NodeView.Task> tasks) {
        Set<String> desired = tasks.stream()
                .filter(NodeView.Task::isWanted)
                .map(NodeView.Task::id)
                .collect(Collectors.toSet());
        startErrors.keySet().retainAll(desired);
        unswept.addAll(ready.poll());
        unswept.removeIf(runner -> sweep(runner, desired));
        synchronized (this) {
            if (isClosed) {
                return; // The agent was closed while orphaned tasks were being cleaned up.
            }
            supervisors.forEach((id, task) -> {
                if (!desired.contains(id)) {
                    task.stop();
                }
            });
            for (NodeView.Task task : tasks) {
                if (!supervisors.containsKey(task.id())) {
                    if (!task.isWanted()) {
                        ready.all().forEach(runner -> forget(runner, task.id()));
                        // The task was started before this node restarted.
                        reports.report(task.id(), TaskPhase.ENDED, "");
                    } else if (!task.isComplete()) {
                        startTask(view, task);
                    }
                }
            }
            reportCapacity();
        }
    }

    /**
     * Reports the node's capacity and supported task kinds. A kind is always included if a task of that kind is
     * assigned to the node, even if its runner is not ready. Otherwise, if the node started before its container
     * engine, the managers would reschedule containers that may still be running.
     */
    private void reportCapacity() {
        List<String> kinds = Stream.concat(
                        ready.all().stream().map(TaskRunner::kind),
                        supervisors.values().stream().map(TaskSupervisor::kind))
                .distinct()
                .sorted()
                .toList();
        if (!kinds.equals(offered)) {
            reports.offer(new NodeCapacity(kinds, capacity));
            offered = kinds;
        }
    }

    /**
     * Stops the runner's orphaned tasks, and returns whether that succeeded. Tasks that are shutting down gracefully
     * are left to their supervisors.
     */
    private boolean sweep(TaskRunner runner, Set<String> desired) {
        String activity = "cannot stop orphaned tasks of kind " + runner.kind();
        var spared = new HashSet<>(desired);
        synchronized (this) {
            spared.addAll(supervisors.keySet());
        }
        try {
            runner.sweep(spared);
            failures.clear(activity);
            return true;
        } catch (IOException | RuntimeException e) {
            failures.raise(activity, e);
            return false;
        }
    }

    private void startTask(NodeView view, NodeView.Task task) {
        Optional<ServiceEntry> service = view.services().stream()
                .filter(each -> each.id().equals(task.service()))
                .findFirst();
        Optional<String> network = service.flatMap(each -> view.networks().stream()
                .filter(there -> there.id().equals(each.network()))
                .map(NetworkEntry::name)
                .findFirst());
        if (service.isEmpty() || network.isEmpty()) {
            return; // The service or its network is being removed.
        }
        try {
            TaskSpec spec = TaskSettings.read(task.run());
            rejectNul(spec);
            String name = service.get().name();
            TaskRunner runner = runners.get(spec.kind());
            if (runner == null) {
                if (!startErrors.containsKey(task.id())) {
                    log.accept("a task of service " + name + " may still be running unsupervised, because this node"
                            + " was restarted without a runner for tasks of kind " + spec.kind()
                            + ": restart the node with that runner to adopt or stop the task");
                }
                throw new IllegalArgumentException("this node has no runner for tasks of kind " + spec.kind() + ": "
                        + TaskKinds.remedy(spec.kind()));
            }
            var order = new TaskSupervisor.Assignment(
                    task.id(), name, task.slot(), spec, ports(service.get()), new SecretCache(member));
            log.accept("starting a task of service " + name + ": " + spec);
            var added = new TaskSupervisor(
                    order,
                    new TaskNetwork(networks, network.get()),
                    runner,
                    reports,
                    host,
                    () -> onStopped(order, runner));
            supervisors.put(task.id(), added);
            added.start();
        } catch (RuntimeException e) {
            String reason = FailureLog.describe(e);
            if (!reason.equals(startErrors.put(task.id(), reason))) {
                reports.report(task.id(), TaskPhase.FAILED, reason);
            }
        }
    }

    /**
     * Throws if an environment variable contains a NUL character, which earlier releases accepted. The JDK and
     * container engines would also reject the variable, but their error messages reveal its value.
     */
    private static void rejectNul(TaskSpec spec) {
        boolean isProcess = spec.kind().equals(TaskSpec.PROGRAM) || spec.kind().equals(TaskSpec.IMAGE);
        for (String variable : spec.environment()) {
            if (isProcess && variable.indexOf(0) >= 0) {
                throw new IllegalArgumentException("environment variable " + variable.split("[=\0]", 2)[0]
                        + " contains a NUL character: replace it with \"service update --env-add\"");
            }
        }
    }

    private void onStopped(TaskSupervisor.Assignment task, TaskRunner runner) {
        log.accept("a task of service " + task.service() + " has stopped on this node");
        synchronized (this) {
            supervisors.remove(task.id());
        }
        forget(runner, task.id());
    }

    private void forget(TaskRunner runner, String task) {
        try {
            runner.forget(task);
        } catch (IOException | RuntimeException e) {
            log.accept("cannot clean up after task " + task + ": " + e.getMessage());
        }
    }

    /**
     * Returns the TCP ports on which a task must listen before it receives traffic. These are the target ports of all
     * service ports and published ports.
     */
    private static Set<Integer> ports(ServiceEntry service) {
        ServiceSpec spec = ServiceSettings.spec(service);
        var targets = new HashMap<Integer, Integer>();
        spec.ports().stream()
                .filter(port -> port.protocol() == IpProtocol.TCP)
                .forEach(port -> targets.put(port.port(), port.target()));
        Stream<Integer> published = PublishedPorts.of(service).stream()
                .filter(port -> port.protocol() == IpProtocol.TCP)
                .map(PublishedPort::target)
                .map(port -> targets.getOrDefault(port, port));
        return Stream.concat(
                        published,
                        spec.ports().stream()
                                .filter(port -> port.protocol() == IpProtocol.TCP)
                                .map(ServicePort::target))
                .collect(Collectors.toSet());
    }

    /** Stops all tasks of this node before its host shuts down, so that the managers can reschedule them. */
    public void shutDown() throws InterruptedException {
        member.removeListener(listener);
        thread.interrupt();
        boolean hasTasks;
        synchronized (this) {
            isClosed = true;
            hasTasks = !supervisors.isEmpty();
        }
        if (hasTasks) {
            stopTasks();
        }
        close();
    }

    private void stopTasks() throws InterruptedException {
        // Report that this node runs no tasks, so that the managers do not reschedule the stopped tasks on it.
        // The absence of resources tells the scheduler that the node is shutting down rather than lacking a runner.
        reports.offer(new NodeCapacity(List.of(), Resources.NONE));
        reports.flush(SHUTDOWN_REPORT_TIMEOUT);
        Set<TaskSupervisor> all;
        synchronized (this) {
            all = new HashSet<>(supervisors.values());
        }
        all.forEach(TaskSupervisor::stopForShutdown);
        for (TaskSupervisor task : all) {
            task.join();
        }
        reports.flush(SHUTDOWN_REPORT_TIMEOUT);
    }

    /** Announces a restart of the node to the managers, and closes the agent without stopping the tasks. */
    public void release() throws InterruptedException {
        List<String> kinds;
        synchronized (this) {
            kinds = isClosed
                    ? List.of()
                    : supervisors.values().stream().map(TaskSupervisor::kind).toList();
            isClosed = true;
        }
        try {
            if (!kinds.isEmpty()) {
                reports.offer(new NodeCapacity(
                        Stream.concat(kinds.stream(), Stream.of(RESTARTING))
                                .distinct()
                                .toList(),
                        capacity));
                reports.flush(SHUTDOWN_REPORT_TIMEOUT);
            }
        } finally {
            close();
        }
    }

    /** Stops supervising the tasks without stopping them. The next agent on this node adopts them. */
    @Override
    public void close() {
        member.removeListener(listener);
        thread.interrupt();
        synchronized (this) {
            isClosed = true;
            supervisors.values().forEach(TaskSupervisor::release);
        }
        reports.close();
    }
}
