package io.dunlin.cluster.raft;

import java.io.IOException;

/**
 * Thrown when a manager's file has lost data that was durable. The manager must not participate in Raft with it,
 * because it could contradict its earlier votes and acknowledgments.
 */
public final class DamagedLog extends IOException {
    private static final long serialVersionUID = 1;

    private final String file;

    /**
     * Creates the exception.
     *
     * @param file the name of the file in the manager's directory, with which the message starts; empty for the
     *     directory itself
     * @param finding the rest of the sentence, such as "is missing"
     */
    public DamagedLog(String file, String finding) {
        super(file + " " + finding);
        this.file = file;
    }

    public String file() {
        return file;
    }

    /** Returns whether the damaged file is the vote, which {@link ForceNewCluster#takeOver} does not need. */
    public boolean isVoteFile() {
        return file.equals(Vote.FILE);
    }
}
