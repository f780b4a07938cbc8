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
 * Keeps the set of Raft voters equal to the managers in the cluster state. The leader makes at most one membership
 * change per MicroRaft status report; reports arrive at least once per second. Not thread-safe: confined to MicroRaft's
 * thread.
 */
final class VoterReconciler implements RaftNodeReportListener {
    /**
     * The maximum replication lag, in log entries, for promoting a learner to voter. The next AppendEntries message
     * closes a gap of this size.
     */
    private static final long MAX_LAG = 100;

    /** A learner that has not responded for this long is not promoted, because the quorum would then depend on it. */
    private static final Duration LEARNER_TIMEOUT = Duration.ofSeconds(3);

    private final Supplier<ClusterState> state;
    private final Clock clock;
    private @Nullable RaftNode node;

    VoterReconciler(Supplier<ClusterState> state, Clock clock) {
        this.state = state;
        this.clock = clock;
    }

    void attach(RaftNode raftNode) {
        node = raftNode;
    }

    /**
     * A Raft membership change.
     *
     * @param peer the member that is added, promoted or removed
     */
    record Step(RaftEndpoint peer, MembershipChangeMode mode) {}

    @Override
    public void accept(RaftNodeReport report) {
        RaftNode raftNode = node;
        if (raftNode == null || report.getRole() != RaftRole.LEADER) {
            return;
        }
        Set<Peer> desired = state.get().nodes().stream()
                .filter(each -> each.role() == Role.MANAGER)
                .map(Peer::of)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        // A change that fails is retried after the next report.
        next(desired, report, clock.millis()).ifPresent(step -> {
            var _ = raftNode.changeMembership(
                    step.peer(), step.mode(), report.getCommittedMembers().getLogIndex());
        });
    }

    /** Returns the next membership change; empty if none is needed or one is in progress. */
    static Optional<Step> next(Set<Peer> desired, RaftNodeReport report, long nowMillis) {
        RaftGroupMembers members = report.getCommittedMembers();
        Collection<RaftEndpoint> all = members.getMembers();
        if (desired.isEmpty() // The swarm is not initialized yet.
                || members.getLogIndex() != report.getEffectiveMembers().getLogIndex()) {
            return Optional.empty();
        }
        Optional<Step> removed = all.stream()
                .filter(each -> !desired.contains(each) && !each.equals(report.getEndpoint()))
                .findFirst()
                .map(each -> new Step(each, MembershipChangeMode.REMOVE_MEMBER));
        return removed.or(() -> all.stream()
                        .filter(each ->
                                !members.getVotingMembers().contains(each) && hasCaughtUp(each, report, nowMillis))
                        .findFirst()
                        .map(each -> new Step(each, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER)))
                .or(() -> desired.stream()
                        .filter(each -> all.stream().noneMatch(other -> isOnSameNode(each, other)))
                        .filter(_ ->
                                all.size() - members.getVotingMembers().size() < RaftGroupMembers.MAX_LEARNER_COUNT)
                        .findFirst()
                        .map(each -> new Step(each, MembershipChangeMode.ADD_LEARNER)))
                .or(() -> all.containsAll(desired) ? Optional.empty() : removeUnresponsiveLearner(report, nowMillis))
                .or(() -> desired.contains(report.getEndpoint())
                                || members.getVotingMembers().size() == 1
                        ? Optional.empty()
                        : Optional.of(new Step(report.getEndpoint(), MembershipChangeMode.REMOVE_MEMBER)));
    }

    /**
     * Returns the membership change that removes an unresponsive learner, if there is one. MicroRaft allows only two
     * learners, so this frees a learner slot; the removed learner is added again later.
     */
    private static Optional<Step> removeUnresponsiveLearner(RaftNodeReport report, long nowMillis) {
        RaftGroupMembers members = report.getCommittedMembers();
        return members.getMembers().stream()
                .filter(each -> !members.getVotingMembers().contains(each) && !isResponsive(each, report, nowMillis))
                .findFirst()
                .map(each -> new Step(each, MembershipChangeMode.REMOVE_MEMBER));
    }

    private static boolean isResponsive(RaftEndpoint peer, RaftNodeReport report, long nowMillis) {
        return nowMillis - report.getHeartbeatTimestamps().getOrDefault(peer, 0L) <= LEARNER_TIMEOUT.toMillis();
    }

    /**
     * Returns whether two Raft members are on the same node. After a demotion and a new promotion, a node's old Raft ID
     * must be removed from the group before its new Raft ID is added.
     */
    private static boolean isOnSameNode(Peer one, RaftEndpoint other) {
        return one.node().equals(((Peer) other).node());
    }

    private static boolean hasCaughtUp(RaftEndpoint peer, RaftNodeReport report, long nowMillis) {
        Map<RaftEndpoint, Long> matched = report.getLog().getFollowerMatchIndices();
        return matched.getOrDefault(peer, 0L) > 0
                && matched.getOrDefault(peer, 0L) + MAX_LAG >= report.getLog().getCommitIndex()
                && isResponsive(peer, report, nowMillis);
    }
}
