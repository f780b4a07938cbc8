package io.dunlin.engine.logs;

import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmTask;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Optional;

/** One client's position in the log of one task. One thread at a time may use it. */
final class TaskLog {
    private final SwarmTask initial;
    private final LogOptions options;
    private final LineJoiner joiner = new LineJoiner();
    private LogQuery next;
    private boolean isDone;
    private Optional<Failure> failure = Optional.empty();

    /**
     * Why a log could not be read.
     *
     * @param isOfNode whether the task's node is unavailable, so that its other logs cannot be read either
     */
    record Failure(String reason, boolean isOfNode) {
        static Failure unavailable(SwarmTask task) {
            return new Failure("node " + task.node() + " is not available", true);
        }
    }

    /** Creates the position. The option {@code tail} does not apply to a task that is newer than the request. */
    TaskLog(SwarmTask task, LogOptions options, boolean isNew) {
        this.initial = task;
        this.options = options;
        this.next = isNew ? options.fromStart() : options.fromTail();
    }

    /** Returns whether the task has finished and its whole log has been written. */
    boolean isDone() {
        return isDone;
    }

    /** Returns why the last attempt to read the log has failed. */
    Optional<Failure> failure() {
        return failure;
    }

    void fail(Failure cause) {
        failure = Optional.of(cause);
    }

    /**
     * Writes the unread lines. A page is requested only after the previous one has been written, so a slow client slows
     * the requests down. A client that follows a running task is sent an incomplete line only when its end arrives.
     *
     * @throws IOException if the client's connection has failed
     */
    void catchUp(Swarm swarm, SwarmTask task, LogFrames out) throws IOException {
        failure = Optional.empty();
        Optional<LogPage> page;
        do {
            page = fetch(swarm, task);
            if (page.isPresent()) {
                out.write(task, joiner.add(page.get().lines()));
                next = options.fromStart().after(page.get().cursor());
            }
        } while (page.filter(LogPage::hasMore).isPresent());
        isDone = task.result().isPresent() && failure.isEmpty();
        if (isDone || !options.follow()) {
            finish(out);
        }
    }

    /** Writes the incomplete lines, because the log will not be read any further. */
    void finish(LogFrames out) throws IOException {
        out.write(initial, joiner.rest());
    }

    String nodeId() {
        return initial.nodeId();
    }

    private Optional<LogPage> fetch(Swarm swarm, SwarmTask task) {
        try {
            return Optional.of(swarm.logs(task.id(), next));
        } catch (SocketTimeoutException _) {
            fail(Failure.unavailable(task));
        } catch (IOException | IllegalStateException e) {
            boolean isGone = e instanceof SwarmException refusal && refusal.reason() == SwarmException.Reason.NOT_FOUND;
            if (!isGone) { // A task that has left the history has no log.
                fail(new Failure("task " + task.id() + " on node " + task.node() + ": " + e.getMessage(), false));
            }
        }
        return Optional.empty();
    }
}
