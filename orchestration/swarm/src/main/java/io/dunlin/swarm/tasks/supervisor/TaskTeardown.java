package io.dunlin.swarm.tasks.supervisor;

import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.tasks.Assignment;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Stops a task and releases its networks, and handles the failures of both. Confined to the supervisor's thread. Once the
 * supervisor has been released, a failure throws {@link InterruptedException} and is not reported.
 */
record TaskTeardown(
        Assignment assignment, TaskExecution execution, TaskRun.Context context, BooleanSupplier isShuttingDown) {
    private static final PrintableLog LOG = PrintableLog.of(TaskTeardown.class);
    private static final Duration STOP_RETRY_INTERVAL = Duration.ofMillis(500);

    /** The maximum number of attempts to stop a task during host shutdown. */
    private static final int MAX_STOP_ATTEMPTS = 3;

    /**
     * Stops a task that may exist without a handle. Returns false if the runner cannot confirm that it has stopped. A
     * runner need not implement adoption, so an empty result proves nothing about an inherited task.
     *
     * @param hasStarted whether this supervisor has adopted the task, or has tried to start it
     */
    boolean stopLeftover(boolean hasStarted) throws InterruptedException {
        try {
            boolean isFound = execution.adopt().isPresent();
            end();
            return isFound || hasStarted || !assignment.isInherited();
        } catch (IOException | RuntimeException e) {
            context.wakeup().requireOpen();
            log("cannot be stopped gracefully", e);
            return false;
        }
    }

    /**
     * Stops the task, retrying until that succeeds. A task must not be reported as stopped while it is still running,
     * because the managers would start it again on another node.
     */
    void end() throws InterruptedException {
        for (int tries = 1; ; tries++) {
            context.wakeup().requireOpen();
            try {
                execution.end();
                return;
            } catch (IOException | RuntimeException e) {
                context.wakeup().requireOpen();
                if (tries == 1) {
                    log("cannot be stopped", e);
                }
                if (isShuttingDown.getAsBoolean() && tries >= MAX_STOP_ATTEMPTS) {
                    throw new InterruptedException("the task is still running");
                }
                TaskPhase phase = context.isStopRequested().getAsBoolean() ? TaskPhase.ENDING : TaskPhase.FAILED;
                context.status().report(phase, "cannot stop the task: " + e.getMessage());
                context.host().pause().sleep(STOP_RETRY_INTERVAL);
            }
        }
    }

    void leaveNetworks() throws InterruptedException {
        try {
            context.attachments().leave();
        } catch (RuntimeException e) {
            context.wakeup().requireOpen();
            log("cannot leave its networks", e);
        }
    }

    private void log(String problem, Exception cause) {
        LOG.warn(
                context.environment().log(),
                "task " + assignment.name() + " " + problem + ": " + FailureLog.describe(cause));
    }
}
