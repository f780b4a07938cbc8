package io.dunlin.overlay.seeds;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.overlay.seeds.MemberQuery.Answer;
import io.dunlin.overlay.settings.Wording;
import java.net.InetAddress;
import java.util.Collection;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides what follows from the answers in one attempt of a {@link SeedSearch}. It has no state, threads or clock.
 *
 * <ul>
 *   <li>The node joins as soon as a seed responds, unless a running member has its name.
 *   <li>If none responds and the node is a seed itself, it founds a cluster. It need not wait for a slow seed, because
 *       gossip merges their clusters later. It does await the end of the attempt if it has to learn its network.
 *   <li>A connection that is closed without a response counts as a closed port, because a proxy accepts every connection.
 *   <li>A refusal is final in the second attempt in a row. One proves nothing, because the seed may have started between
 *       the questions of an attempt.
 *   <li>A node founds no cluster while a seed refuses it, nor in the attempt after that, which a busy seed may have missed.
 * </ul>
 *
 * @param knowsNetwork whether the node has been given the name of its network
 */
record SeedRules(Wording wording, boolean hasKey, boolean isGuest, boolean knowsNetwork) {
    /**
     * One address of a seed.
     *
     * @param address null if the name does not resolve on this host
     * @param isAdvertised whether this node will advertise that address and port
     */
    record Target(HostPort seed, @Nullable InetAddress address, boolean isAdvertised) {}

    /** An answer. One that is not final says that the target is overdue, and is followed by another. */
    record Reply(Target target, Answer answer, boolean isFinal) {}

    enum Action {
        /** Wait for more answers. */
        WAIT,
        JOIN,
        FOUND,
        /** Begin another attempt. */
        RETRY,
        /** Begin another attempt, for a seed that is there but slow. */
        RETRY_PATIENTLY,
        /** Begin another attempt, in which a refusal is final. */
        CONFIRM_REFUSAL,
        /** End the start, or begin another attempt if the user has asked for a wait. */
        FAIL;

        boolean isRefusal() {
            return this == CONFIRM_REFUSAL || this == FAIL;
        }
    }

    /** An action, and what keeps the node from starting, if anything. */
    record Decision(Action action, String obstacle) {}

    /**
     * Judges the latest reply of each target.
     *
     * @param isComplete whether all seeds are resolved, and all targets have a reply
     * @param isSeed whether one of the targets is this node
     * @param previous how the previous attempt has ended
     */
    Decision decide(Collection<Reply> replies, boolean isComplete, boolean isSeed, Action previous) {
        for (Reply reply : replies) {
            if (reply.answer() instanceof Answer.NameInUse(String reason)) {
                return awaitRemedy(reason, previous);
            }
            if (reply.answer() instanceof Answer.Members || reply.answer() instanceof Answer.Linked) {
                return new Decision(Action.JOIN, "");
            }
        }
        boolean isSlow = replies.stream()
                .anyMatch(reply -> reply.answer() instanceof Answer.Unresponsive
                        && !reply.target().isAdvertised());
        boolean mayFound = isSeed && !isGuest;
        if (!isComplete
                || !((mayFound && (knowsNetwork || !isSlow)) || replies.stream().allMatch(Reply::isFinal))) {
            return new Decision(Action.WAIT, isSlow ? describe(replies) : "");
        }
        String suspicion = null;
        for (Reply reply : replies) {
            HostPort seed = reply.target().seed();
            if (reply.answer() instanceof Answer.Swarm) {
                return refuse(wording.swarmFound(seed), previous);
            }
            if (reply.answer() instanceof Answer.Refused) {
                return refuse(wording.keyRefused(seed, hasKey), previous);
            }
            if (suspicion == null && reply.answer() instanceof Answer.Unintelligible) {
                suspicion = wording.keyRefused(seed, hasKey);
            }
        }
        if (suspicion != null) {
            return awaitRemedy(suspicion, previous);
        }
        if (mayFound && !previous.isRefusal()) {
            return new Decision(Action.FOUND, "");
        }
        if (isGuest && replies.stream().anyMatch(reply -> reply.answer() instanceof Answer.Closed)) {
            return refuse(describe(replies), previous);
        }
        return new Decision(isSlow ? Action.RETRY_PATIENTLY : Action.RETRY, describe(replies));
    }

    private String describe(Collection<Reply> replies) {
        var reasons = new LinkedHashSet<String>();
        for (Reply reply : replies) {
            HostPort seed = reply.target().seed();
            InetAddress address = reply.target().address();
            String where = address != null && seed.address().isUnresolved() ? address.getHostAddress() + ": " : "";
            if (reply.answer() instanceof Answer.OtherCluster(String reason)) {
                return "cannot join through " + seed + " (" + where + reason + "): check the options "
                        + wording.option("cluster") + " and " + wording.option("join");
            }
            if (reply.answer() instanceof Answer.Unreachable(String reason)) {
                reasons.add(seed + " (" + where + reason + ")");
            } else if (reply.answer() instanceof Answer.Closed) {
                reasons.add(
                        seed + " (" + where + "connected, but closed at once: a proxy may have no member behind it)");
            } else if (reply.answer() instanceof Answer.Unresponsive) {
                reasons.add(
                        seed + " (" + where + "connected, but no response: the member may be paused or overloaded)");
            }
        }
        return wording.unreachable(String.join(", ", reasons));
    }

    private static Decision refuse(String reason, Action previous) {
        return new Decision(previous.isRefusal() ? Action.FAIL : Action.CONFIRM_REFUSAL, reason);
    }

    /** A guest has a person waiting for it, and no time limit. */
    private Decision awaitRemedy(String reason, Action previous) {
        return isGuest ? refuse(reason, previous) : new Decision(Action.RETRY, reason);
    }
}
