package io.dunlin.gossip;

import io.dunlin.gossip.transport.Clock;
import io.dunlin.gossip.wire.Message.NodeState;
import java.time.Duration;
import java.util.List;

/**
 * Detects that two clusters are merging: a member that has had peers exchanges state with another that has peers, and
 * their member lists are disjoint. This happens when an address moves from a machine in one cluster to a machine in the
 * other. Only a label or a key can prevent it, because two partitions of one cluster that have forgotten each other
 * look the same when they meet at a seed, and those must merge.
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

    /** Inspects a peer's member list before it is merged. */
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
