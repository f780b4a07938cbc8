package io.dunlin.cluster.raft;

import static io.dunlin.cluster.raft.Entries.MODELS;

import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import java.util.Optional;

/**
 * Breaks a Raft pre-vote livelock. The livelock occurs when one manager has the longest log but an older term, and
 * another has a newer term but a shorter log, so each rejects the other. Other Raft implementations avoid it by
 * adopting the newer term from a rejection (openraft, pull request 1800), but MicroRaft 0.9 does not.
 */
final class PreVotes {
    /**
     * A sentinel for the last log term in a vote request. It is lower than the term of any log, even an empty one, so
     * the vote is always denied.
     */
    private static final int NO_TERM = -1;

    private PreVotes() {}

    /**
     * Makes MicroRaft adopt the newer term from a pre-vote rejection. To do so, converts the rejection into a synthetic
     * vote request that carries the newer term and is always denied.
     *
     * @param term this manager's current term. Its pre-vote request used {@code term + 1}, and ordinary rejections echo
     *     that value, so only a higher term counts as newer
     */
    static Optional<RaftMessage> laterTerm(RaftMessage message, int term) {
        boolean isLater =
                message instanceof PreVoteResponse response && !response.isGranted() && response.getTerm() > term + 1;
        return isLater
                ? Optional.of(MODELS.createVoteRequestBuilder()
                        .setGroupId(message.getGroupId())
                        .setSender(message.getSender())
                        .setTerm(message.getTerm())
                        .setLastLogTerm(NO_TERM)
                        .setLastLogIndex(0)
                        .setSticky(true)
                        .build())
                : Optional.empty();
    }
}
