package io.dunlin.cluster.raft;

import java.io.IOException;

/**
 * Thrown when one of a manager's files is corrupt or has lost data that had been synced to disk. The manager must not
 * participate in Raft with that file, because it could contradict its earlier votes and acknowledgments.
 */
public final class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1;

    private final String file;

    /**
     * Creates an exception whose message is the file name followed by a description of the problem.
     *
     * @param file the name of the file in the manager's data directory; empty for the directory itself
     * @param finding the description of the problem, such as "is missing"
     */
    public CorruptLogException(String file, String finding) {
        super(file + " " + finding);
        this.file = file;
    }

    public String file() {
        return file;
    }

    /** Returns whether the corrupt file is the Raft vote file, which {@link ForceNewCluster#takeOver} does not need. */
    public boolean isVoteFile() {
        return file.equals(Vote.FILE);
    }
}
