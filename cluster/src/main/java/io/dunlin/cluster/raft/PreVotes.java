package io.dunlin.cluster.raft;

import static io.dunlin.cluster.raft.Entries.MODELS;

import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import java.util.Optional;

/**
 * Ends what would go on for ever: the manager with the longest log is refused as it is of an earlier term than another one, which is refused for its log. MicroRaft 0.9 does
 * not take over the later term with the refusal, as others do (openraft, pull request 1800).
 */
final class PreVotes {
    /** Less than that of any entry, and of none: nobody votes for it. */
    private static final int NO_TERM = -1;

    private PreVotes() {}

    /**
     * What a refusal tells beside itself: that there is a later term, as a request for a vote that cannot be given.
     *
     * @param term this manager's own. It asked for the next one, and is refused with that one where the reason is another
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
