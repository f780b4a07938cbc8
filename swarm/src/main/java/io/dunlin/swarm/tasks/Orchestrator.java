package io.dunlin.swarm.tasks;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.Agreement;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.SwarmPart;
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
import io.dunlin.swarm.overlay.Troubles;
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
 *       which nodes are lost ({@link LostNodes}) or unresponsive, and how long tasks have run ({@link TaskWatch})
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
 * <p>An exception in a round does not stop the orchestrator: it is logged once, and listed by {@link #troubles} until
 * the cause is gone.
 */
public final class Orchestrator implements AutoCloseable {
    /** The interval between two rounds. A round over an unchanged state costs almost nothing. */
    private static final Duration LOOK = Duration.ofMillis(100);

    /** The interval between two rounds on a node that is not the leader. */
    private static final Duration SELDOM = Duration.ofMillis(500);

    /**
     * How long a new leader, or the first service with tasks, waits for all nodes to report their capacity. Without
     * this wait the first node to report would get every task.
     */
    private static final Duration OFFERS = Duration.ofSeconds(1);

    /** Requests fail for less than this time during a leader election, so shorter outages are not reported. */
    private static final Duration ELECTION = Duration.ofSeconds(5);

    /** The delay before a service whose planning or rollback has failed is planned again, if nothing else changes. */
    private static final Duration ERROR_RETRY = Duration.ofSeconds(5);

    private static final String SCHEDULING = "cannot schedule tasks";

    private final SwarmPart part;
    private final Host host;
    private final Consumer<String> lines;
    private final LostNodes lost;
    private final Troubles ofScheduler;
    private final Troubles ofServices;
    private final Thread thread;

    // The following fields are confined to the orchestrator's thread.
    private TaskWatch watch;
    private Situation seen = Situation.UNKNOWN;
    private long again = Long.MAX_VALUE;
    private long since;
    private long lastSuccess;
    private Map<String, String> waiting = new HashMap<>();

    /** The inputs of the latest plan. Planning is skipped while they are unchanged. */
    private record Situation(long changes, Set<String> lost, Set<String> deaf) {
        static final Situation UNKNOWN = new Situation(-1, Set.of(), Set.of());
    }

    /**
     * Starts the orchestrator on its own thread.
     *
     * @param lines receives log messages
     */
    public Orchestrator(SwarmPart part, Host host, OverlayNode node, Consumer<String> lines) {
        this(part, host, () -> liveNames(node), lines);
        lost.start();
        thread.start();
    }

    /**
     * Creates an orchestrator whose threads are not started, so that a test can run each round itself.
     *
     * @param gossipMembers supplies the names of the nodes that gossip reports up
     */
    Orchestrator(SwarmPart part, Host host, Supplier<Set<String>> gossipMembers, Consumer<String> lines) {
        this.part = part;
        this.host = host;
        this.lines = lines;
        this.ofScheduler = new Troubles(lines);
        this.ofServices = new Troubles(lines);
        this.lost = new LostNodes(part, host, gossipMembers, ofScheduler);
        this.lastSuccess = host.nanoClock().getAsLong();
        this.watch = new TaskWatch(host.nanoClock());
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
    public List<String> troubles() {
        return Stream.concat(ofScheduler.all().stream(), ofServices.all().stream())
                .toList();
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                host.pause(look() ? LOOK : SELDOM);
            }
        } catch (InterruptedIOException e) {
            // The orchestrator was closed.
        }
    }

    /** Runs one round. Returns whether the next round is due after the short interval. */
    boolean look() {
        try {
            Optional<? extends Agreement> manager = part.manager();
            boolean isLeading = manager.flatMap(Agreement::leader)
                    .filter(part.node()::equals)
                    .isPresent();
            if (!isLeading || !manager.get().read(ClusterState::runsTasks)) {
                seen = Situation.UNKNOWN;
                watch = new TaskWatch(host.nanoClock());
                since = host.nanoClock().getAsLong();
                ofServices.replace(Map.of());
                succeeded();
                return isLeading;
            }
            lead(manager.get());
            succeeded();
        } catch (IOException | RuntimeException | Error e) {
            seen = Situation.UNKNOWN;
            boolean isLasting = host.nanoClock().getAsLong() - lastSuccess > ELECTION.toNanos();
            if (!Thread.currentThread().isInterrupted() && (isLasting || !(e instanceof IOException))) {
                ofScheduler.raise(SCHEDULING, e);
            }
        }
        return true;
    }

    private void succeeded() {
        lastSuccess = host.nanoClock().getAsLong();
        ofScheduler.clear(SCHEDULING);
    }

    private void lead(Agreement manager) throws IOException {
        long changes = manager.read(ClusterState::changes);
        if (changes != seen.changes()) {
            watch.look(manager.read(state -> List.copyOf(state.tasks())));
        }
        var now = new Situation(changes, lost.now(), watch.deafNodes());
        boolean isDue = again != Long.MAX_VALUE && host.nanoClock().getAsLong() - again >= 0;
        if (now.equals(seen) && !isDue || !haveNodesAnswered(manager, now.lost())) {
            return;
        }
        var observed = new Observed(now.lost(), now.deaf(), watch.running());
        Step step = manager.read(state -> TaskPlanner.plan(
                state,
                observed,
                () -> Identifiers.next(host.random()),
                host.clock().millis()));
        again = step.again().equals(Step.NEVER)
                ? Long.MAX_VALUE
                : host.nanoClock().getAsLong() + step.again().toNanos();
        seen = now;
        tell(manager, step);
        var errors = new HashMap<>(step.errors());
        boolean hasTasks =
                !step.command().begun().isEmpty() || !step.command().ended().isEmpty();
        if (hasTasks) {
            seen = Situation.UNKNOWN; // Forces a new plan in the next round.
            commit(manager, step.command());
        }
        for (Map.Entry<String, String> failing : step.failing().entrySet()) {
            try {
                takeBack(manager, failing.getKey(), failing.getValue());
            } catch (RuntimeException e) {
                errors.put(failing.getKey(), "the rollback failed: " + Troubles.describe(e));
            }
        }
        if (!errors.isEmpty() && step.again().compareTo(ERROR_RETRY) > 0) {
            again = host.nanoClock().getAsLong() + ERROR_RETRY.toNanos();
        }
        var named = new HashMap<String, String>();
        for (Map.Entry<String, String> error : errors.entrySet()) {
            named.put("service " + name(manager, error.getKey()) + " is not scheduled", error.getValue());
        }
        ofServices.replace(named);
    }

    /**
     * Commits a command. A stale plan is not a failure: another plan was committed in the meantime, and the next round
     * starts from it.
     */
    private static void commit(Agreement manager, Command command) throws IOException {
        if (manager.change(command) instanceof Outcome.Refused refused && refused.reason() != Outcome.Reason.STALE) {
            throw new IllegalStateException(refused.text());
        }
    }

    /** Returns whether every live node has reported its capacity, or the time for that has expired. */
    private boolean haveNodesAnswered(Agreement manager, Set<String> missing) throws IOException {
        return host.nanoClock().getAsLong() - since > OFFERS.toNanos()
                || manager.read(state -> state.nodes().stream()
                        .filter(each -> each.level() >= ClusterState.OF_TASKS)
                        .allMatch(each ->
                                missing.contains(each.id()) || state.taskMeans().containsKey(each.id())));
    }

    private void takeBack(Agreement manager, String id, String failing) throws IOException {
        Optional<ServiceEntry> service = manager.read(state -> state.service(id));
        if (service.isEmpty()) {
            return;
        }
        var before = service.get().settings();
        var after = ServiceTasks.takenBack(before, failing, host.clock().millis());
        if (!after.equals(before)) {
            lines.accept("service " + service.get().name()
                    + " is rolled back to its previous specification: its new tasks fail");
            commit(manager, new Command.UpdateService(id, service.get().ports(), after));
        }
    }

    private void tell(Agreement manager, Step step) throws IOException {
        for (Map.Entry<String, String> each : step.waiting().entrySet()) {
            if (!each.getValue().equals(waiting.get(each.getKey()))
                    && !step.errors().containsKey(each.getKey())) {
                lines.accept("service " + name(manager, each.getKey()) + ": " + each.getValue());
            }
        }
        waiting = step.waiting();
    }

    private static String name(Agreement manager, String service) throws IOException {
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
