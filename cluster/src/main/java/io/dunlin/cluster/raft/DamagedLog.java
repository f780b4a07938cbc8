package io.dunlin.cluster.raft;

import java.io.IOException;

/** A manager's file has lost something that was durable. The manager must not take part with it: it would deny what it has agreed to. */
public final class DamagedLog extends IOException {
    private static final long serialVersionUID = 1;

    private final String file;

    /**
     * Names the damage.
     *
     * @param file the name of the file in the manager's directory, with which the message starts; empty for the directory itself
     * @param finding the rest of the sentence, such as "is missing"
     */
    public DamagedLog(String file, String finding) {
        super(file + " " + finding);
        this.file = file;
    }

    public String file() {
        return file;
    }

    /** Whether the finding concerns the vote, which {@link ForceNewCluster#takeOver} can do without. */
    public boolean isOfVote() {
        return file.equals(Vote.FILE);
    }
}
