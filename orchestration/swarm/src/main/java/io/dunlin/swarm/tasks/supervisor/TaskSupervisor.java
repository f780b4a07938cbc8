package io.dunlin.swarm.tasks.supervisor;

import io.dunlin.cluster.manager.Wakeup;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.TaskDetails.Health;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Loop;
import io.dunlin.swarm.HealthReport;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.overlay.AddressShortage;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.readiness.ServicePorts;
import io.dunlin.swarm.tasks.AgentEnvironment;
import io.dunlin.swarm.tasks.Assignment;
import io.dunlin.swarm.tasks.SecretCache;
import io.dunlin.swarm.tasks.TaskAttachments;
import io.dunlin.swarm.tasks.TaskReports;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Runs one task on this node until it is complete or is asked to stop, on its own thread:
 * <ol>
 *   <li>Adopt the task if it may exist already. Otherwise, start it, unless this node may be a clone.
 *   <li>Follow it with a {@link TaskRun}, and clean up after it with its {@link TaskTeardown}.
 *   <li>If the {@link RestartPolicy} allows it, wait and return to step 1. Otherwise, report the task as complete.
 * </ol>
 *
 * <p>Two rules keep a task from running too often. A task is first started after its {@code STARTING}
 * report has come back in the node's stored assignments. The managers can thus move a task that a slow node has not
 * acknowledged, and a later agent that finds that record only adopts a task that runs once. A task that has exited for good is cleaned up after its {@code COMPLETE} report has come back,
 * so that until then a later agent can still read its exit code.
 */
public final class TaskSupervisor {
    private static final PrintableLog LOG = PrintableLog.of(TaskSupervisor.class);
    private static final Duration POSTPONE_STEP = Duration.ofSeconds(1);
    private static final int MAX_POSTPONE_STEPS = 5;
    private static final Duration CLONE_POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration INDEFINITELY = Duration.ofDays(1);

    /** How long after the node's start a failure to adopt a task is blamed on the node rather than on the task. */
    private static final Duration ADOPTION_GRACE = Duration.ofMinutes(1);

    /** How long a new task waits for an address. It exceeds the longest default quarantine of its predecessor's. */
    private static final Duration ADDRESS_GRACE = Duration.ofSeconds(75);

    /** How long a shutdown waits for the managers to record a task's result. */
    private static final Duration RESULT_TIMEOUT = Duration.ofSeconds(2);

    private static final int NO_SUCH_PROGRAM = 127;

    private final Assignment assignment;
    private final TaskRunner runner;
    private final AgentEnvironment environment;
    private final TaskExecution execution;
    private final TaskReports reports;
    private final TaskStatus status;
    private final Wakeup wakeup;
    private final TaskRun.Context context;
    private final TaskTeardown teardown;
    private final Loop loop;
    private final long createdAt;

    private volatile ServicePorts ports = ServicePorts.NONE;
    private volatile boolean isViewExtended;
    private volatile boolean isStartRecorded;
    private volatile boolean isResultRecorded;
    private volatile boolean isLost;
    private volatile boolean isUnwanted;
    private volatile boolean isShuttingDown;

    // The following fields are confined to the supervisor's thread.
    private final RestartPolicy policy;
    private final CrashLoop crashes = new CrashLoop();
    private boolean hasBegun;
    private boolean isComplete;
    private boolean hasStarted;
    private int postponements;
    private OptionalLong shortageSince = OptionalLong.empty();

    /** Why the last run has ended, unless it was stopped. It stays with the task in the service's history. */
    private String lastResult = "";

