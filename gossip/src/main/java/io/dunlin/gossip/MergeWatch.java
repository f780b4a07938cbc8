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
final class MergeWatch {
    /**
     * The period after startup in which merges are not reported. When many members start together, the cluster forms by
     * merging small groups.
     */
    private static final Duration FORMING = Duration.ofSeconds(10);

    private static final Duration QUIET = Duration.ofMinutes(1);
    private static final int MOST_NAMED = 3;

    private final Clock clock;
    private final MemberTable table;
    private final Observer observer;
    private long quietUntil;
    private boolean hasHadOthers;

    MergeWatch(Clock clock, MemberTable table, Observer observer) {
        this.clock = clock;
        this.table = table;
        this.observer = observer;
        this.quietUntil = clock.nanoTime() + FORMING.toNanos();
    }

    /** Inspects a peer's member list before it is merged. */
    void look(List<NodeState> told) {
        hasHadOthers |= table.size() > 1;
        boolean areStrangers =
                hasHadOthers && told.size() > 1 && told.stream().allMatch(each -> table.get(each.name()) == null);
        long now = clock.nanoTime();
        if (areStrangers && now - quietUntil >= 0) {
            quietUntil = now + QUIET.toNanos();
            observer.merged(told.stream()
                    .filter(MemberTable::isLive)
                    .limit(MOST_NAMED)
                    .map(MemberTable::member)
                    .toList());
        }
    }
}
