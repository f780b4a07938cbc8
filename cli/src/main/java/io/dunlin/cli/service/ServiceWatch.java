package io.dunlin.cli.service;

import io.dunlin.cli.service.Convergence.Converged;
import io.dunlin.cli.service.Convergence.Failed;
import io.dunlin.cli.service.Convergence.Waiting;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ServiceTasks;
import io.dunlin.daemon.api.reply.ServicesReply.Service;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.request.ServiceRequests.InspectService;
import io.dunlin.daemon.api.request.ServiceRequests.ListTasks;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.swarm.SwarmTask.State;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Polls a service and shows its progress until {@link Convergence} reaches a verdict. It never changes the service. */
public record ServiceWatch(ControlClient node, ProgressDisplay display) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /** How long requests may keep failing. This outlasts the election of a new leader. */
    private static final Duration ERROR_TIMEOUT = Duration.ofSeconds(15);

    /**
     * The end of a wait.
     *
     * @param service the service's last known state
     * @param failure why the service has not converged, or empty if it has
     */
    public record Outcome(Service service, Optional<String> failure) {}

    private record Snapshot(Service service, ServiceTasks summary, TasksReply tasks) {}

    /**
     * Waits for a service that has tasks.
     *
     * @param reply the service's state in the reply to the command
     * @throws IOException if the service has been removed, or the node has stopped answering
     */
    public Outcome await(Service reply, Convergence.Goal goal) throws IOException {
        var convergence = new Convergence(goal, Objects.requireNonNull(reply.tasks()));
        try {
            while (true) {
                Snapshot now = snapshot(reply);
                List<String> details = details(now.tasks());
                switch (convergence.observe(now.summary(), now.tasks(), millis())) {
                    case Waiting(String status) -> display.show(reply.name() + ": " + status, details);
                    case Converged(String status) -> {
                        display.show(reply.name() + ": converged, " + status, details);
                        return new Outcome(now.service(), Optional.empty());
                    }
                    case Failed(String reason) -> {
                        display.show(reply.name() + ": failed", details);
                        return new Outcome(now.service(), Optional.of(reason));
                    }
                }
                pause();
            }
        } finally {
            display.finish();
        }
    }

    private Snapshot snapshot(Service service) throws IOException {
        String id = Objects.requireNonNullElse(service.id(), service.name());
        long deadline = millis() + ERROR_TIMEOUT.toMillis();
        while (true) {
            try {
                // The tasks are read first, so that the update status is never older than a failure that they show.
                TasksReply tasks = node.send(new ListTasks(service.network(), id));
                Service current = node.send(new InspectService(service.network(), id))
                        .services()
                        .getFirst();
                return new Snapshot(current, Objects.requireNonNull(current.tasks()), tasks);
            } catch (BadInput | IOException e) {
                if (millis() >= deadline) {
                    throw new IOException("stopped waiting for service " + service.name() + ": " + OneLine.of(e), e);
                }
                display.show(service.name() + ": retrying: " + OneLine.of(e), List.of());
                pause();
            }
        }
    }

    /** Returns a line for each task. Those that need attention come first, because only some may fit on the screen. */
    private static List<String> details(TasksReply reply) {
        var lines = new ArrayList<String>();
        if (!reply.waitsFor().isEmpty()) {
            lines.add(reply.waitsFor());
        }
        reply.tasks().stream()
                .sorted(Comparator.comparing(
                        task -> task.is(State.RUNNING) || task.is(State.COMPLETE) && !task.hasFailedForGood()))
                .forEach(task -> lines.add(task.name() + " on " + task.node() + ": "
                        + (task.hasFailedForGood() ? "failed" : task.state())
                        + (task.health().isEmpty() || task.health().equals(task.state()) ? "" : ", " + task.health())
                        + (task.upToDate() ? "" : ", outdated")
                        + (task.why().isEmpty() ? "" : ": " + task.why())));
        return lines;
    }

    private static long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private static void pause() throws InterruptedIOException {
        try {
            Thread.sleep(POLL_INTERVAL);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the service");
        }
    }
}
