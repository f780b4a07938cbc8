package io.dunlin.overlay.seeds;

import io.dunlin.overlay.seeds.MemberQuery.Answer;
import io.dunlin.overlay.seeds.SeedRules.Reply;
import io.dunlin.overlay.seeds.SeedRules.Target;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The seeds that have refused this node in the previous attempt. A node need not wait for a slow seed before it founds a
 * cluster, so without this memory, one pause of a seed would let a node with the wrong key start. Immutable.
 */
record RefusingSeeds(Map<Target, Answer> refusals) {
    static final RefusingSeeds NONE = new RefusingSeeds(Map.of());

    static RefusingSeeds among(Collection<Reply> replies) {
        return new RefusingSeeds(replies.stream()
                .filter(reply -> reply.answer() instanceof Answer.Refused || reply.answer() instanceof Answer.Swarm)
                .collect(Collectors.toUnmodifiableMap(Reply::target, Reply::answer)));
    }

    /** Returns a reply's answer, or the earlier refusal if the seed is merely slow now. */
    Answer answerOf(Reply reply) {
        return reply.answer() instanceof Answer.Unresponsive
                ? refusals.getOrDefault(reply.target(), reply.answer())
                : reply.answer();
    }
}
