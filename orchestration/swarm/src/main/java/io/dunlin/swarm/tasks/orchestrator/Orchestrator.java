package io.dunlin.swarm.tasks.orchestrator;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.LeaderRounds;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Rounds;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.scheduler.Observed;
import io.dunlin.swarm.scheduler.plan.TaskPlanner;
import io.dunlin.swarm.scheduler.plan.TaskPlanner.Step;
import io.dunlin.swarm.service.UpdateProgress;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.swarm.service.stored.ProgressCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reconciles the tasks of all services with their desired state while this node is the Raft leader. These steps lead
 * from {@code service create} to a running task:
 * <ol>
 *   <li>The CLI sends the service to a manager's control API, which calls {@link io.dunlin.swarm.Swarm#createService}.
 *       An embedding application calls that method directly.
 *   <li>{@code ServiceChanges} validates the service, and encodes it as a {@link ServiceEntry}.
 *   <li>The leader commits {@link Command.CreateService} to the Raft log. Every manager applies the command to its
 *       {@link ClusterState}, which allocates the virtual IPs and published ports. The CLI then receives its response.
 *   <li>On the leader, this class detects the state change in its next reconciliation round. It adds information that
 *       only the leader has: which nodes are lost ({@link LostNodes}), unresponsive or expected back
 *       ({@link ExpectedNodes}), and each task's uptime and recent failures ({@link TaskTimers}).
 *   <li>{@link TaskPlanner} compares the desired tasks with the existing ones, and selects a node for each missing
 *       task.
 *   <li>The plan is committed as {@link Command.PlanTasks}, which creates the tasks in the {@code ASSIGNED} phase.
 *   <li>On each selected node, {@link io.dunlin.cluster.manager.Worker} receives the new
 *       {@link io.dunlin.cluster.manager.Assignments} through its long poll.
 *   <li>{@code TaskAgent} creates a supervisor for each new task.
 *   <li>{@code TaskSupervisor} reports {@code STARTING}, and waits until its assignments confirm that. It joins the task's network,
 *       and calls the
 *       {@link io.dunlin.swarm.TaskRunner}. The runner attaches an endpoint and starts the program or container.
 *   <li>{@code TaskRun} waits until the task listens on its ports, registers the task as a service backend, and waits
 *       for its health check to pass.
 *   <li>{@code TaskReports} commits {@code RUNNING} with {@link Command.ReportTasks}. This state change triggers step 4
 *       again.
 * </ol>
 *
 * <p>Scaling, rolling updates and rescheduling after a node failure all repeat steps 4 to 11. The progress of an update
 * and an automatic rollback are service updates that are part of the plan. A task that exits is restarted on the same
 * node by its supervisor, until the scheduler moves it.
 *
 * <p>Scheduling pauses while a stored swarm is below {@link ClusterState#MIN_LEVEL}. Its tasks keep running.
 *
 * <p>An exception during a round does not stop the orchestrator. The exception is logged once, and is listed by
 * {@link #failures} until its cause is resolved.
 */
public final class Orchestrator implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(Orchestrator.class);

    /** The minimum interval between reconciliation rounds. A converged swarm needs none until something changes. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final int TASKS_PER_MILLI = 2;
    private static final long MAX_POLL_MILLIS = 2000;

    /** The minimum interval between reconciliation rounds on a node that is not the leader. */
    private static final Duration IDLE_POLL_INTERVAL = Duration.ofMillis(500);

    /**
     * How long the scheduler waits for all nodes to report their capacity. The wait starts after a leader change, or
     * when the first service with tasks is created. Without it, every task would be assigned to the first node that
     * reports.
     */
    private static final Duration CAPACITY_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The grace period during which failed requests to the managers are not reported as errors. It is long enough to
     * cover a leader election.
     */
    private static final Duration ELECTION_GRACE = Duration.ofSeconds(5);

    /**
     * The retry delay after scheduling a service has failed. A change to the cluster state triggers the
     * retry earlier.
     */
    private static final Duration ERROR_RETRY = Duration.ofSeconds(5);

    private static final String SCHEDULING = "cannot schedule tasks";

    private final ClusterMember member;
    private final Host host;
    private final Consumer<String> log;
    private final LostNodes lost;
    private final TaskLog taskLog;
    private final FailureLog schedulerErrors;
    private final FailureLog serviceErrors;
    private final LeaderRounds rounds;
    private final Loop loop;
    private Runnable unwatchPeers = () -> {};

    // The following fields are confined to the orchestrator's thread.
    private final ExpectedNodes expected;
    private final TemporaryNodeReaper reaper;
    private ParsedServices parsed = new ParsedServices();
    private TaskTimers timers;
    private PlanInputs lastInputs = PlanInputs.UNKNOWN;
    private long nextPlanAt = Long.MAX_VALUE;
    private Set<String> restarting = Set.of();
    private boolean isActive;
    private Duration interval = POLL_INTERVAL;
    private Duration idleFor = Duration.ZERO;
    private long activeSince;
    private long lastSuccess;
    private Map<String, String> waiting = new HashMap<>();

    /** The inputs of the latest scheduling pass. Scheduling is skipped while they are unchanged. */
    private record PlanInputs(
            long changes, Set<String> lost, Set<String> suspected, Set<String> unresponsive, Set<String> awaited) {
        static final PlanInputs UNKNOWN = new PlanInputs(-1, Set.of(), Set.of(), Set.of(), Set.of());
    }

    /**
     * Starts the orchestrator on its own thread.
     *
     * @param log receives log messages
     */
    public Orchestrator(ClusterMember member, Host host, OverlayNode node, Consumer<String> log) {
        this(member, host, () -> liveNames(node), node.peers().signsOfLife()::mayBeAlive, log);
        unwatchPeers = node.peers().watch(lost::onGossipChanged);
        lost.start();
        loop.start();
    }

    /**
     * Creates an orchestrator without starting its threads, so that a test can run the reconciliation rounds one at a
     * time.
     *
     * @param gossipMembers supplies the names of the nodes that gossip reports up
     */
    public Orchestrator(ClusterMember member, Host host, Supplier<Set<String>> gossipMembers, Consumer<String> log) {
        this(member, host, gossipMembers, _ -> false, log);
    }

    Orchestrator(
            ClusterMember member,
            Host host,
            Supplier<Set<String>> gossipMembers,
            Predicate<String> mayBeAlive,
            Consumer<String> log) {
        this.member = member;
        this.host = host;
        this.log = log;
        this.schedulerErrors = new FailureLog(log);
        this.serviceErrors = new FailureLog(log);
        this.rounds = new LeaderRounds(member, host);
        this.taskLog = new TaskLog(log, host.clock().millis());
        this.lost = new LostNodes(member, host, gossipMembers, schedulerErrors, rounds::wake);
        this.expected = new ExpectedNodes(host, member.node(), gossipMembers);
        this.reaper = new TemporaryNodeReaper(host, gossipMembers, mayBeAlive, log);
        this.lastSuccess = host.nanoClock().getAsLong();
        this.timers = new TaskTimers(host.nanoClock());
        this.loop = host.supervisor()
                .loop(
                        "dunlin-orchestrator",
                        Loop.OnFailure.RESTART,
                        new Rounds(this::runTimedRound, () -> rounds.await(interval, idleFor)));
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
     * Returns the scheduler's current errors, one line per error. The list is empty unless this node is the leader.
     * Thread-safe.
     */
    public List<String> failures() {
        return Stream.concat(schedulerErrors.all().stream(), serviceErrors.all().stream())
                .toList();
    }

    /** Returns how often the tasks of a service have failed while this node was a manager. Thread-safe. */
    public long taskFailures(String service) {
        return taskLog.failures(service);
    }

    private void runTimedRound() {
        interval = runRound() ? intervalFor(timers.size()) : IDLE_POLL_INTERVAL;
    }

    /** Returns the minimum interval between rounds. A round visits every task, on the thread that also runs Raft. */
    static Duration intervalFor(int tasks) {
        return Duration.ofMillis(Math.clamp(tasks / TASKS_PER_MILLI, POLL_INTERVAL.toMillis(), MAX_POLL_MILLIS));
    }

    /** Restarts the timeouts that every round would have restarted while the orchestrator was asleep. */
    private void skipIdleRounds() {
        lastSuccess = host.nanoClock().getAsLong();
        if (!isActive) {
            activeSince = lastSuccess;
        }
    }

    /** Returns how long the latest round's result holds unless the state, the leader or the lost nodes change. */
    Duration idleFor() {
        return idleFor;
    }

    /**
     * Runs one reconciliation round. Returns true to run the next round after {@link #POLL_INTERVAL}, or false to wait
     * for {@link #IDLE_POLL_INTERVAL}.
     */
    public boolean runRound() {
        if (idleFor.isPositive()) {
            skipIdleRounds();
        }
        idleFor = Duration.ZERO;
        boolean isPlanCurrent = false;
        try {
            Optional<? extends ClusterStore> manager = member.manager();
            Optional<String> leader = manager.flatMap(ClusterStore::leader);
            boolean isLeading = leader.filter(member.node()::equals).isPresent();
            Set<String> awaited = leader.isPresent() ? manager.get().read(this::follow) : Set.of();
            taskLog.flush();
            isActive = isLeading && manager.get().read(state -> state.level() >= ClusterState.MIN_LEVEL);
            if (!isActive) {
                timers = new TaskTimers(host.nanoClock());
                parsed = new ParsedServices();
                activeSince = host.nanoClock().getAsLong();
                serviceErrors.replace(Map.of());
                reaper.reset();
                expected.reset();
                succeeded();
                idleFor = awaited.isEmpty() ? LeaderRounds.UNTIL_EVENT : Duration.ZERO;
                return isLeading;
            }
            reaper.run(manager.get(), lost.current());
            schedule(manager.get(), awaited);
            succeeded();
            idleFor = timeUntilDue(manager.get(), awaited);
            isPlanCurrent = true;
        } catch (IOException | RuntimeException e) {
            boolean isPersistent = host.nanoClock().getAsLong() - lastSuccess > ELECTION_GRACE.toNanos();
            if (!Thread.currentThread().isInterrupted() && (isPersistent || !(e instanceof IOException))) {
                schedulerErrors.raise(SCHEDULING, e);
            }
        } finally {
            if (!isPlanCurrent) {
                lastInputs = PlanInputs.UNKNOWN;
            }
        }
        return true;
    }

    /** Does what every manager does while it knows a leader, and returns the nodes that are still awaited. */
    private Set<String> follow(ClusterState state) {
        taskLog.update(state, lost.current());
        return expected.awaited(state);
    }

    /** Returns the time until the next plan is due, or zero while any other timeout is running. */
    private Duration timeUntilDue(ClusterStore manager, Set<String> awaited) throws IOException {
        long planned = lastInputs.changes();
        if (!awaited.isEmpty()
                || !lost.current().isEmpty()
                || timers.awaitsAcknowledgment()
                || host.nanoClock().getAsLong() - activeSince <= CAPACITY_TIMEOUT.toNanos()
                || manager.read(state ->
                        state.changes() != planned || state.temporaryNodes().isRotationPending())) {
            return Duration.ZERO;
        }
        return nextPlanAt == Long.MAX_VALUE
                ? LeaderRounds.UNTIL_EVENT
                : Duration.ofNanos(Math.max(0, nextPlanAt - host.nanoClock().getAsLong()));
    }

    private void succeeded() {
        lastSuccess = host.nanoClock().getAsLong();
        schedulerErrors.clear(SCHEDULING);
    }

    private void schedule(ClusterStore manager, Set<String> awaited) throws IOException {
        PlanInputs now = manager.read(state -> observe(state, awaited));
        boolean isDue = nextPlanAt != Long.MAX_VALUE && host.nanoClock().getAsLong() - nextPlanAt >= 0;
        if (now.equals(lastInputs) && !isDue || !haveNodesReported(manager, now.lost())) {
            return;
        }
        Step step = manager.read(state -> plan(state, now));
        nextPlanAt = step.nextStepIn().equals(Step.NEVER)
                ? Long.MAX_VALUE
                : host.nanoClock().getAsLong() + step.nextStepIn().toNanos();
        lastInputs = now;
        logPending(manager, step);
        if (!step.isEmpty()) {
            lastInputs = PlanInputs.UNKNOWN; // Forces another scheduling pass in the next round.
            commit(manager, step.command());
        }
        Map<String, String> errors = step.errors();
        if (!errors.isEmpty() && step.nextStepIn().compareTo(ERROR_RETRY) > 0) {
            nextPlanAt = host.nanoClock().getAsLong() + ERROR_RETRY.toNanos();
        }
        var named = new HashMap<String, String>();
        for (Map.Entry<String, String> error : errors.entrySet()) {
            named.put("service " + name(manager, error.getKey()) + " cannot be scheduled", error.getValue());
        }
        serviceErrors.replace(named);
    }

    private PlanInputs observe(ClusterState state, Set<String> awaited) {
        if (state.changes() != lastInputs.changes()) {
            timers.update(state);
            restarting = ExpectedNodes.restarting(state);
        }
        Set<String> down = lost.current();
        timers.setSilent(
                Stream.of(down, awaited, restarting).flatMap(Set::stream).collect(Collectors.toSet()));
        Set<String> overdue = expected.overdue(state, down, restarting);
        Set<String> suspected = down.stream()
                .filter(node -> !overdue.contains(node) && !restarting.contains(node))
                .collect(Collectors.toSet());
        return new PlanInputs(state.changes(), overdue, suspected, timers.unresponsiveNodes(), awaited);
    }

    private Step plan(ClusterState state, PlanInputs inputs) {
        if (state.changes() != inputs.changes()) {
            timers.update(state);
        }
        return TaskPlanner.plan(
                state,
                new Observed(
                        inputs.lost(), inputs.suspected(), inputs.unresponsive(), inputs.awaited(), timers.observed()),
                parsed,
                () -> Identifiers.next(host.random()),
                host.clock().millis());
    }

    /** Commits a plan, and logs the updates that it pauses or rolls back. */
    private void commit(ClusterStore manager, Command.PlanTasks plan) throws IOException {
        var before = new HashMap<String, ServiceEntry>();
        for (Command.UpdateService update : plan.updates()) {
            manager.read(state -> state.service(update.service())).ifPresent(each -> before.put(each.id(), each));
        }
        if (!isAccepted(manager, plan)) {
            return;
        }
        for (Command.UpdateService update : plan.updates()) {
            ServiceEntry service = before.get(update.service());
            if (service != null) {
                logProgress(service, update.applyTo(service));
            }
        }
    }

    /**
     * Commits a command. One that is rejected as stale is not an error: another change was committed in the meantime,
     * and the next round works from the updated state.
     */
    private static boolean isAccepted(ClusterStore manager, Command command) throws IOException {
        if (!(manager.change(command) instanceof Outcome.Rejected refused)) {
            return true;
        }
        if (refused.reason() != Outcome.Reason.STALE) {
            throw new IllegalStateException(refused.message());
        }
        return false;
    }

    private void logProgress(ServiceEntry before, ServiceEntry after) {
        Optional<UpdateProgress> progress = ProgressCodec.update(after);
        if (!before.run().equals(after.run())) {
            LOG.warn(
                    log,
                    "service " + after.name()
                            + " is being rolled back to its previous specification because its new tasks are failing");
        } else if (!progress.equals(ProgressCodec.update(before))) {
            progress.filter(UpdateProgress::isPaused)
                    .ifPresent(each -> LOG.warn(log, "service " + after.name() + ": " + each.message()));
        }
    }

    /** Returns whether every live node has reported its capacity, or {@link #CAPACITY_TIMEOUT} has elapsed. */
    private boolean haveNodesReported(ClusterStore manager, Set<String> missing) throws IOException {
        return host.nanoClock().getAsLong() - activeSince > CAPACITY_TIMEOUT.toNanos()
                || manager.read(state -> state.nodes().stream()
                        .allMatch(each -> missing.contains(each.id())
                                || state.capacities().containsKey(each.id())));
    }

    private void logPending(ClusterStore manager, Step step) throws IOException {
        for (Map.Entry<String, String> each : step.waiting().entrySet()) {
            if (!each.getValue().equals(waiting.get(each.getKey()))
                    && !step.errors().containsKey(each.getKey())) {
                LOG.info(log, "service " + name(manager, each.getKey()) + ": " + each.getValue());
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
        unwatchPeers.run();
        lost.close();
        loop.stop();
        rounds.close();
    }
}
