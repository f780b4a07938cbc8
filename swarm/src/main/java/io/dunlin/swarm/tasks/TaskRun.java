package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.lb.Backend;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceStatus.BackendStatus;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Monitors a single execution of a task, from start to exit:
 * <ol>
 *   <li>Wait until the task listens on its service's ports.
 *   <li>Register the task as a service backend, and wait until its health check passes.
 *   <li>Wait until the task exits or is asked to stop. If the node rejoins the network in the meantime, reattach the
 *       task.
 *   <li>If the task was asked to stop, drain it: stop sending it new connections, and wait for the open ones to close.
 * </ol>
 *
 * @param ports the TCP ports on which the task must listen
 * @param restarts a status message that describes earlier failures, or an empty string. It is reported once the task is
 *     running
 * @param stopRequested completes when the task is asked to stop
 */
record TaskRun(
        AssignedTask order,
        RunningTask task,
        Set<Integer> ports,
        TaskNetwork network,
        TaskReports reports,
        Host host,
        String restarts,
        CompletableFuture<Void> stopRequested) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration SLOW_POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration NETWORK_POLL_INTERVAL = Duration.ofSeconds(2);

    /**
     * The slow startup threshold. If a task takes longer than this to start, its status message reports what it is
     * waiting for.
     */
    private static final Duration SLOW_START = Duration.ofSeconds(5);

    /**
     * The startup timeout. A task that is not ready by then is reported as failed, although it may still become ready
     * later.
     */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /** The time allowed for a task's draining state to propagate to all nodes. */
    private static final Duration PROPAGATION_DELAY = Duration.ofSeconds(1);

    /** The maximum drain timeout that a network accepts. */
    private static final Duration MAX_DRAIN = Duration.ofHours(24);

    private static final int NO_SUCH_PROGRAM = 127;

    /**
     * The result of one execution of a task.
     *
     * @param isFinal whether the task is finished and must not be restarted
     * @param message a human-readable reason
     */
    record Outcome(boolean isFinal, String message) {}

    /** Blocks until the task has exited, or has been drained and must be stopped. */
    Outcome watch() throws InterruptedException, IOException {
        await(this::startupWaitReason);
        if (!isOver()) {
            registerBackend();
            long registeredAt = host.nanoClock().getAsLong();
            await(() ->
                    isHealthy(registeredAt) ? Optional.empty() : Optional.of("waiting for the health check to pass"));
        }
        if (!isOver()) {
            reports.report(order.id(), TaskPhase.RUNNING, restarts);
        }
        String error = "";
        while (!isOver()) {
            try {
                var _ = CompletableFuture.anyOf(task.ended(), stopRequested)
                        .get(NETWORK_POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                String now = reattach();
                if (!now.equals(error)) {
                    reports.report(order.id(), TaskPhase.RUNNING, now);
                    error = now;
                }
            } catch (ExecutionException e) {
                return new Outcome(false, "cannot monitor the task: " + e.getCause());
            }
        }
        if (task.ended().isDone()) {
            return outcome(task.ended().join());
        }
        drain();
        return new Outcome(true, "");
    }

    private boolean isOver() {
        return stopRequested.isDone() || task.ended().isDone();
    }

    private interface ReadinessCheck {
        /** Returns what the task is still waiting for; empty if it is ready. */
        Optional<String> waitReason() throws IOException;
    }

    private void await(ReadinessCheck obstacle) throws InterruptedException, IOException {
        long begin = host.nanoClock().getAsLong();
        TaskPhase reported = TaskPhase.ASSIGNED;
        for (Optional<String> now = obstacle.waitReason(); !isOver() && now.isPresent(); now = obstacle.waitReason()) {
            long elapsed = host.nanoClock().getAsLong() - begin;
            TaskPhase phase = elapsed > START_TIMEOUT.toNanos()
                    ? TaskPhase.FAILED
                    : elapsed > SLOW_START.toNanos() ? TaskPhase.STARTING : reported;
            if (phase != reported) {
                reports.report(order.id(), phase, now.get());
                reported = phase;
            }
            host.pause().sleep(elapsed > SLOW_START.toNanos() ? SLOW_POLL_INTERVAL : POLL_INTERVAL);
        }
    }

    private Optional<String> startupWaitReason() throws IOException {
        if (!isAttached(network.get())) {
            return Optional.of("waiting for the task to attach to its network");
        }
        return task.listens(ports)
                ? Optional.empty()
                : Optional.of("waiting for the task to listen on TCP port "
                        + String.join(
                                ", ",
                                ports.stream().map(String::valueOf).sorted().toList()));
    }

    private boolean isAttached(OverlayNetwork now) {
        return now.endpoints().stream()
                .anyMatch(endpoint -> endpoint.spec().name().equalsIgnoreCase(task.endpoint()));
    }

    /**
     * Reattaches the task if the node has left and rejoined its network, which happens when the network's settings
     * change. Returns an error message, or an empty string on success.
     */
    private String reattach() {
        try {
            OverlayNetwork now = network.get();
            if (!isAttached(now)) {
                task.returnTo(now);
            }
            if (isAttached(now) && backend().isEmpty()) {
                registerBackend();
            }
            return "";
        } catch (IOException | RuntimeException e) {
            return "cannot reattach the task to its network: " + FailureLog.describe(e); // The next poll retries.
        }
    }

    private Outcome outcome(int code) {
        TaskSpec.Restart restart = order.spec().restart();
        if (restart == TaskSpec.Restart.NONE || restart == TaskSpec.Restart.ON_FAILURE && code == 0) {
            return new Outcome(true, "exit code " + code);
        }
        boolean isMissing = code == NO_SUCH_PROGRAM && order.spec().kind().equals(TaskSpec.PROGRAM);
        return new Outcome(
                false, "ended with exit code " + code + (isMissing ? " (program not found on this node)" : ""));
    }

    // ------------------------------------------------------------------ service membership

    private void registerBackend() throws IOException {
        network.get().services().assign(task.endpoint(), List.of(order.service()));
    }

    private Optional<BackendStatus> backend() throws IOException {
        return network.get().services().status(order.service()).stream()
                .flatMap(service -> service.backends().stream())
                .filter(backend -> backend.name().equalsIgnoreCase(task.endpoint()))
                .findFirst();
    }

    /**
     * Returns whether the task has passed its health check. A new backend is assumed healthy until its first check
     * fails, so this method returns false until the first check has had time to complete.
     */
    private boolean isHealthy(long registeredAt) throws IOException {
        Duration first = network.get().services().status(order.service()).stream()
                .flatMap(service -> Stream.ofNullable(service.spec().health()))
                .map(HealthCheck::timeout)
                .findFirst()
                .orElse(Duration.ZERO);
        return host.nanoClock().getAsLong() - registeredAt >= first.toNanos()
                && backend()
                        .filter(backend -> backend.state() == Backend.State.HEALTHY)
                        .isPresent();
    }

    /**
     * Drains the task. First waits until all nodes have stopped sending it new connections, and then until its open
     * connections have closed.
     */
    private void drain() throws InterruptedException {
        Duration grace = order.spec().stopGrace();
        if (grace.isZero()) {
            return;
        }
        try {
            network.get()
                    .services()
                    .drain(task.endpoint(), Collections.min(List.of(grace.plus(PROPAGATION_DELAY), MAX_DRAIN)));
        } catch (IOException | IllegalStateException | IllegalArgumentException e) {
            return; // The task is not a backend of its service yet.
        }
        long end = host.nanoClock().getAsLong() + grace.toNanos();
        host.pause().sleep(grace.compareTo(PROPAGATION_DELAY) < 0 ? grace : PROPAGATION_DELAY);
        while (!task.isIdle() && !task.ended().isDone() && host.nanoClock().getAsLong() < end) {
            host.pause().sleep(POLL_INTERVAL);
        }
    }
}
