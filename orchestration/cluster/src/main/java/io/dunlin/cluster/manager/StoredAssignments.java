package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.ClusterState;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;

/**
 * The assignments from which a {@link Worker} restarts, and the state format level that it has announced to its
 * managers. Thread-safe.
 */
record StoredAssignments(WorkerFiles files) {
    private static final String ASSIGNMENTS = "news";
    private static final String LEVEL = "level";
    private static final byte[] NEWEST_LEVEL =
            new ByteWriter().int32(ClusterState.NEWEST_LEVEL).toBytes();

    /** Writes the files of a node that has just joined. The managers know its level from the join request. */
    void create() throws IOException {
        files.write(LEVEL, NEWEST_LEVEL);
    }

    /** Returns the stored assignments, or empty if there are none or they cannot be decoded. */
    Optional<Assignments> read() throws IOException {
        return files.read(ASSIGNMENTS).flatMap(StoredAssignments::decode);
    }

    private static Optional<Assignments> decode(byte[] bytes) {
        try {
            return Optional.of(Assignments.read(bytes));
        } catch (MalformedBytesException e) {
            // The file is corrupt or from another version. The managers send the assignments again.
            return Optional.empty();
        }
    }

    /** Stores new assignments, at once unless they {@linkplain Assignments#mayBeStoredLater may be stored later}. */
    void replace(Optional<Assignments> before, Assignments now) {
        if (before.filter(now::mayBeStoredLater).isPresent()) {
            files.writeLater(ASSIGNMENTS, now::toBytes);
            return;
        }
        if (before.filter(earlier -> Collections.disjoint(
                        earlier.view().managers(), now.view().managers()))
                .isPresent()) {
            // The swarm may have been restored from a backup that predates this node's upgrade.
            files.writeEventually(LEVEL, new byte[0]);
        }
        files.writeEventually(ASSIGNMENTS, now.toBytes());
        files.discardIfOutdated(
                ASSIGNMENTS,
                outdated -> decode(outdated)
                        .filter(earlier -> now.hasStartedTaskSince(earlier) || now.hasNewRulesSince(earlier))
                        .isPresent());
    }

    boolean isLevelAnnounced() throws IOException {
        return Arrays.equals(files.read(LEVEL).orElse(new byte[0]), NEWEST_LEVEL);
    }

    void onLevelAnnounced() {
        files.writeEventually(LEVEL, NEWEST_LEVEL);
    }
}
