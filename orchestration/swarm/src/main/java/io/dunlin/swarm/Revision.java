package io.dunlin.swarm;

import java.time.Instant;

/**
 * The version of a swarm object, for optimistic concurrency control: an update that names the index that it has read
 * fails if the object has been changed since.
 *
 * @param index a positive number that is the same on every manager. It grows with every change by a user, but not with
 *     the scheduler's progress. The index of a task grows with its status.
 * @param created when the object was created
 * @param updated when the object was last changed
 */
public record Revision(long index, Instant created, Instant updated) {
    public Revision {
        if (index < 1) {
            throw new IllegalArgumentException("revision index " + index + ": expected a positive number");
        }
    }

    /** Returns the revision of an object that has not been changed since it was created. */
    static Revision first(Instant created) {
        return new Revision(1, created, created);
    }
}
