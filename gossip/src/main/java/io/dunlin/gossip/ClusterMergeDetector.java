package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import java.time.Duration;
import java.util.List;

/**
 * Detects that two separate clusters are merging. A merge shows up as a push/pull exchange with disjoint member lists,
 * where both sides have or once had peers.
 *
 * <p>The caller's {@link JoinGuard} decides whether to merge. The merge is still reported, because the caller may be a
 * memberlist agent, which joins any node that responds.
 */
final class ClusterMergeDetector {
    /**
     * The period after startup in which merges are not reported. When many members start together, the cluster forms by
     * merging small groups.
     */
    private static final Duration STARTUP_PERIOD = Duration.ofSeconds(10);

    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_REPORTED = 3;

    private final Clock clock;
    private final MemberTable table;
    private final Observer observer;
    private long nextReportNanos;
    private boolean hasHadOthers;

    ClusterMergeDetector(Clock clock, MemberTable table, Observer observer) {
        this.clock = clock;
        this.table = table;
        this.observer = observer;
        this.nextReportNanos = clock.nanoTime() + STARTUP_PERIOD.toNanos();
    }

    /**
     * Reports a cluster merge if a peer's member list is disjoint from the local one. Called before the peer's list is
     * merged into the member table.
     */
    void inspect(List<NodeState> remoteMembers) {
        hasHadOthers |= table.size() > 1;
        boolean isDisjoint = hasHadOthers
                && remoteMembers.size() > 1
                && remoteMembers.stream().allMatch(each -> table.get(each.name()) == null);
        long now = clock.nanoTime();
        if (isDisjoint && now - nextReportNanos >= 0) {
            nextReportNanos = now + REPORT_INTERVAL.toNanos();
            observer.merged(remoteMembers.stream()
                    .filter(MemberTable::isLive)
                    .limit(MAX_REPORTED)
                    .map(MemberTable::member)
                    .toList());
        }
    }
}
