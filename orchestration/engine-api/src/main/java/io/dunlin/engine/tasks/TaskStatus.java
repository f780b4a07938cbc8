package io.dunlin.engine.tasks;

import io.dunlin.swarm.SwarmService;
import io.dunlin.swarm.SwarmTask;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A task's status in Docker's terms. Proxies send traffic to every task whose state and desired state are both
 * {@code running}, so that holds only for a task that is ready, is not being drained, and is on a node that is up.
 *
 * <p>Docker replaces a failed task, whereas a node restarts it in place. Between two runs, the task's state is therefore
 * {@code failed} while its desired state remains {@code running}.
 *
 * @param error the text that Docker's CLI shows in {@code service ps} and instead of a progress bar; usually empty
 */
record TaskStatus(String desired, String state, String message, String error) {
    private static final String RUNNING = "running";
    private static final String COMPLETE = "complete";
    private static final String SHUTDOWN = "shutdown";
    private static final String FAILED = "failed";
    private static final String STARTED = "started";

    // Scripts search for Docker's words for these two errors.
    private static final Pattern UNPLACED = Pattern.compile("^[0-9]+ of [0-9]+ tasks have no suitable node: (.*)");
    private static final Pattern EXIT = Pattern.compile("^(?:ended with )?exit code (-?[0-9]+)");

    /**
     * Maps a task's status.
     *
     * @param service the task's service; empty if it has been removed
     */
    static TaskStatus of(SwarmTask task, Optional<SwarmService> service, boolean isNodeUp) {
        boolean isJob = service.filter(each -> each.replicas().isJob()).isPresent();
        String goal = isJob ? COMPLETE : RUNNING;
        if (task.isPending()) {
            return new TaskStatus(
                    goal,
                    "pending",
                    "pending task scheduling",
                    UNPLACED.matcher(task.why()).replaceFirst("no suitable node ($1)"));
        }
        if (task.result().isPresent()) {
            return switch (task.result().get()) {
                case COMPLETE -> new TaskStatus(isJob ? COMPLETE : SHUTDOWN, COMPLETE, "finished", "");
                case FAILED -> new TaskStatus(SHUTDOWN, FAILED, STARTED, error(task));
                case SHUTDOWN -> new TaskStatus(SHUTDOWN, SHUTDOWN, SHUTDOWN, "");
            };
        }
        if (!isNodeUp) {
            return new TaskStatus(SHUTDOWN, "orphaned", "node is down", "node " + task.node() + " is down");
        }
        if (service.isEmpty()) {
            return new TaskStatus("remove", RUNNING, "stopping", ""); // "stack rm" waits while it sees this state.
        }
        return switch (task.state()) {
            case ASSIGNED -> new TaskStatus(goal, "assigned", "scheduler assigned task to node", task.why());
            case STARTING ->
                new TaskStatus(
                        goal, "starting", "starting", task.health() == SwarmTask.Health.STARTING ? "" : task.why());
            case RUNNING ->
                new TaskStatus(goal, RUNNING, task.why().isEmpty() ? STARTED : STARTED + "; " + task.why(), "");
            case FAILED -> new TaskStatus(goal, FAILED, STARTED, error(task));
            case COMPLETE, ENDING -> new TaskStatus(SHUTDOWN, SHUTDOWN, "stopping", "");
        };
    }

    private static String error(SwarmTask task) {
        return EXIT.matcher(task.why())
                .replaceFirst(exit -> exit.group(1).equals("0") ? "task: exit (0)" : "task: non-zero exit ($1)");
    }

    /** Returns whether the task takes traffic, or is meant to. Prometheus scrapes every task that has an address. */
    boolean hasAddresses() {
        return !state.equals(COMPLETE) && (desired.equals(RUNNING) || desired.equals(COMPLETE));
    }

    boolean isRunning() {
        return hasAddresses() && state.equals(RUNNING);
    }
}
