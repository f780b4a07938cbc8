package io.dunlin.swarm.tasks.agent;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.state.NodeDescription;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.swarm.HealthReport;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.readiness.ServicePorts;
import io.dunlin.swarm.scheduler.TaskKinds;
import io.dunlin.swarm.service.stored.TaskCodec;
import io.dunlin.swarm.tasks.AgentEnvironment;
import io.dunlin.swarm.tasks.Assignment;
import io.dunlin.swarm.tasks.Assignment.Origin;
import io.dunlin.swarm.tasks.SecretCache;
import io.dunlin.swarm.tasks.TaskReports;
import io.dunlin.swarm.tasks.supervisor.TaskSupervisor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the tasks on this node with its assignments. Each round has these steps:
 * <ol>
 *   <li>Pass changes on to the existing supervisors, and stop the tasks that are no longer wanted.
 *   <li>Let the runners stop the tasks that have no supervisor, and report those as stopped.
 *   <li>Create a {@link TaskSupervisor} for each new task.
 *   <li>Delete the logs of the tasks that have left the history.
 * </ol>
 *
 * <p>One thread runs the rounds. The lock is not held while a runner is called, so {@link #close} never waits for one.
 */
final class LocalTasks {
    private static final PrintableLog LOG = PrintableLog.of(LocalTasks.class);

    private final ClusterMember member;
    private final ReadyRunners runners;
    private final TaskCleaner cleaner;
    private final TaskReports reports;
    private final AgentEnvironment environment;
    private final Runnable onChanged;

    // The following fields are guarded by this.
    private final Map<String, Local> tasks = new LinkedHashMap<>();
    private boolean isFirstRound = true;
    private boolean isClosed;

    private static final class Local {
        Origin origin;

        @Nullable
        TaskSupervisor supervisor;

        /** The supervisor that has abandoned the task, until the task has another one. */
        @Nullable
        TaskSupervisor predecessor;

        ServicePorts ports = ServicePorts.NONE;

        /** The entry from which the ports were parsed. */
        @Nullable
        ServiceEntry service;

        /** Whether the task's supervisor has ended without confirming that the task has stopped. */
        volatile boolean isAbandoned;

        /** Whether the task has been recorded as lost, so that its supervisor does not protect it from a sweep. */
        boolean isLost;

        /** Whether the task is left to the next sweep. */
        boolean isOrphan;

        /** The last report that was made without a supervisor, so that each is sent only once. */
        String reported = "";

        Local(Origin origin) {
            this.origin = origin;
        }

        void readPorts(ServiceEntry latest) {
            if (!latest.equals(service)) {
                ports = ServicePorts.of(latest);
                service = latest;
            }
        }

        boolean isSupervised() {
            return supervisor != null && supervisor.isAlive() && !isAbandoned;
        }
    }

    /**
     * Creates an instance without tasks.
     *
     * @param onChanged called on any thread when another round is needed
     */
    LocalTasks(
            ClusterMember member,
            ReadyRunners runners,
            TaskCleaner cleaner,
            TaskReports reports,
            AgentEnvironment environment,
            Runnable onChanged) {
        this.member = member;
        this.runners = runners;
        this.cleaner = cleaner;
        this.reports = reports;
        this.environment = environment;
        this.onChanged = onChanged;
    }

    /**
     * Runs one round.
     *
     * @param assigned the tasks in the view, or none if the node has been removed from the swarm
     * @param history the IDs of the finished tasks whose logs must be kept
     */
    void reconcile(NodeView view, List<NodeView.Task> assigned, List<String> history, NodeDescription host) {
        var services = new HashMap<String, ServiceEntry>();
        view.services().forEach(service -> services.put(service.id(), service));
        var round = new Round(view, assigned, services, host);
        var running = new HashSet<String>();
        var kept = new HashSet<>(history);
        synchronized (this) {
            if (isClosed) {
                return;
            }
            update(round);
            kept.addAll(tasks.keySet());
            assigned.stream().filter(LocalTasks::mustRun).forEach(task -> running.add(task.id()));
            tasks.forEach((id, local) -> {
                if (local.isSupervised() && !local.isLost) {
                    running.add(id);
                }
            });
        }
        cleaner.sweep(running, kept);
        synchronized (this) {
            if (isClosed) {
                return;
            }
            for (NodeView.Task task : assigned) {
                Local local = local(task);
                if (local.isOrphan) {
                    reportOrphan(task, local);
                } else if (local.supervisor == null && mustRun(task)) {
                    supervise(round, task, local);
                }
            }
        }
        cleaner.retain(kept);
    }

    private record Round(
            NodeView view, List<NodeView.Task> tasks, Map<String, ServiceEntry> services, NodeDescription host) {
        Optional<ServiceEntry> serviceOf(NodeView.Task task) {
            return Optional.ofNullable(services.get(task.service()));
        }
    }

    private static boolean mustRun(NodeView.Task task) {
        return task.isWanted() && !task.isComplete();
    }

    private Local local(NodeView.Task task) {
        Origin origin = isFirstRound ? Origin.INHERITED : Origin.NEW;
        return tasks.computeIfAbsent(task.id(), _ -> new Local(task.isStarted() ? Origin.STARTED : origin));
    }

    private void update(Round round) {
        Set<String> assigned = round.tasks().stream().map(NodeView.Task::id).collect(Collectors.toSet());
        tasks.entrySet()
                .removeIf(each ->
                        !assigned.contains(each.getKey()) && !each.getValue().isSupervised());
        tasks.forEach((id, local) -> {
            if (!assigned.contains(id) && local.supervisor != null) {
                local.supervisor.stop();
            }
        });
        for (NodeView.Task task : round.tasks()) {
            Local local = local(task);
            boolean wasAbandoned = local.isAbandoned;
            if (wasAbandoned) {
                local.isAbandoned = false;
                local.predecessor = local.supervisor;
                local.supervisor = null;
                local.origin = Origin.STARTED;
            }
            if (local.supervisor != null) {
                if (task.isComplete() && local.supervisor.isLost() && !local.isLost) {
                    local.isLost = true;
                    cleaner.requestSweep(runners.all());
                }
                local.supervisor.update(round.view(), task, ports(round, task, local));
            } else if (!task.isWanted() && !local.isOrphan) {
                stopUnsupervised(round, task, local, wasAbandoned);
            }
        }
        isFirstRound = false;
    }

    /** Stops a task that an earlier agent may have started: gracefully if it can be adopted, or else by a sweep. */
    private void stopUnsupervised(Round round, NodeView.Task task, Local local, boolean wasAbandoned) {
        boolean mayRun = local.origin != Origin.NEW && !task.isComplete();
        if (mayRun && !wasAbandoned) {
            supervise(round, task, local);
        }
        local.isOrphan = local.supervisor == null;
        if (local.isOrphan && mayRun) {
            cleaner.requestSweep(runners.all());
        }
    }

    /**
     * Reports an orphan as stopped once its runner has been swept. If the runner is gone, the managers are not kept
     * waiting, and the task is swept when the runner returns.
     */
    private void reportOrphan(NodeView.Task task, Local local) {
        boolean mayRun = local.origin != Origin.NEW
                && !task.isComplete()
                && runnerOf(task)
                        .filter(runner -> !cleaner.isSwept(runner) && !runners.isGone(runner))
                        .isPresent();
        report(task, local, mayRun ? TaskPhase.ENDING : TaskPhase.ENDED, "");
    }

    private Optional<TaskRunner> runnerOf(NodeView.Task task) {
        return TaskCodec.tryRead(task.run()).map(TaskSpec::kind).flatMap(runners::find);
    }

    /** Returns the current ports of a task's service. If they cannot be read, the task keeps the previous ones. */
    private static ServicePorts ports(Round round, NodeView.Task task, Local local) {
        try {
            round.serviceOf(task).ifPresent(local::readPorts);
        } catch (IllegalStateException _) {
            // The network agent reports a service whose settings cannot be read.
        }
        return local.ports;
    }

    private void supervise(Round round, NodeView.Task task, Local local) {
        Optional<ServiceEntry> service = round.serviceOf(task);
        if (service.isEmpty() || round.view().networksOf(task).isEmpty()) {
            return; // The service or its network is being removed.
        }
        try {
            Assignment assignment =
                    Assignment.of(round.view(), task, service.get(), local.origin, member.node(), round.host());
            TaskRunner runner = requireRunner(assignment, local);
            local.readPorts(service.get());
            var added = new TaskSupervisor(assignment, runner, new SecretCache(member), reports, environment, () -> {
                local.isAbandoned = true;
                onChanged.run();
            });
            if (task.isWanted() && environment.startsTasks()) {
                LOG.info(
                        environment.log(),
                        "running a task of service " + assignment.service() + ": " + assignment.spec());
            }
            added.update(round.view(), task, local.ports);
            if (local.predecessor != null) {
                added.inherit(local.predecessor);
            }
            added.start();
            local.supervisor = added;
            local.predecessor = null;
        } catch (RuntimeException e) {
            report(task, local, TaskPhase.FAILED, FailureLog.describe(e));
        }
    }

    private TaskRunner requireRunner(Assignment task, Local local) {
        String kind = task.spec().kind();
        Optional<TaskRunner> runner = runners.find(kind);
        if (runner.isEmpty() && local.reported.isEmpty()) {
            LOG.warn(
                    environment.log(),
                    "a task of service " + task.service() + " may still be running unsupervised, because this"
                            + " node was restarted without a runner for tasks of kind " + kind
                            + ": restart the node with that runner to adopt or stop the task");
        }
        return runner.orElseThrow(() -> new IllegalArgumentException(
                "this node has no runner for tasks of kind " + kind + ": " + TaskKinds.remedy(kind)));
    }

    private void report(NodeView.Task task, Local local, TaskPhase phase, String text) {
        if (!local.reported.equals(phase + text)) {
            local.reported = phase + text;
            reports.report(task.id(), phase, text);
        }
    }

    /** Returns the kinds of the tasks that have a supervisor. */
    synchronized Set<String> kinds() {
        return supervisors().stream().map(TaskSupervisor::kind).collect(Collectors.toSet());
    }

    synchronized Map<String, HealthReport> containerHealth() {
        return supervisors().stream()
                .flatMap(supervisor -> supervisor.containerHealth().stream())
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue, (first, _) -> first));
    }

    private List<TaskSupervisor> supervisors() {
        return tasks.values().stream()
                .filter(Local::isSupervised)
                .flatMap(local -> Optional.ofNullable(local.supervisor).stream())
                .toList();
    }

    /** Makes later rounds do nothing, and returns the supervisors that are still running. Idempotent. */
    synchronized List<TaskSupervisor> close() {
        isClosed = true;
        return supervisors();
    }
}
