package io.dunlin.swarm.service.stored;

import io.dunlin.cluster.state.ServiceEntry;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The status of a service's latest rolling update or rollback. It is stored in the service's settings, so it changes in
 * the same commit as the task specification, and survives a leader change.
 *
 * @param message a human-readable explanation, which never contains the output of a task
 * @param startedMillis when the update began or was resumed, in milliseconds since the epoch
 * @param completedMillis when it completed, in milliseconds since the epoch; 0 if it has not
 */
public record UpdateProgress(State state, String message, long startedMillis, long completedMillis) {
    private static final String STATE = "state";
    private static final String MESSAGE = "message";
    private static final String STARTED = "startedMillis";
    private static final String COMPLETED = "completedMillis";

    /** The states of an update, as in Docker. The names are stored. */
    public enum State {
        UPDATING,
        PAUSED,
        COMPLETED,
        ROLLBACK_STARTED,
        ROLLBACK_PAUSED,
        ROLLBACK_COMPLETED;

        public boolean isRollback() {
            return this == ROLLBACK_STARTED || this == ROLLBACK_PAUSED || this == ROLLBACK_COMPLETED;
        }

        public boolean isPaused() {
            return this == PAUSED || this == ROLLBACK_PAUSED;
        }

        public boolean isCompleted() {
            return this == COMPLETED || this == ROLLBACK_COMPLETED;
        }
    }

    /** Returns the status; empty if the service's latest change replaced no tasks, or the status is unreadable. */
    public static Optional<UpdateProgress> of(ServiceEntry service) {
        return read(service.settings());
    }

    public static Optional<UpdateProgress> read(Map<String, String> settings) {
        String name = ProgressCodec.get(settings, STATE);
        return Arrays.stream(State.values())
                .filter(state -> state.name().equals(name))
                .findFirst()
                .map(state -> new UpdateProgress(
                        state, ProgressCodec.get(settings, MESSAGE), time(settings, STARTED), time(settings, COMPLETED)));
    }

    private static long time(Map<String, String> settings, String name) {
        String text = ProgressCodec.get(settings, name);
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    public static UpdateProgress started(boolean isRollback, long nowMillis) {
        return isRollback
                ? new UpdateProgress(State.ROLLBACK_STARTED, "rollback in progress", nowMillis, 0)
                : new UpdateProgress(State.UPDATING, "update in progress", nowMillis, 0);
    }

    /** Resumes a paused update with a new failure count, or removes the status of a completed one. */
    static void resume(Map<String, String> settings, long nowMillis) {
        read(settings).ifPresent(progress -> {
            if (progress.state.isCompleted()) {
                List.of(STATE, MESSAGE, STARTED, COMPLETED, ProgressCodec.FAILED)
                        .forEach(name -> ProgressCodec.put(settings, name, ""));
            } else if (progress.state.isPaused()) {
                ProgressCodec.put(settings, ProgressCodec.FAILED, "");
                started(progress.state.isRollback(), nowMillis).writeTo(settings);
            }
        });
    }

    public void writeTo(Map<String, String> settings) {
        ProgressCodec.put(settings, STATE, state.name());
        ProgressCodec.put(settings, MESSAGE, message);
        ProgressCodec.put(settings, STARTED, Long.toString(startedMillis));
        ProgressCodec.put(settings, COMPLETED, completedMillis == 0 ? "" : Long.toString(completedMillis));
    }
}
