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
 * Keeps one task running on this node until it is asked to stop. Each {@link TaskRun} that fails is followed by a
 * restart, with exponential backoff. Runs on its own thread.
 */
final class TaskSupervisor {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    /** A run that lasts longer than this resets the backoff. */
    private static final Duration GOOD_WHILE = Duration.ofSeconds(10);

    /** The number of attempts to stop a task while the host shuts down. */
    private static final int TRIES = 3;

    private final Order order;
    private final TaskNetwork network;
    private final TaskRunner runner;
    private final TaskReports reports;
    private final Host host;
    private final CompletableFuture<Void> unwanted = new CompletableFuture<>();
    private final Thread thread;

    // The following fields are guarded by this.
    private boolean isInterruptible;
    private boolean isHostEnding;
    private boolean isComplete;
    private boolean isLetGo;

    /**
     * A task that is assigned to this node.
     *
     * @param service the name of the task's service
     * @param ports the TCP ports on which the task must listen
     */
    record Order(String id, String service, int slot, TaskSpec spec, Set<Integer> ports, FetchedSecrets secrets) {}

    /**
     * Creates the supervisor, which does nothing before {@link #start}.
     *
     * @param after runs once the task has stopped and has been cleaned up
     */
    TaskSupervisor(
            Order order, TaskNetwork network, TaskRunner runner, TaskReports reports, Host host, Runnable after) {
        this.order = order;
        this.network = network;
        this.runner = runner;
        this.reports = reports;
        this.host = host;
        this.thread = Thread.ofVirtual().name("dunlin-task-" + order.id()).unstarted(() -> {
            if (run()) {
                after.run();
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
    void end() {
        synchronized (this) {
            if (unwanted.complete(null) && !(isComplete && isHostEnding)) {
                reports.tell(order.id(), TaskPhase.ENDING, "");
            }
            if (isInterruptible) {
                thread.interrupt();
            }
        }
    }

    /**
     * Stops the task because the host shuts down. A completed task stays complete, so that it is not run again on
     * another node.
     */
    void endWithHost() {
        synchronized (this) {
            isHostEnding = true;
        }
        end();
    }

    /** Stops supervising the task, which keeps running. */
    void letGo() {
        synchronized (this) {
            isLetGo = true;
            thread.interrupt();
        }
    }

    void join() throws InterruptedException {
        thread.join();
    }

    private synchronized boolean isHostEnding() {
        return isHostEnding;
    }

    private synchronized boolean isLetGo() {
        return isLetGo;
    }

    // ------------------------------------------------------------------ the supervisor's thread

    /** Supervises the task. Returns whether it has stopped permanently and can be forgotten. */
    private boolean run() {
        Duration pause = FIRST_PAUSE;
        var crashes = new CrashLoop();
        try {
            while (!unwanted.isDone()) {
                long begin = host.nanoClock().getAsLong();
                TaskRun.Outcome outcome = liveOnce(crashes.describe());
                if (unwanted.isDone()) {
                    break;
                }
                if (outcome.isLast()) {
                    complete(outcome.text());
                    unwanted.get();
                    if (isHostEnding()) {
                        return false;
                    }
                    break;
                }
                crashes.failed(Duration.ofNanos(host.nanoClock().getAsLong() - begin), outcome.text());
                boolean wasGood = host.nanoClock().getAsLong() - begin > GOOD_WHILE.toNanos();
                pause = wasGood ? FIRST_PAUSE : pause;
                reports.tell(
                        order.id(), TaskPhase.FAILED, outcome.text() + "; restarting in " + pause.toMillis() + " ms");
                backOff(pause);
                Duration next = pause.multipliedBy(2);
                pause = next.compareTo(LONGEST_PAUSE) < 0 ? next : LONGEST_PAUSE;
            }
            network.leave();
            reports.tell(order.id(), TaskPhase.ENDED, "");
            return true;
        } catch (InterruptedException e) {
            return false; // The task was released, or could not be stopped.
        } catch (ExecutionException e) {
            throw new IllegalStateException("the stop request never completes exceptionally", e);
        }
    }

    private synchronized void complete(String text) {
        isComplete = true;
        reports.tell(order.id(), TaskPhase.COMPLETE, text);
    }

    /** Sleeps before a restart. A stop request ends the sleep early. */
    private void backOff(Duration delay) throws InterruptedException {
        if (!beginInterruptible()) {
            return;
        }
        try {
            host.pause().sleep(delay);
        } catch (InterruptedException e) {
            if (isLetGo()) {
                throw e;
            }
        } finally {
            endInterruptible();
        }
    }

    /** Lets a stop request interrupt this thread. Returns false if the request has already arrived. */
    private synchronized boolean beginInterruptible() {
        isInterruptible = !unwanted.isDone();
        return isInterruptible;
    }

    private synchronized void endInterruptible() {
        isInterruptible = false;
        if (!isLetGo) {
            // Clears the interrupt of a stop request, which has been recorded by now.
            var _ = Thread.interrupted();
        }
    }

    /** Runs the task once, and returns after that run has been stopped and cleaned up. */
    private TaskRun.Outcome liveOnce(String restarts) throws InterruptedException {
        reports.tell(order.id(), TaskPhase.STARTING, "");
        @Nullable RunningTask task = null;
        TaskRun.Outcome outcome;
        try {
            var ordered = new OrderedTask(
                    order.id(), order.service(), order.slot(), order.spec(), network.get(), order.secrets());
            task = start(ordered);
            outcome = new TaskRun(ordered, task, order.ports(), network, reports, host, restarts, unwanted).watch();
        } catch (IOException | RuntimeException e) {
            outcome = new TaskRun.Outcome(
                    false, e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
        }
        if (task != null) {
            end(task);
        }
        return outcome;
    }

    private RunningTask start(OrderedTask ordered) throws IOException, InterruptedException {
        if (!beginInterruptible()) {
            throw new IOException("the task was stopped before it started");
        }
        try {
            return runner.start(ordered);
        } catch (InterruptedException e) {
            if (isLetGo()) {
                throw e;
            }
            throw new IOException("the task was stopped while it was starting", e);
        } finally {
            endInterruptible();
        }
    }

    /**
     * Stops a task, and retries until that succeeds: once the managers learn that it has stopped, they start it
     * elsewhere.
     */
    private void end(RunningTask task) throws InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                task.end(order.spec().stopGrace());
                return;
            } catch (IOException | RuntimeException e) {
                if (isLetGo() || isHostEnding() && tries >= TRIES) {
                    throw new InterruptedException("the task is still running");
                }
                reports.tell(
                        order.id(),
                        unwanted.isDone() ? TaskPhase.ENDING : TaskPhase.FAILED,
                        "cannot stop the task: " + e.getMessage());
                host.pause().sleep(FIRST_PAUSE);
            }
        }
    }
}
