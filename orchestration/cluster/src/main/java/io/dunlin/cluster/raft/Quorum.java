package io.dunlin.cluster.raft;

import java.util.List;

/**
 * The Raft voters and their reachability.
 *
 * @param voting all voters
 * @param unreachable the voters that have not been heard from recently
 */
public record Quorum(List<Peer> voting, List<Peer> unreachable) {
    public Quorum {
        voting = List.copyOf(voting);
        unreachable = List.copyOf(unreachable);
    }

    /**
     * Returns the number of votes needed to elect a leader, which is a majority. If the number of voters is even and at least four, an
     * existing leader needs only half of them to commit.
     */
    public int needed() {
        return voting.size() / 2 + 1;
    }
}
