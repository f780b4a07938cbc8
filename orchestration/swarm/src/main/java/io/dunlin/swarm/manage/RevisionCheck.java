package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Revisions;
import io.dunlin.swarm.Revision;
import io.dunlin.swarm.SwarmException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;

/**
 * The condition of an update that an object has not been changed.
 *
 * @param object the object's kind and name, for the error message
 * @param expected the revision index that the caller has read
 */
record RevisionCheck(String object, long expected) {
    /** The revision that a worker reports, which knows none. */
    static final Revisions.Entry UNKNOWN = new Revisions.Entry(1, 0, 0);

    private static final int MAX_ATTEMPTS = 10;
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    static Revision describe(Revisions.Entry entry) {
        return new Revision(
                entry.index(),
                Instant.ofEpochMilli(entry.createdMillis()),
                Instant.ofEpochMilli(entry.updatedMillis()));
    }

    /**
     * Throws unless this manager's replica has the expected index. If the index is lower, the replica gets some time to
     * catch up, because the caller may have read the object from another manager.
     */
    void await(ClusterStore manager, Host host, Function<ClusterState, Revisions.Entry> revision) throws IOException {
        long index = manager.read(revision).index();
        for (int attempt = 1; index < expected && attempt < MAX_ATTEMPTS; attempt++) {
            host.pause(RETRY_DELAY);
            index = manager.read(revision).index();
        }
        require(index);
    }

    void require(long index) {
        if (index != expected) {
            throw new SwarmException(
                    SwarmException.Reason.OUT_OF_SEQUENCE,
                    "update out of sequence: " + object + " has version " + index + ", not " + expected
                            + ": read it and try again");
        }
    }
}
