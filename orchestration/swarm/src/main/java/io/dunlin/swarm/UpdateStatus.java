package io.dunlin.swarm;

import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * The progress of a service's latest rolling update or rollback. Only the library implements this interface, and later
 * versions may add methods.
 */
public interface UpdateStatus {
    /** The states of an update, as in Docker. */
    enum State {
        UPDATING,
        /** Too many new tasks have failed. No more tasks are replaced until the service is updated again. */
        PAUSED,
        COMPLETED,
        ROLLBACK_STARTED,
        /** Too many tasks have failed during the rollback. */
        ROLLBACK_PAUSED,
        ROLLBACK_COMPLETED;

        /** Returns Docker's name for this state, such as {@code rollback_started}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    State state();

    /** Returns why the update was paused or rolled back, or an empty string. */
    String message();

    Instant started();

    /** Returns when the update or rollback completed, or empty if it has not. */
    Optional<Instant> completed();
}
