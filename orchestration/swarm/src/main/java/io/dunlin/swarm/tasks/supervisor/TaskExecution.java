package io.dunlin.swarm.tasks.supervisor;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.tasks.Assignment;
import io.dunlin.swarm.tasks.SecretCache;
import io.dunlin.swarm.tasks.TaskAttachments;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Starts, adopts and ends one task through its runner, and tracks whether the task may exist on the host. Confined to
 * the supervisor's thread, except for {@link #cancel}.
 */
final class TaskExecution {
    private final Assignment assignment;
    private final TaskRunner runner;
    private final TaskAttachments attachments;
    private final SecretCache secrets;
    private final Supervisor threads;
    private @Nullable RunningTask current;

    /** Whether the task may exist although there is no handle for it: it was inherited, or its start has failed. */
    private boolean mayExist;

    private @Nullable Thread starting; // guarded by this
    private boolean isCanceled; // guarded by this

    TaskExecution(
            Assignment assignment,
            TaskRunner runner,
            TaskAttachments attachments,
            SecretCache secrets,
            Supervisor threads) {
        this.threads = threads;
        this.assignment = assignment;
        this.runner = runner;
        this.attachments = attachments;
        this.secrets = secrets;
        this.mayExist = assignment.isInherited();
    }

    /** Takes over the running task of an execution whose thread has ended. */
    void inherit(TaskExecution predecessor) {
        current = predecessor.current;
        mayExist &= current == null;
    }

    /** Returns the task if it exists already, whether it is running or has exited. */
    Optional<RunningTask> adopt() throws IOException, InterruptedException {
        if (current == null && mayExist) {
            current = runner.adopt(order()).orElse(null);
            mayExist = false;
        }
        return Optional.ofNullable(current);
    }

    /** Starts the task. Returns empty if the start was {@linkplain #cancel canceled}. */
    Optional<RunningTask> start() throws IOException, InterruptedException {
        AssignedTask order = order();
        if (!beginStart()) {
            return Optional.empty();
        }
        mayExist = true;
        try {
            current = runner.start(order);
            mayExist = false;
            return Optional.of(current);
        } catch (InterruptedException e) {
            if (isCanceled()) {
                return Optional.empty();
            }
            throw e;
        } finally {
            endStart();
        }
    }

    private AssignedTask order() throws IOException {
        return new AssignedTask(assignment, attachments.join(), secrets, threads);
    }

    /** Interrupts a start that is in progress, such as an image pull, and prevents later ones. Thread-safe. */
    synchronized void cancel() {
        isCanceled = true;
        if (starting != null) {
            starting.interrupt();
        }
    }

    private synchronized boolean isCanceled() {
        return isCanceled;
    }

    private synchronized boolean beginStart() {
        starting = isCanceled ? null : Thread.currentThread();
        return !isCanceled;
    }

    private synchronized void endStart() {
        starting = null;
        if (isCanceled) {
            var _ = Thread.interrupted(); // The interrupt must not cut the task's graceful stop short.
        }
    }

    /** Stops and cleans up the task that was last started or adopted, if that has not been done yet. */
    void end() throws IOException {
        if (current != null) {
            current.end(assignment.spec().stopGrace());
            current = null;
        }
    }
}
