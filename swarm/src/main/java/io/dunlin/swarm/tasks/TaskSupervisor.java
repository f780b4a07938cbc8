package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one task running on this node until the task is asked to stop. Whenever a {@link TaskRun} fails, the task is
 * restarted with exponential backoff. Runs on its own thread.
 */
final class TaskSupervisor {
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(500);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

    /** The task uptime after which the restart backoff is reset. */
    private static final Duration BACKOFF_RESET = Duration.ofSeconds(10);

    /** The maximum number of attempts to stop a task during host shutdown. */
    private static final int MAX_STOP_ATTEMPTS = 3;

    private final Assignment assignment;
    private final TaskNetwork network;
    private final TaskRunner runner;
    private final TaskReports reports;
    private final Host host;
    private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();
    private final Thread thread;

    // The following fields are guarded by this.
    private boolean isInterruptible;
    private boolean isShuttingDown;
    private boolean isComplete;
    private boolean isReleased;

    /**
     * A task that is assigned to this node.
     *
     * @param service the name of the task's service
     * @param ports the TCP ports on which the task must listen
     */
    record Assignment(String id, String service, int slot, TaskSpec spec, Set<Integer> ports, SecretCache secrets) {}

    /**
     * Creates the supervisor, which does nothing until {@link #start} is called.
     *
     * @param onStopped called after the task has stopped and has been cleaned up
     */
    TaskSupervisor(
            Assignment assignment,
            TaskNetwork network,
            TaskRunner runner,
            TaskReports reports,
            Host host,
            Runnable onStopped) {
        this.assignment = assignment;
        this.network = network;
        this.runner = runner;
        this.reports = reports;
        this.host = host;
        this.thread = Thread.ofVirtual().name("dunlin-task-" + assignment.id()).unstarted(() -> {
            if (run()) {
                onStopped.run();
            }
        });
    }

    String kind() {
        return runner.kind();
    }

    void start() {
        thread.start();
    }

    /** Asks the task to stop, without waiting for it. */
    void stop() {
        synchronized (this) {
            if (stopRequested.complete(null) && !(isComplete && isShuttingDown)) {
                reports.report(assignment.id(), TaskPhase.ENDING, "");
            }
            if (isInterruptible) {
                thread.interrupt();
            }
        }
    }

    /**
     * Stops the task for a host shutdown. A task that has already completed stays in the {@code COMPLETE} phase, so
     * that it is not run again on another node.
     */
    void stopForShutdown() {
        synchronized (this) {
            isShuttingDown = true;
        }
        stop();
    }

    /** Stops supervising the task but leaves it running. */
    void release() {
        synchronized (this) {
            isReleased = true;
            thread.interrupt();
        }
    }

    void join() throws InterruptedException {
        thread.join();
    }

    private synchronized boolean isShuttingDown() {
        return isShuttingDown;
    }

    private synchronized boolean isReleased() {
        return isReleased;
    }

    // ------------------------------------------------------------------ the supervisor's thread

    /** Supervises the task. Returns whether the task has stopped permanently, so that its state can be discarded. */
    private boolean run() {
        Duration backoff = INITIAL_BACKOFF;
        var crashes = new CrashLoop();
        try {
            while (!stopRequested.isDone()) {
                long begin = host.nanoClock().getAsLong();
                TaskRun.Outcome outcome = runOnce(crashes.describe());
                if (stopRequested.isDone()) {
                    break;
                }
                if (outcome.isFinal()) {
                    complete(outcome.message());
                    stopRequested.get();
                    if (isShuttingDown()) {
                        return false;
                    }
                    break;
                }
                crashes.failed(Duration.ofNanos(host.nanoClock().getAsLong() - begin), outcome.message());
                boolean wasStable = host.nanoClock().getAsLong() - begin > BACKOFF_RESET.toNanos();
                backoff = wasStable ? INITIAL_BACKOFF : backoff;
                reports.report(
                        assignment.id(),
                        TaskPhase.FAILED,
                        outcome.message() + "; restarting in " + backoff.toMillis() + " ms");
                backOff(backoff);
                Duration next = backoff.multipliedBy(2);
                backoff = next.compareTo(MAX_BACKOFF) < 0 ? next : MAX_BACKOFF;
            }
            network.leave();
            reports.report(assignment.id(), TaskPhase.ENDED, "");
            return true;
        } catch (InterruptedException e) {
            return false; // The supervisor was closed without stopping the task, or the task could not be stopped.
        } catch (ExecutionException e) {
            throw new IllegalStateException("the stop request never completes exceptionally", e);
        }
    }

    private synchronized void complete(String text) {
        isComplete = true;
        reports.report(assignment.id(), TaskPhase.COMPLETE, text);
    }

    /** Sleeps before a restart. A stop request ends the sleep early. */
    private void backOff(Duration delay) throws InterruptedException {
        if (!beginInterruptible()) {
            return;
        }
        try {
            host.pause().sleep(delay);
        } catch (InterruptedException e) {
            if (isReleased()) {
                throw e;
            }
        } finally {
            endInterruptible();
        }
    }

    /** Allows a stop request to interrupt this thread. Returns false if a stop has already been requested. */
    private synchronized boolean beginInterruptible() {
        isInterruptible = !stopRequested.isDone();
        return isInterruptible;
    }

    private synchronized void endInterruptible() {
        isInterruptible = false;
        if (!isReleased) {
            // Clear the interrupt caused by a stop request; the request itself is already recorded in stopRequested.
            var _ = Thread.interrupted();
        }
    }

    /** Runs the task once, and returns after it has been stopped and cleaned up. */
    private TaskRun.Outcome runOnce(String restarts) throws InterruptedException {
        reports.report(assignment.id(), TaskPhase.STARTING, "");
        @Nullable RunningTask task = null;
        TaskRun.Outcome outcome;
        try {
            var ordered = new AssignedTask(
                    assignment.id(),
                    assignment.service(),
                    assignment.slot(),
                    assignment.spec(),
                    network.get(),
                    assignment.secrets());
            task = start(ordered);
            outcome = new TaskRun(ordered, task, assignment.ports(), network, reports, host, restarts, stopRequested)
                    .watch();
        } catch (IOException | RuntimeException e) {
            outcome = new TaskRun.Outcome(
                    false, e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
        }
        if (task != null) {
            stop(task);
        }
        return outcome;
    }

    private RunningTask start(AssignedTask ordered) throws IOException, InterruptedException {
        if (!beginInterruptible()) {
            throw new IOException("the task was stopped before it started");
        }
        try {
            return runner.start(ordered);
        } catch (InterruptedException e) {
            if (isReleased()) {
                throw e;
            }
            throw new IOException("the task was stopped while it was starting", e);
        } finally {
            endInterruptible();
        }
    }

    /**
     * Stops a task, retrying until that succeeds. A task must not be reported as stopped while it is still running,
     * because the managers would start it again on another node.
     */
    private void stop(RunningTask task) throws InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                task.end(assignment.spec().stopGrace());
                return;
            } catch (IOException | RuntimeException e) {
                if (isReleased() || isShuttingDown() && tries >= MAX_STOP_ATTEMPTS) {
                    throw new InterruptedException("the task is still running");
                }
                reports.report(
                        assignment.id(),
                        stopRequested.isDone() ? TaskPhase.ENDING : TaskPhase.FAILED,
                        "cannot stop the task: " + e.getMessage());
                host.pause().sleep(INITIAL_BACKOFF);
            }
        }
    }
}
