package io.dunlin.cluster.raft;

import java.util.List;

/**
 * Whether enough managers are there to decide.
 *
 * @param voting all that have a vote
 * @param silent those of them that have not been heard for a while
 */
public record Quorum(List<Peer> voting, List<Peer> silent) {
    public Quorum {
        voting = List.copyOf(voting);
        silent = List.copyOf(silent);
    }

    /** Votes that a new leader needs: more than half. One that leads an even number already goes on with half of them. */
    public int needed() {
        return voting.size() / 2 + 1;
    }

    public boolean isThere() {
        return voting.size() - silent.size() >= needed();
    }
}