    /**
     * Creates the supervisor, which does nothing until {@link #start} is called.
     *
     * @param onAbandoned called if the supervisor ends without knowing that its task has stopped
     */
    public TaskSupervisor(
            Assignment assignment,
            TaskRunner runner,
            SecretCache secrets,
            TaskReports reports,
            AgentEnvironment environment,
            Runnable onAbandoned) {
        this.assignment = assignment;
        this.runner = runner;
        this.environment = environment;
        TaskAttachments attachments = environment.attachments().apply(assignment);
        this.execution = new TaskExecution(
                assignment, runner, attachments, secrets, environment.host().supervisor());
        this.reports = reports;
        this.status = new TaskStatus(assignment.id(), assignment.failures(), reports);
        this.wakeup = new Wakeup(environment.host());
        this.context = new TaskRun.Context(
                assignment.spec(), () -> ports, this::isStopRequested, attachments, status, wakeup, environment);
        this.teardown = new TaskTeardown(assignment, execution, context, () -> isShuttingDown);
        this.createdAt = environment.now();
        this.policy = new RestartPolicy(assignment, createdAt);
        this.loop = environment.newLoop("dunlin-task-" + assignment.id(), () -> step(onAbandoned));
    }

    public String kind() {
        return runner.kind();
    }

    /**
     * Takes over the running task of a supervisor that has abandoned it, before {@link #start}. A runner that cannot adopt
     * tasks would otherwise start a second instance.
     */
    public void inherit(TaskSupervisor predecessor) {
        execution.inherit(predecessor.execution);
    }

    public void start() {
        loop.start();
    }

    /** Returns whether the task was not found. It may still be running if its runner does not implement adoption. */
    public boolean isLost() {
        return isLost;
    }

    /** Returns the ID and the health of the task's latest container, if it has a check. */
    public Optional<Map.Entry<String, HealthReport>> containerHealth() {
        return status.containerHealth();
    }

    public boolean isAlive() {
        return loop.thread().isAlive();
    }

    /** Applies the task's entry in the node's latest assignments, and its service's current ports. */
    public void update(NodeView view, NodeView.Task task, ServicePorts now) {
        boolean isStarted = task.isStarted() || !view.isExtended(); // A stored view may predate recorded starts.
        if (view.isExtended() && !isViewExtended) {
            status.resend(); // Until the swarm was raised, it dropped the details of reports.
        }
        isViewExtended = view.isExtended();
        if (!task.isWanted()) {
            stop();
        } else if (isStarted != isStartRecorded || task.isComplete() != isResultRecorded || !now.equals(ports)) {
            ports = now;
            isStartRecorded = isStarted;
            isResultRecorded = task.isComplete();
            wakeup.wake();
        }
    }

    /** Tells the supervisor during a shutdown whether its result is recorded, and whether its task is still wanted. */
    public void updateResult(NodeView view) {
        for (NodeView.Task task : view.tasks().orElse(List.of())) {
            if (task.id().equals(assignment.id())) {
                if (!task.isWanted()) {
                    stop();
                }
                isResultRecorded = task.isComplete();
                wakeup.wake();
            }
        }
    }

    /** Asks the task to stop, without waiting for it. */
    public synchronized void stop() {
        if (!isUnwanted) {
            requestStop(() -> isUnwanted = true);
        }
    }

    /**
     * Stops the task for a host shutdown. A task that must not run again is reported as complete rather than as
     * stopped, so that the managers do not replace it.
     */
    public synchronized void stopForShutdown() {
        requestStop(() -> isShuttingDown = true);
    }

    /** Stops the task for a node that leaves its swarm, and so cannot wait for the managers. */
    public synchronized void stopForLeaving() {
        stopForShutdown();
        stop();
    }

    private void requestStop(Runnable mark) {
        if (!isStopRequested()) {
            status.report(TaskPhase.ENDING, "");
        }
        mark.run();
        execution.cancel();
        wakeup.wake();
    }

    private boolean isStopRequested() {
        return isUnwanted || isShuttingDown;
    }

    /** Stops supervising the task but leaves it running. */
    public void release() {
        loop.stop();
        wakeup.close();
    }

    public void join() throws InterruptedException {
        loop.thread().join();
    }

