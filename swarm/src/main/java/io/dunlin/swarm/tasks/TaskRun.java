package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.lb.Backend;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.ServiceStatus.BackendStatus;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.overlay.Troubles;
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
 * One life of a task, from its start to its end:
 *
 * <ol>
 *   <li>wait until it listens on the ports of its service
 *   <li>put it behind the service, and wait until its health check agrees
 *   <li>wait until it ends by itself, or is not wanted any more; meanwhile it gets its network back if that is joined anew
 *   <li>in the latter case give it no new connections, and wait for those that it has
 * </ol>
 *
 * @param ports that it has to listen on by TCP
 * @param restarts what to report about earlier failures once the task runs; empty if there is nothing
 * @param unwanted completes when the task is not wanted any more
 */
record TaskRun(
        OrderedTask order,
        RunningTask task,
        Set<Integer> ports,
        TaskNetwork network,
        TaskReports reports,
        Host host,
        String restarts,
        CompletableFuture<Void> unwanted) {
    private static final Duration LOOK = Duration.ofMillis(20);
    private static final Duration SELDOM_LOOK = Duration.ofMillis(250);
    private static final Duration LOOK_AT_NETWORK = Duration.ofSeconds(2);

    /** A task that takes longer says what it waits for. */
    private static final Duration USUAL_START = Duration.ofSeconds(5);

    /** A task that takes longer counts as one that fails, though it may still come. */
    private static final Duration LONGEST_START = Duration.ofMinutes(1);

    /** The time in which all nodes hear that a task gets no new connections. */
    private static final Duration SPREAD = Duration.ofSeconds(1);

    /** The longest drain that a network accepts. */
    private static final Duration MAX_DRAIN = Duration.ofHours(24);

    private static final int NO_SUCH_PROGRAM = 127;

    /**
     * How a life ended.
     *
     * @param isLast whether the task has done all that was wanted
     * @param text for people
     */
    record Outcome(boolean isLast, String text) {}

    /** Returns when the life has ended, or is to end now. */
    Outcome watch() throws InterruptedException, IOException {
        await(this::obstacle);
        if (!isOver()) {
            serve();
            long served = host.nanoClock().getAsLong();
            await(() -> isHealthy(served) ? Optional.empty() : Optional.of("its health check does not agree yet"));
        }
        if (!isOver()) {
            reports.tell(order.id(), TaskPhase.RUNNING, restarts);
        }
        String trouble = "";
        while (!isOver()) {
            try {
                var _ = CompletableFuture.anyOf(task.ended(), unwanted)
                        .get(LOOK_AT_NETWORK.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                String now = stayInNetwork();
                if (!now.equals(trouble)) {
                    reports.tell(order.id(), TaskPhase.RUNNING, now);
                    trouble = now;
                }
            } catch (ExecutionException e) {
                return new Outcome(false, "it cannot be watched: " + e.getCause());
            }
        }
        if (task.ended().isDone()) {
            return outcome(task.ended().join());
        }
        drain();
        return new Outcome(true, "");
    }

    private boolean isOver() {
        return unwanted.isDone() || task.ended().isDone();
    }

    private interface Obstacle {
        /** Empty: there is none. */
        Optional<String> now() throws IOException;
    }

    private void await(Obstacle obstacle) throws InterruptedException, IOException {
        long begin = host.nanoClock().getAsLong();
        TaskPhase told = TaskPhase.ASSIGNED;
        for (Optional<String> now = obstacle.now(); !isOver() && now.isPresent(); now = obstacle.now()) {
            long passed = host.nanoClock().getAsLong() - begin;
            TaskPhase phase = passed > LONGEST_START.toNanos()
                    ? TaskPhase.FAILED
                    : passed > USUAL_START.toNanos() ? TaskPhase.STARTING : told;
            if (phase != told) {
                reports.tell(order.id(), phase, now.get());
                told = phase;
            }
            host.pause().sleep(passed > USUAL_START.toNanos() ? SELDOM_LOOK : LOOK);
        }
    }

    private Optional<String> obstacle() throws IOException {
        if (!isAttached(network.get())) {
            return Optional.of("it has no network yet");
        }
        return task.listens(ports)
                ? Optional.empty()
                : Optional.of("it does not listen on TCP port "
                        + String.join(
                                ", ",
                                ports.stream().map(String::valueOf).sorted().toList()) + " yet");
    }

    private boolean isAttached(OverlayNetwork now) {
        return now.endpoints().stream()
                .anyMatch(endpoint -> endpoint.spec().name().equalsIgnoreCase(task.endpoint()));
    }

    /** A network that gets other settings is left and joined anew, and knows nothing of its tasks then. Returns why the task could not return; empty if it did. */
    private String stayInNetwork() {
        try {
            OverlayNetwork now = network.get();
            if (!isAttached(now)) {
                task.returnTo(now);
            }
            if (isAttached(now) && backend().isEmpty()) {
                serve();
            }
            return "";
        } catch (IOException | RuntimeException e) {
            return "it cannot return to its network: " + Troubles.describe(e); // the next look tries again
        }
    }

    private Outcome outcome(int code) {
        TaskSpec.Restart restart = order.spec().restart();
        if (restart == TaskSpec.Restart.NONE || restart == TaskSpec.Restart.ON_FAILURE && code == 0) {
            return new Outcome(true, "exit code " + code);
        }
        boolean isMissing = code == NO_SUCH_PROGRAM && order.spec().kind().equals(TaskSpec.PROGRAM);
        return new Outcome(
                false, "it ended with exit code " + code + (isMissing ? ", as this node has no such program" : ""));
    }

    // ------------------------------------------------------------------ its service

    private void serve() throws IOException {
        network.get().services().assign(task.endpoint(), List.of(order.service()));
    }

    private Optional<BackendStatus> backend() throws IOException {
        return network.get().services().status(order.service()).stream()
                .flatMap(service -> service.backends().stream())
                .filter(backend -> backend.name().equalsIgnoreCase(task.endpoint()))
                .findFirst();
    }

    /** A backend counts as healthy until its first check has failed, so nothing is believed before that has had its time. */
    private boolean isHealthy(long served) throws IOException {
        Duration first = network.get().services().status(order.service()).stream()
                .flatMap(service -> Stream.ofNullable(service.spec().health()))
                .map(HealthCheck::timeout)
                .findFirst()
                .orElse(Duration.ZERO);
        return host.nanoClock().getAsLong() - served >= first.toNanos()
                && backend()
                        .filter(backend -> backend.state() == Backend.State.HEALTHY)
                        .isPresent();
    }

    /** Lets connections end: new ones go to other tasks, once all nodes have heard of it. */
    private void drain() throws InterruptedException {
        Duration grace = order.spec().stopGrace();
        if (grace.isZero()) {
            return;
        }
        try {
            network.get().services().drain(task.endpoint(), Collections.min(List.of(grace.plus(SPREAD), MAX_DRAIN)));
        } catch (IOException | IllegalStateException | IllegalArgumentException e) {
            return; // it was behind no service yet
        }
        long end = host.nanoClock().getAsLong() + grace.toNanos();
        host.pause().sleep(grace.compareTo(SPREAD) < 0 ? grace : SPREAD);
        while (!task.isIdle() && !task.ended().isDone() && host.nanoClock().getAsLong() < end) {
            host.pause().sleep(LOOK);
        }
    }
}
