package io.dunlin.swarm.tasks;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.scheduler.Observed;
import io.dunlin.cluster.scheduler.ServiceTasks;
import io.dunlin.cluster.scheduler.TaskPlanner;
import io.dunlin.cluster.scheduler.TaskPlanner.Step;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reconciles the tasks of all services with their desired state while this node is the Raft leader. The path from
 * {@code service create} to a running task:
 *
 * <ol>
 *   <li>{@link io.dunlin.swarm.Swarm#createService}: the command line sends the service to a manager's control API,
 *       which calls this method; an embedding application calls it directly
 *   <li>{@code ManagedServices}: validates the service, and encodes its desired state as {@link ServiceTasks}
 *   <li>{@link Command.CreateService}: the leader commits the service to the Raft log. Every manager applies it to its
 *       {@link ClusterState}, which allocates the virtual IPs and published ports. The command line gets its response
 *   <li>this class: its next round on the leader sees that the state has changed, and adds what only the leader knows:
 *       which nodes are lost ({@link LostNodes}) or unresponsive, and how long tasks have run ({@link TaskTimers})
 *   <li>{@link TaskPlanner}: compares the desired with the existing tasks, and selects a node for each missing one
 *   <li>{@link Command.PlanTasks}: the plan is committed, and its tasks exist in the phase {@code ASSIGNED}
 *   <li>{@link io.dunlin.cluster.manager.Worker}: the long poll of each selected node returns its new {@link
 *       io.dunlin.cluster.manager.Assignments}
 *   <li>{@link TaskAgent}: creates a supervisor for each new task
 *   <li>{@link TaskSupervisor}: reports {@code STARTING}, joins the task's network, and calls the {@link
 *       io.dunlin.swarm.TaskRunner}, which attaches an endpoint and starts the program or container
 *   <li>{@link TaskRun}: waits until the task listens on its ports, registers it as a backend of the service, and waits
 *       for its health check
 *   <li>{@link TaskReports}: commits {@code RUNNING} with {@link Command.ReportTasks}, which leads back to step 4
 * </ol>
 *
 * <p>Scaling, rolling updates and the rescheduling of a lost node's tasks repeat steps 4 to 11, and a rollback is an
 * update that this class commits itself. A task that exits is restarted by its supervisor, on the same node.
 *
 * <p>An exception in a round does not stop the orchestrator: it is logged once, and listed by {@link #failures} until
 * the cause is gone.
 */
public final class Orchestrator implements AutoCloseable {
    /** The interval between reconciliation rounds. A round is very cheap if the cluster state has not changed. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** The interval between reconciliation rounds on a node that is not the leader. */
    private static final Duration IDLE_POLL_INTERVAL = Duration.ofMillis(500);

    /**
     * How long the scheduler waits for all nodes to report their capacity, after a leader change or after the first
     * service with tasks is created. Without this wait, the first node to report would be assigned every task.
     */
    private static final Duration CAPACITY_TIMEOUT = Duration.ofSeconds(1);

    /** How long requests may fail before an error is reported. It is long enough to tolerate a leader election. */
    private static final Duration ELECTION_GRACE = Duration.ofSeconds(5);

    /**
     * The delay before scheduling is retried for a service whose scheduling or rollback has failed, unless the cluster
     * state changes first.
     */
    private static final Duration ERROR_RETRY = Duration.ofSeconds(5);

    private static final String SCHEDULING = "cannot schedule tasks";

    private final ClusterMember member;
    private final Host host;
    private final Consumer<String> log;
    private final LostNodes lost;
    private final FailureLog schedulerErrors;
    private final FailureLog serviceErrors;
    private final Thread thread;

    // The following fields are confined to the orchestrator's thread.
    private TaskTimers timers;
    private PlanInputs lastInputs = PlanInputs.UNKNOWN;
    private long nextPlanAt = Long.MAX_VALUE;
    private long activeSince;
    private long lastSuccess;
    private Map<String, String> waiting = new HashMap<>();

    /** The inputs of the latest scheduling pass. Scheduling is skipped while they are unchanged. */
    private record PlanInputs(long changes, Set<String> lost, Set<String> unresponsive) {
        static final PlanInputs UNKNOWN = new PlanInputs(-1, Set.of(), Set.of());
    }

    /**
     * Starts the orchestrator on its own thread.
     *
     * @param log receives log messages
     */
    public Orchestrator(ClusterMember member, Host host, OverlayNode node, Consumer<String> log) {
        this(member, host, () -> liveNames(node), log);
        lost.start();
        thread.start();
    }

    /**
     * Creates an orchestrator whose threads are not started, so that a test can run each round itself.
     *
     * @param gossipMembers supplies the names of the nodes that gossip reports up
     */
    Orchestrator(ClusterMember member, Host host, Supplier<Set<String>> gossipMembers, Consumer<String> log) {
        this.member = member;
        this.host = host;
        this.log = log;
        this.schedulerErrors = new FailureLog(log);
        this.serviceErrors = new FailureLog(log);
        this.lost = new LostNodes(member, host, gossipMembers, schedulerErrors);
        this.lastSuccess = host.nanoClock().getAsLong();
        this.timers = new TaskTimers(host.nanoClock());
        this.thread = Thread.ofVirtual().name("dunlin-task-leader").unstarted(this::run);
    }

    private static Set<String> liveNames(OverlayNode node) {
        return node.peers().all().stream()
                .filter(peer -> peer.state() != PeerStatus.State.FAILED)
                .map(PeerStatus::name)
                .collect(Collectors.toSet());
    }

    LostNodes lostNodes() {
        return lost;
    }

    /**
     * Returns one line for each current failure of the scheduler; empty on a node that is not the leader. Thread-safe.
     */
    public List<String> failures() {
        return Stream.concat(schedulerErrors.all().stream(), serviceErrors.all().stream())
                .toList();
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                host.pause(runRound() ? POLL_INTERVAL : IDLE_POLL_INTERVAL);
            }
        } catch (InterruptedIOException e) {
            // The orchestrator was closed.
        }
    }

    /**
     * Runs one reconciliation round. Returns true to run the next round after {@link #POLL_INTERVAL}, or false to wait
     * for {@link #IDLE_POLL_INTERVAL}.
     */
    boolean runRound() {
        try {
            Optional<? extends ClusterStore> manager = member.manager();
            boolean isLeading = manager.flatMap(ClusterStore::leader)
                    .filter(member.node()::equals)
                    .isPresent();
            if (!isLeading || !manager.get().read(ClusterState::runsTasks)) {
                lastInputs = PlanInputs.UNKNOWN;
                timers = new TaskTimers(host.nanoClock());
                activeSince = host.nanoClock().getAsLong();
                serviceErrors.replace(Map.of());
                succeeded();
                return isLeading;
            }
            schedule(manager.get());
            succeeded();
        } catch (IOException | RuntimeException | Error e) {
            lastInputs = PlanInputs.UNKNOWN;
            boolean isPersistent = host.nanoClock().getAsLong() - lastSuccess > ELECTION_GRACE.toNanos();
            if (!Thread.currentThread().isInterrupted() && (isPersistent || !(e instanceof IOException))) {
                schedulerErrors.raise(SCHEDULING, e);
            }
        }
        return true;
    }

    private void succeeded() {
        lastSuccess = host.nanoClock().getAsLong();
        schedulerErrors.clear(SCHEDULING);
    }

    private void schedule(ClusterStore manager) throws IOException {
        long changes = manager.read(ClusterState::changes);
        if (changes != lastInputs.changes()) {
            timers.update(manager.read(state -> List.copyOf(state.tasks())));
        }
        var now = new PlanInputs(changes, lost.current(), timers.unresponsiveNodes());
        boolean isDue = nextPlanAt != Long.MAX_VALUE && host.nanoClock().getAsLong() - nextPlanAt >= 0;
        if (now.equals(lastInputs) && !isDue || !haveNodesReported(manager, now.lost())) {
            return;
        }
        var observed = new Observed(now.lost(), now.unresponsive(), timers.running());
        Step step = manager.read(state -> TaskPlanner.plan(
                state,
                observed,
                () -> Identifiers.next(host.random()),
                host.clock().millis()));
        nextPlanAt = step.nextStepIn().equals(Step.NEVER)
                ? Long.MAX_VALUE
                : host.nanoClock().getAsLong() + step.nextStepIn().toNanos();
        lastInputs = now;
        logPending(manager, step);
        var errors = new HashMap<>(step.errors());
        boolean hasTasks =
                !step.command().started().isEmpty() || !step.command().stopped().isEmpty();
        if (hasTasks) {
            lastInputs = PlanInputs.UNKNOWN; // Forces another scheduling pass in the next round.
            commit(manager, step.command());
        }
        for (Map.Entry<String, String> failing : step.failing().entrySet()) {
            try {
                rollBack(manager, failing.getKey(), failing.getValue());
            } catch (RuntimeException e) {
                errors.put(failing.getKey(), "the rollback failed: " + FailureLog.describe(e));
            }
        }
        if (!errors.isEmpty() && step.nextStepIn().compareTo(ERROR_RETRY) > 0) {
            nextPlanAt = host.nanoClock().getAsLong() + ERROR_RETRY.toNanos();
        }
        var named = new HashMap<String, String>();
        for (Map.Entry<String, String> error : errors.entrySet()) {
            named.put("service " + name(manager, error.getKey()) + " is not scheduled", error.getValue());
        }
        serviceErrors.replace(named);
    }

    /**
     * Commits a command. A scheduling plan that is rejected as stale is not an error: another plan was committed in the
     * meantime, and the next round works from the updated state.
     */
    private static void commit(ClusterStore manager, Command command) throws IOException {
        if (manager.change(command) instanceof Outcome.Rejected refused && refused.reason() != Outcome.Reason.STALE) {
            throw new IllegalStateException(refused.message());
        }
    }

    /** Returns whether every live node has reported its capacity, or {@link #CAPACITY_TIMEOUT} has elapsed. */
    private boolean haveNodesReported(ClusterStore manager, Set<String> missing) throws IOException {
        return host.nanoClock().getAsLong() - activeSince > CAPACITY_TIMEOUT.toNanos()
                || manager.read(state -> state.nodes().stream()
                        .filter(each -> each.level() >= ClusterState.TASKS_LEVEL)
                        .allMatch(each -> missing.contains(each.id())
                                || state.capacities().containsKey(each.id())));
    }

    private void rollBack(ClusterStore manager, String id, String failing) throws IOException {
        Optional<ServiceEntry> service = manager.read(state -> state.service(id));
        if (service.isEmpty()) {
            return;
        }
        var before = service.get().settings();
        var after =
                ServiceTasks.rollBackAutomatically(before, failing, host.clock().millis());
        if (!after.equals(before)) {
            log.accept("service " + service.get().name()
                    + " is rolled back to its previous specification: its new tasks fail");
            commit(manager, new Command.UpdateService(id, service.get().ports(), after));
        }
    }

    private void logPending(ClusterStore manager, Step step) throws IOException {
        for (Map.Entry<String, String> each : step.waiting().entrySet()) {
            if (!each.getValue().equals(waiting.get(each.getKey()))
                    && !step.errors().containsKey(each.getKey())) {
                log.accept("service " + name(manager, each.getKey()) + ": " + each.getValue());
            }
        }
        waiting = step.waiting();
    }

    private static String name(ClusterStore manager, String service) throws IOException {
        return manager.read(state -> state.service(service))
                .map(ServiceEntry::name)
                .orElse(service);
    }

    @Override
    public void close() {
        lost.close();
        thread.interrupt();
    }
}