    // ------------------------------------------------------------------ the supervisor's thread

    /**
     * Supervises the task once. A failure or a stray interrupt leaves this object's state half changed, so the next
     * step only hands the task to a new supervisor.
     */
    private boolean step(Runnable onAbandoned) {
        if (!hasBegun) {
            hasBegun = true;
            try {
                if (supervise()) {
                    return false;
                }
            } catch (InterruptedException _) {
                // After a release, there is no next step. In a shutdown, the next agent takes over the task.
                return !isShuttingDown;
            } catch (RuntimeException e) {
                LOG.warn(
                        environment.log(),
                        "task " + assignment.name() + " cannot be supervised: " + FailureLog.describe(e));
            }
        }
        onAbandoned.run();
        return false;
    }

    /** Returns whether the task is known to have stopped. */
    private boolean supervise() throws InterruptedException {
        while (!isStopRequested() && !isComplete) {
            runOnce();
        }
        if (isShuttingDown && policy.runsOnce() && !isComplete) {
            status.countFailure();
            complete("stopped because its node was shut down", new RunResult.Stopped());
        }
        boolean isTransient = teardown.stopLeftover(hasStarted);
        teardown.leaveNetworks();
        await(this::isStopRequested, Optional.empty());
        if (isTransient && (isUnwanted || !isComplete)) {
            status.report(TaskPhase.ENDED, lastResult);
            LOG.info(environment.log(), "a task of service " + assignment.service() + " has stopped on this node");
        }
        return isTransient;
    }

    private void runOnce() throws InterruptedException {
        long begin = environment.now();
        RunResult result = execute();
        wakeup.requireOpen(); // After a release, errors come from the closed node and say nothing about the task.
        Duration uptime = Duration.ofNanos(environment.now() - begin);
        status.setExitCode(result.exitCode());
        postponements = result instanceof RunResult.Postponed ? Math.min(postponements + 1, MAX_POSTPONE_STEPS) : 0;
        switch (result) {
            case RunResult.Stopped() -> {
                teardown.end();
                status.setHealth(Health.NONE);
            }
            case RunResult.Postponed(String reason) -> {
                status.report(TaskPhase.STARTING, reason);
                await(this::isStopRequested, Optional.of(POSTPONE_STEP.multipliedBy(postponements)));
            }
            case RunResult.Exited(int code) when code == 0 && policy.completes() -> complete("exit code 0", result);
            case RunResult.Exited(int code) -> fail(describe(code), result, uptime);
            case RunResult.Failed(String reason) -> fail(reason, result, uptime);
            case RunResult.NotStarted(String reason) -> fail(reason, result, uptime);
        }
    }

    private String describe(int code) {
        boolean isMissing = code == NO_SUCH_PROGRAM && runner.kind().equals(TaskSpec.PROGRAM);
        return (policy.runsOnce() ? "exit code " : "ended with exit code ")
                + code
                + (isMissing ? " (program not found on this node)" : "");
    }

