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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Keeps one task running on this node until it is not wanted any more: it lives again and again ({@link TaskRun}), with pauses that grow. It has a thread of its own. */
final class TaskSupervisor {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    /** A task that ran for so long is not one that fails again and again. */
    private static final Duration GOOD_WHILE = Duration.ofSeconds(10);

    /** How often a host that is about to stop tries to end a task. */
    private static final int TRIES = 3;

    private final Order order;
    private final TaskNetwork network;
    private final TaskRunner runner;
    private final TaskReports reports;
    private final Host host;
    private final CompletableFuture<Void> unwanted = new CompletableFuture<>();
    private final Thread thread;

    // under this
    private boolean isStarting;
    private boolean isHostEnding;
    private boolean isComplete;
    private boolean isLetGo;

    /**
     * A task that this node is to run.
     *
     * @param service its name
     * @param ports that it has to listen on by TCP
     */
    record Order(String id, String service, int slot, TaskSpec spec, Set<Integer> ports, FetchedSecrets secrets) {}

    /**
     * Describes a task. Nothing happens before {@link #start}.
     *
     * @param after runs when nothing is left of the task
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

    /** The task is not wanted any more. Returns at once. */
    void end() {
        synchronized (this) {
            if (unwanted.complete(null) && !(isComplete && isHostEnding)) {
                reports.tell(order.id(), TaskPhase.ENDING, "");
            }
            if (isStarting) {
                thread.interrupt();
            }
        }
    }

    /** The host is about to stop. What has ended by itself is not to run elsewhere. */
    void endWithHost() {
        synchronized (this) {
            isHostEnding = true;
        }
        end();
    }

    /** Stops to look after the task, which goes on. */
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

    // ------------------------------------------------------------------ on its own thread

    /** Returns whether the task has ended for good. */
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
                        order.id(),
                        TaskPhase.FAILED,
                        outcome.text() + "; it starts again after " + pause.toMillis() + " ms");
                waitUntilUnwanted(pause);
                Duration next = pause.multipliedBy(2);
                pause = next.compareTo(LONGEST_PAUSE) < 0 ? next : LONGEST_PAUSE;
            }
            network.leave();
            reports.tell(order.id(), TaskPhase.ENDED, "");
            return true;
        } catch (InterruptedException e) {
            return false; // it is let go, or could not be ended
        } catch (ExecutionException e) {
            throw new IllegalStateException("nobody completes it so", e);
        }
    }

    private synchronized void complete(String text) {
        isComplete = true;
        reports.tell(order.id(), TaskPhase.COMPLETE, text);
    }

    private void waitUntilUnwanted(Duration longest) throws InterruptedException, ExecutionException {
        try {
            unwanted.get(longest.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            // still wanted
        }
    }

    /** Returns when nothing is left of this life. */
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
        synchronized (this) {
            if (unwanted.isDone()) {
                throw new IOException("it is not wanted any more");
            }
            isStarting = true;
        }
        try {
            return runner.start(ordered);
        } catch (InterruptedException e) {
            if (isLetGo()) {
                throw e;
            }
            throw new IOException("it was not wanted any more", e);
        } finally {
            synchronized (this) {
                isStarting = false;
                if (!isLetGo) {
                    var _ = Thread.interrupted(); // by end(), which is known by now
                }
            }
        }
    }

    /** Ends a task for sure: managers run it elsewhere once they hear that it has ended. */
    private void end(RunningTask task) throws InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                task.end(order.spec().stopGrace());
                return;
            } catch (IOException | RuntimeException e) {
                if (isLetGo() || isHostEnding() && tries >= TRIES) {
                    throw new InterruptedException("it runs on");
                }
                reports.tell(
                        order.id(),
                        unwanted.isDone() ? TaskPhase.ENDING : TaskPhase.FAILED,
                        "it cannot be ended: " + e.getMessage());
                host.pause().sleep(FIRST_PAUSE);
            }
        }
    }
}
