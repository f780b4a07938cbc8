package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.managers.HealthTable;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.health.NodeLiveness;
import io.dunlin.swarm.health.ProblemReporter;
import io.dunlin.swarm.health.SwarmProblems;
import io.dunlin.swarm.manage.ManagedSwarm;
import io.dunlin.swarm.manage.TaskRules;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.agent.HostDescription;
import io.dunlin.swarm.tasks.agent.TaskAgent;
import io.dunlin.swarm.tasks.orchestrator.Orchestrator;
import java.io.InterruptedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reconciles one running overlay node with the swarm's desired state, and adds every failure to the node's health
 * report. Thread-safe. The agent has four parts:
 * <ul>
 *   <li>{@link NetworkAgent} applies services and published ports.
 *   <li>{@link TaskAgent} runs the tasks that are assigned to this node.
 *   <li>{@link Orchestrator} schedules the tasks of the whole swarm while this node is the leader.
 *   <li>{@link ProblemReporter} passes the node's problems on to the managers.
 * </ul>
 */
public final class SwarmAgent implements AutoCloseable {
    private final ClusterMember membership;
    private final ManagedSwarm swarm;
    private final NetworkAgent networks;
    private final TaskAgent tasks;
    private final Orchestrator orchestrator;
    private final Optional<ProblemReporter> reporter;

    /**
     * The settings of a swarm agent.
     *
     * @param runners one task runner for each kind of task that the node runs
     * @param publishesPorts whether to open the swarm's published ports on this host
     * @param log receives log lines, on any thread
     * @param hostname the host's name, for placement constraints and templates
     * @param startsTasks whether the node accepts and starts tasks
     */
    public record Settings(
            List<TaskRunner> runners,
            boolean publishesPorts,
            Consumer<String> log,
            String hostname,
            boolean startsTasks) {
        public Settings {
            runners = List.copyOf(runners);
        }

        /** Creates settings with the name of the host that this JVM runs on. */
        public Settings(List<TaskRunner> runners, boolean publishesPorts, Consumer<String> log) {
            this(runners, publishesPorts, log, HostDescription.hostname(), true);
        }

        /** Returns the settings for a node whose tasks were stopped before it had an agent. */
        public Settings stopped() {
            return new Settings(runners, publishesPorts, log, hostname, false);
        }
    }

    /** Starts the agent. */
    public SwarmAgent(
            ClusterMember membership, Host system, OverlayNode node, NetworkReconciler reconciler, Settings settings) {
        Host host = system.supervisor(node.supervisor());
        this.membership = membership;
        this.networks =
                new NetworkAgent(node.supervisor(), membership, reconciler, settings.publishesPorts(), settings.log());
        this.tasks = new TaskAgent(
                membership,
                host,
                settings.runners(),
                HostDescription.resources(),
                settings.hostname(),
                settings.startsTasks(),
                networks,
                settings.log());
        var liveness = NodeLiveness.of(membership, host, node);
        this.swarm = new ManagedSwarm(membership, host, node, liveness, tasks::containerHealth);
        this.orchestrator = new Orchestrator(membership, host, node, settings.log());
        Optional<HealthTable> table = node.peers().healthTable();
        Supplier<Map<String, List<Problem>>> reports =
                () -> table.map(HealthTable::others).orElse(Collections.emptySortedMap());
        node.health().summarizeWith(new SwarmSummaries(membership, swarm, reports, orchestrator::taskFailures));
        node.health().include(new SwarmProblems(membership, host, liveness, reports));
        node.health().include(() -> FailureLog.asProblems(networks.failures()));
        node.health().include(() -> FailureLog.asProblems(tasks.failures()));
        node.health().include(() -> FailureLog.asProblems(orchestrator.failures()));
        this.reporter = table.map(each -> new ProblemReporter(host, node.health()::ownProblems, each::announce));
        reporter.ifPresent(ProblemReporter::start);
    }

    /**
     * Validates a service update without applying it, and throws the same exceptions as {@link Swarm#updateTasks} if it
     * is invalid.
     */
    public static void checkUpdate(TaskSpec oldSpec, Replicas oldReplicas, TaskSpec newSpec, Replicas newReplicas) {
        TaskRules.check(TaskCodec.of(oldSpec, oldReplicas), TaskCodec.of(newSpec, newReplicas));
    }

    public Swarm swarm() {
        return swarm;
    }

    public NetworkAgent networks() {
        return networks;
    }

    public ClusterView cluster() {
        return new ClusterView(membership);
    }

    /** Returns whether this node is currently a manager. */
    public boolean isManager() {
        return membership.manager().isPresent();
    }

    /**
     * Drains and stops this node's tasks, and accepts no new ones. The overlay node must still be running.
     *
     * @throws InterruptedIOException if the thread is interrupted before all tasks have stopped
     */
    public void stopTasks() throws InterruptedIOException {
        try {
            tasks.shutDown();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while stopping this node's tasks: some may still be running");
        }
    }

    /**
     * Like {@link #stopTasks}, for a node that has left its swarm. Also deletes the logs and containers of all its tasks.
     *
     * @throws InterruptedIOException if the thread is interrupted before all tasks have stopped
     */
    public void removeTasks() throws InterruptedIOException {
        try {
            tasks.removeTasks();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while removing this node's tasks: some may still be running");
        }
    }

    /**
     * Leaves this node's tasks running for a live restore, and tells the managers that the node is about to restart,
     * so that they wait for it before they reschedule the tasks. The overlay node must still be running.
     *
     * @throws InterruptedIOException if the thread is interrupted before the managers have been told
     */
    public void releaseTasks() throws InterruptedIOException {
        try {
            tasks.release();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while announcing the restart: tasks may be rescheduled");
        }
    }

    /** Stops the agent. Tasks that have not been {@linkplain #stopTasks stopped} keep running, and the next agent adopts them. */
    @Override
    public void close() {
        reporter.ifPresent(ProblemReporter::close);
        swarm.closeWatches();
        orchestrator.close();
        tasks.close();
        networks.close();
    }
}