    /** Adopts or starts the task, and follows it until it has to be cleaned up. */
    private RunResult execute() throws InterruptedException {
        Optional<RunningTask> task;
        boolean isAdopted;
        try {
            task = execution.adopt();
            isAdopted = task.isPresent() && !hasStarted;
            if (task.isEmpty() && !environment.startsTasks()) {
                hasStarted = true; // The task was stopped before the agent began, so there is no leftover to sweep.
                stopForShutdown();
                return new RunResult.Stopped();
            }
            while (task.isEmpty() && reports.mayBeClone()) {
                if (isStopRequested()) {
                    return new RunResult.Stopped();
                }
                wakeup.sleep(CLONE_POLL_INTERVAL);
            }
            if (task.isEmpty() && policy.runsOnce() && assignment.origin() == Assignment.Origin.STARTED) {
                isLost = true;
                return new RunResult.Failed("lost when its node restarted");
            }
            task = task.isPresent() ? task : launch();
        } catch (IOException | RuntimeException e) {
            return classify(e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
        }
        if (task.isEmpty()) {
            return new RunResult.Stopped();
        }
        hasStarted = true;
        lastResult = "";
        shortageSince = OptionalLong.empty();
        try {
            return new TaskRun(context, task.get(), isAdopted, crashes.describe()).watch();
        } catch (RuntimeException e) {
            return new RunResult.Failed("cannot monitor the task: " + FailureLog.describe(e));
        }
    }

    private Optional<RunningTask> launch() throws IOException, InterruptedException {
        hasStarted = true;
        status.setHealth(Health.NONE);
        if (postponements == 0) {
            status.report(TaskPhase.STARTING, crashes.describe());
        }
        await(() -> isStartRecorded || isStopRequested(), Optional.empty());
        return execution.start();
    }

    /**
     * Decides whether a failure to adopt or start the task counts against it. It does not while the runner or the
     * managers are unavailable or the node's disk is full, because an outage would otherwise use up the restart attempts of every task. Nor does
     * it while the task waits for an address, because the quarantine would otherwise pause a rolling update.
     */
    private RunResult classify(String error) throws InterruptedException {
        wakeup.requireOpen();
        if (isStopRequested()) {
            return new RunResult.Stopped();
        }
        Optional<String> outage = runner.waitsFor();
        if (outage.isPresent()) {
            return new RunResult.Postponed(outage.get());
        }
        if (AddressShortage.isCauseOf(error)) {
            long since = shortageSince.orElse(environment.now());
            shortageSince = OptionalLong.of(since);
            if (environment.now() - since < ADDRESS_GRACE.toNanos()) {
                return new RunResult.Postponed(error);
            }
        }
        boolean isEarly = environment.now() - createdAt < ADOPTION_GRACE.toNanos();
        return !reports.areManagersAvailable() || !reports.canStore() || !hasStarted && isEarly
                ? new RunResult.Postponed(error)
                : new RunResult.NotStarted(error);
    }

    private void fail(String reason, RunResult result, Duration uptime) throws InterruptedException {
        status.countFailure();
        lastResult = reason;
        if (policy.runsOnce() && !(result instanceof RunResult.NotStarted)) {
            complete(reason, result);
            return;
        }
        Optional<Duration> delay = policy.nextAttempt(environment.now(), uptime);
        if (delay.isEmpty()) {
            complete(reason + "; not restarted: the limit of " + policy.maxAttempts() + " restarts is reached", result);
            return;
        }
        teardown.end();
        crashes.failed(uptime, reason);
        status.report(
                TaskPhase.FAILED, reason + "; restarting in " + delay.get().toMillis() + " ms");
        await(this::isStopRequested, delay);
    }

    private void complete(String text, RunResult result) throws InterruptedException {
        lastResult = text;
        isComplete = true;
        boolean hasExited = result instanceof RunResult.Exited;
        if (!hasExited) {
            teardown.end();
        }
        status.report(TaskPhase.COMPLETE, text);
        await(() -> isResultRecorded || isStopRequested(), Optional.empty());
        await(() -> isResultRecorded || isUnwanted, Optional.of(RESULT_TIMEOUT));
        if (hasExited && !isResultRecorded && !isUnwanted) {
            throw new InterruptedException("the next agent reports the result");
        }
        teardown.end();
    }

    /** Waits until the condition holds or the timeout expires. */
    private void await(BooleanSupplier condition, Optional<Duration> timeout) throws InterruptedException {
        long begin = environment.now();
        wakeup.requireOpen();
        while (!condition.getAsBoolean()) {
            Duration left = timeout.map(time -> time.minusNanos(environment.now() - begin))
                    .orElse(INDEFINITELY);
            if (!left.isPositive()) {
                return;
            }
            wakeup.sleep(left);
        }
    }
}
