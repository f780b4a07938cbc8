package io.dunlin.swarm.tasks.agent;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Wakeup;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.NodeDescription;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Resources;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
import io.dunlin.swarm.HealthReport;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.scheduler.TaskKinds;
import io.dunlin.swarm.tasks.AgentEnvironment;
import io.dunlin.swarm.tasks.TaskReports;
import io.dunlin.swarm.tasks.logs.TaskLogs;
import io.dunlin.swarm.tasks.supervisor.TaskSupervisor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks that the managers assign to this node, and tells the managers what the node can run. One thread
 * reconciles the {@link LocalTasks} whenever the assignments change, and each task has a {@link TaskSupervisor} with
 * its own thread. {@code Orchestrator} describes the whole flow. Thread-safe.
 */
public final class TaskAgent implements AutoCloseable {
    /** How long to wait at shutdown for the managers to accept this node's status reports. */
    private static final Duration SHUTDOWN_REPORT_TIMEOUT = Duration.ofSeconds(2);

    /** The same timeout for a node without tasks, whose report only keeps new tasks away. */
    private static final Duration IDLE_REPORT_TIMEOUT = Duration.ofMillis(250);

    private static final String RECONCILING = "cannot reconcile this node's tasks";

    private final ClusterMember member;
    private final Resources resources;
    private final AgentEnvironment environment;
    private final FailureLog failures;
    private final ReadyRunners runners;
    private final TaskReports reports;
    private final TaskCleaner cleaner;
    private final LocalTasks tasks;
    private final Wakeup wakeup;
    private final Consumer<Assignments> listener = this::onAssignments;
    private final Loop loop;

    /** Serializes the ways of shutting down. */
    private final ReentrantLock shutdown = new ReentrantLock();

    private volatile @Nullable NodeView latest;

    // The following fields are guarded by this.
    private @Nullable NodeCapacity offered;
    private String offeredBy = "";
    private boolean isOfferExtended;
    private boolean isStopped;

    /**
     * Starts the agent.
     *
     * @param runners one runner for each kind of task; if empty, the node reports that it runs no tasks
     * @param capacity the resources that this node's tasks may reserve
     * @param hostname the host's name; if empty, the node's name is reported instead
     * @param startsTasks false if the node's tasks have been stopped, so that the agent only reports how they ended
     * @param log receives log messages
     */
    public TaskAgent(
            ClusterMember member,
            Host host,
            List<TaskRunner> runners,
            Resources capacity,
            String hostname,
            boolean startsTasks,
            TaskNetworks networks,
            Consumer<String> log) {
        this(
                member,
                runners,
                capacity,
                new AgentEnvironment(host, hostname, task -> new OverlayAttachments(networks, task), log, startsTasks));
    }

    public TaskAgent(ClusterMember member, List<TaskRunner> all, Resources capacity, AgentEnvironment environment) {
        if (all.stream().map(TaskRunner::kind).distinct().count() < all.size()) {
            throw new IllegalStateException("the node has runners for the task kinds "
                    + all.stream().map(TaskRunner::kind).toList() + ": register only one runner for each kind");
        }
        this.member = member;
        this.resources = capacity;
        this.environment = environment;
        this.failures = new FailureLog(environment.log());
        this.runners = new ReadyRunners(all, environment, failures);
        this.reports = new TaskReports(member, environment, failures);
        this.cleaner = new TaskCleaner(runners, failures, environment.log());
        this.wakeup = new Wakeup(environment.host());
        this.tasks = new LocalTasks(member, runners, cleaner, reports, environment, wakeup::wake);
        // Periodic rounds also retry failed operations. A shutdown lets the current round finish, so it sends no
        // interrupt.
        this.loop = environment
                .newLoop(
                        "dunlin-task-reconciler",
                        new Rounds(this::reconcile, () -> wakeup.sleep(ReadyRunners.POLL_INTERVAL)))
                .wakeWith(wakeup::wake);
        member.setQueryHandler(new TaskLogs(runners::everReady));
        member.addListener(listener);
        loop.start();
    }

    /**
     * Returns the agent's own current errors, one line per error. Task failures are not included, because they are
     * reported to the managers.
     */
    public List<String> failures() {
        return failures.all();
    }

    /** Returns the health of the tasks' containers that have a check, by container ID. */
    public Map<String, HealthReport> containerHealth() {
        return tasks.containerHealth();
    }

    private void onAssignments(Assignments assignments) {
        latest = assignments.view();
        wakeup.wake();
    }

