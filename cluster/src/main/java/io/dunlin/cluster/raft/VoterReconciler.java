package io.dunlin.cluster.raft;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Role;
import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftRole;
import io.microraft.report.RaftGroupMembers;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReportListener;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Has those vote who are managers by the state. The leader takes one step at a time towards that, whenever MicroRaft reports, which is each second at the least.
 * For MicroRaft's thread.
 */
final class VoterReconciler implements RaftNodeReportListener {
    /** A new manager may lack so many entries and vote: those come in with the next message. */
    private static final long CAUGHT_UP = 100;

    /** A new manager that is silent for longer does not get a vote: the others would need it to decide anything. */
    private static final Duration SILENCE = Duration.ofSeconds(3);

    private final Supplier<ClusterState> state;
    private final Clock clock;
    private @Nullable RaftNode node;

    VoterReconciler(Supplier<ClusterState> state, Clock clock) {
        this.state = state;
        this.clock = clock;
    }

    void begin(RaftNode itself) {
        node = itself;
    }

    /**
     * A change of who votes.
     *
     * @param peer who is added, gets a vote, or is removed
     */
    record Step(RaftEndpoint peer, MembershipChangeMode mode) {}

    @Override
    public void accept(RaftNodeReport report) {
        RaftNode itself = node;
        if (itself == null || report.getRole() != RaftRole.LEADER) {
            return;
        }
        Set<Peer> wanted = state.get().nodes().stream()
                .filter(each -> each.role() == Role.MANAGER)
                .map(Peer::of)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        // One that fails is tried again after the next report
        next(wanted, report, clock.millis()).ifPresent(step -> {
            var _ = itself.changeMembership(
                    step.peer(), step.mode(), report.getCommittedMembers().getLogIndex());
        });
    }

    /** The next step; empty: all is as it should be, or a step is under way. */
    static Optional<Step> next(Set<Peer> wanted, RaftNodeReport report, long nowMillis) {
        RaftGroupMembers members = report.getCommittedMembers();
        Collection<RaftEndpoint> all = members.getMembers();
        if (wanted.isEmpty() // nothing is founded yet
                || members.getLogIndex() != report.getEffectiveMembers().getLogIndex()) {
            return Optional.empty();
        }
        Optional<Step> removed = all.stream()
                .filter(each -> !wanted.contains(each) && !each.equals(report.getEndpoint()))
                .findFirst()
                .map(each -> new Step(each, MembershipChangeMode.REMOVE_MEMBER));
        return removed.or(() -> all.stream()
                        .filter(each ->
                                !members.getVotingMembers().contains(each) && hasCaughtUp(each, report, nowMillis))
                        .findFirst()
                        .map(each -> new Step(each, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER)))
                .or(() -> wanted.stream()
                        .filter(each -> all.stream().noneMatch(other -> isOnSameNode(each, other)))
                        .filter(_ ->
                                all.size() - members.getVotingMembers().size() < RaftGroupMembers.MAX_LEARNER_COUNT)
                        .findFirst()
                        .map(each -> new Step(each, MembershipChangeMode.ADD_LEARNER)))
                .or(() -> all.containsAll(wanted) ? Optional.empty() : silentLearner(report, nowMillis))
                .or(() -> wanted.contains(report.getEndpoint())
                                || members.getVotingMembers().size() == 1
                        ? Optional.empty()
                        : Optional.of(new Step(report.getEndpoint(), MembershipChangeMode.REMOVE_MEMBER)));
    }

    /** There is room for two that do not vote yet. One that never comes makes way for others, and has its turn again. */
    private static Optional<Step> silentLearner(RaftNodeReport report, long nowMillis) {
        RaftGroupMembers members = report.getCommittedMembers();
        return members.getMembers().stream()
                .filter(each -> !members.getVotingMembers().contains(each) && !isHeard(each, report, nowMillis))
                .findFirst()
                .map(each -> new Step(each, MembershipChangeMode.REMOVE_MEMBER));
    }

    private static boolean isHeard(RaftEndpoint peer, RaftNodeReport report, long nowMillis) {
        return nowMillis - report.getHeartbeatTimestamps().getOrDefault(peer, 0L) <= SILENCE.toMillis();
    }

    /** A node that was demoted and promoted again has to leave its old seat before it gets the new one. */
    private static boolean isOnSameNode(Peer one, RaftEndpoint other) {
        return one.node().equals(((Peer) other).node());
    }

    private static boolean hasCaughtUp(RaftEndpoint peer, RaftNodeReport report, long nowMillis) {
        Map<RaftEndpoint, Long> matched = report.getLog().getFollowerMatchIndices();
        return matched.getOrDefault(peer, 0L) > 0
                && matched.getOrDefault(peer, 0L) + CAUGHT_UP >= report.getLog().getCommitIndex()
                && isHeard(peer, report, nowMillis);
    }
}
