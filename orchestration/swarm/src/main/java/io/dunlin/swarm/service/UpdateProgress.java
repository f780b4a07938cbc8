package io.dunlin.swarm.service;

import io.dunlin.swarm.UpdateStatus;
import java.time.Instant;
import java.util.Optional;

/**
 * The status of a service's latest rolling update or rollback.
 *
 * @param message a human-readable explanation, which never contains the output of a task
 * @param startedMillis when the update began or was resumed, in milliseconds since the epoch
 * @param completedMillis when it completed, in milliseconds since the epoch; 0 if it has not
 */
public record UpdateProgress(UpdateStatus.State state, String message, long startedMillis, long completedMillis)
        implements UpdateStatus {
    public static UpdateProgress begin(boolean isRollback, long nowMillis) {
        return isRollback
                ? new UpdateProgress(State.ROLLBACK_STARTED, "rollback in progress", nowMillis, 0)
                : new UpdateProgress(State.UPDATING, "update in progress", nowMillis, 0);
    }

    public boolean isRollback() {
        return state == State.ROLLBACK_STARTED || state == State.ROLLBACK_PAUSED || state == State.ROLLBACK_COMPLETED;
    }

    public boolean isPaused() {
        return state == State.PAUSED || state == State.ROLLBACK_PAUSED;
    }

    public boolean isCompleted() {
        return state == State.COMPLETED || state == State.ROLLBACK_COMPLETED;
    }

    @Override
    public Instant started() {
        return Instant.ofEpochMilli(startedMillis);
    }

    @Override
    public Optional<Instant> completed() {
        return completedMillis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(completedMillis));
    }
}