    private void reconcile() {
        try {
            NodeView view = latest;
            // The last view of a removed node has no task list, like that of a stored swarm that has never had tasks.
            if (view == null || view.tasks().isEmpty() && !member.isRemoved()) {
                return;
            }
            cleaner.requestSweep(runners.poll());
            NodeDescription description = HostDescription.of(
                    environment.hostname().isEmpty() ? view.name() : environment.hostname(), runners.labels());
            if (member.isRemoved() || member.isClone()) {
                tasks.reconcile(view, List.of(), List.of(), description); // They run on another host.
            } else if (!environment.startsTasks()) {
                // As in a shutdown, this report comes first, so that the managers do not reschedule the tasks here.
                offer(new NodeCapacity(List.of(), Resources.NONE, description), view.isExtended());
                tasks.reconcile(view, view.tasks().get(), view.finishedTasks(), description);
            } else {
                tasks.reconcile(view, view.tasks().get(), view.finishedTasks(), description);
                offer(new NodeCapacity(offeredKinds(), resources, description), view.isExtended());
            }
            failures.clear(RECONCILING);
        } catch (RuntimeException e) {
            failures.raise(RECONCILING, e);
        }
    }

    private List<String> offeredKinds() {
        var kinds = new ArrayList<>(runners.offeredKinds(tasks.kinds()));
        if (!reports.canStore() && !kinds.isEmpty()) {
            kinds.add(TaskKinds.CANNOT_STORE);
        }
        return kinds;
    }

    /** Reports a changed capacity. It is repeated for a new node ID, and when a stored swarm begins to keep descriptions. */
    private synchronized void offer(NodeCapacity capacity, boolean isExtended) {
        String node = member.node();
        if (!isStopped && (!capacity.equals(offered) || isExtended != isOfferExtended || !node.equals(offeredBy))) {
            offeredBy = node;
            offered = capacity;
            isOfferExtended = isExtended;
            reports.offer(capacity);
        }
    }

    /** Ends the reconciliation, and returns the last capacity if this is the first call and one has been reported. */
    private Optional<NodeCapacity> stopReconciling() {
        member.removeListener(listener);
        loop.stop();
        wakeup.close();
        synchronized (this) {
            Optional<NodeCapacity> last = Optional.ofNullable(isStopped ? null : offered);
            isStopped = true;
            return last;
        }
    }

    /**
     * Stops all tasks of this node before its host shuts down, so that the managers can reschedule them. The logs of
     * the tasks in the history are kept. Idempotent.
     */
    public void shutDown() throws InterruptedException {
        shutDown(true);
    }

    /** Stops all tasks of this node and deletes their logs, because the node is leaving its swarm. Idempotent. */
    public void removeTasks() throws InterruptedException {
        shutDown(false);
        runners.all().forEach(TaskRunner::onSwarmLeft);
    }

    private void shutDown(boolean keepsHistory) throws InterruptedException {
        shutdown.lockInterruptibly();
        try {
            Optional<NodeCapacity> last = stopReconciling();
            List<TaskSupervisor> all = tasks.close();
            if (keepsHistory
                    && (!all.isEmpty() || last.isPresent() && !runners.all().isEmpty())) {
                // Without task kinds, the managers do not reschedule the stopped tasks on this node. The absence of
                // resources tells them that the node is shutting down rather than lacking a runner.
                reports.offer(new NodeCapacity(
                        List.of(),
                        Resources.NONE,
                        last.map(NodeCapacity::description).orElse(NodeDescription.NONE)));
                reports.flush(all.isEmpty() ? IDLE_REPORT_TIMEOUT : SHUTDOWN_REPORT_TIMEOUT);
            }
            all.forEach(keepsHistory ? TaskSupervisor::stopForShutdown : TaskSupervisor::stopForLeaving);
            join(all);
            if (keepsHistory && !all.isEmpty()) {
                reports.flush(SHUTDOWN_REPORT_TIMEOUT);
            }
            if (!keepsHistory) {
                deleteLogs();
            }
            close();
        } finally {
            shutdown.unlock();
        }
    }

    private void join(List<TaskSupervisor> all) throws InterruptedException {
        Consumer<Assignments> results = assignments -> all.forEach(task -> task.updateResult(assignments.view()));
        member.addListener(results);
        try {
            for (TaskSupervisor task : all) {
                task.join();
            }
        } finally {
            member.removeListener(results);
        }
    }

    private void deleteLogs() throws InterruptedException {
        if (latest == null) {
            return;
        }
        loop.thread().interrupt();
        loop.thread().join(); // The cleaner is confined to one thread.
        cleaner.retain(Set.of());
    }

    /** Announces a restart of the node to the managers, and closes the agent without stopping the tasks. */
    public void release() throws InterruptedException {
        shutdown.lockInterruptibly();
        try {
            Optional<NodeCapacity> last = stopReconciling();
            List<TaskSupervisor> all = tasks.close();
            if (last.isPresent() && !all.isEmpty() && environment.startsTasks()) {
                var kinds = new ArrayList<>(last.get().kinds());
                kinds.add(TaskKinds.RESTARTING);
                reports.offer(new NodeCapacity(kinds, resources, last.get().description()));
                reports.flush(SHUTDOWN_REPORT_TIMEOUT);
            }
        } finally {
            close();
            shutdown.unlock();
        }
    }

    /** Stops supervising the tasks without stopping them. The next agent on this node adopts them. */
    @Override
    public void close() {
        var _ = stopReconciling();
        tasks.close().forEach(TaskSupervisor::release);
        loop.thread().interrupt();
        reports.close();
    }
}
