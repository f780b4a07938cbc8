package io.dunlin.cluster.raft;

import static io.dunlin.cluster.raft.Entries.MODELS;

import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import java.util.Optional;

/**
 * Breaks a pre-vote livelock: the manager with the longest log is rejected for its older term, and the manager with the
 * newer term is rejected for its shorter log. Unlike other implementations (openraft, pull request 1800), MicroRaft 0.9
 * does not adopt the newer term from a rejection.
 */
final class PreVotes {
    /** A last log term that is lower than that of any log, even an empty one, so that no vote is granted. */
    private static final int NO_TERM = -1;

    private PreVotes() {}

    /**
     * Converts a pre-vote rejection with a newer term to a vote request that cannot be granted, which makes MicroRaft
     * adopt that term.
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
