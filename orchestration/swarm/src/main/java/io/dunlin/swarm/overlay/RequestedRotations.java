package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.LeaderRounds;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Starts the key rotations that the cluster state requests, such as after a node's removal. Each is repeated once,
 * because a node that has not yet learned of the removal may give the first new key to the removed node. With the
 * second one, the managers stop distributing the previous gossip key.
 *
 * <p>The due time is in the Raft state, so it survives a leader change. A new leader may rotate once more than
 * necessary, which is harmless. Not thread-safe.
 */
final class RequestedRotations {
    /** The time until the second rotation. It exceeds a long poll's timeout, and the retry that follows it. */
    static final Duration REPEAT_DELAY = Duration.ofMinutes(1);

    private static final long NEVER = Long.MAX_VALUE;

    private final ClusterMember membership;
    private final InstantSource clock;
    private final Runnable rotate;

    /** The due time of the second rotation that this node has scheduled. */
    private long repeatMillis = NEVER;

    RequestedRotations(ClusterMember membership, InstantSource clock, Runnable rotate) {
        this.membership = membership;
        this.clock = clock;
        this.rotate = rotate;
    }

    /**
     * Rotates the keys if this node is the leader and a rotation is due.
     *
     * @return how long there is nothing to do, unless the state or the leader changes
     */
    Duration rotateIfDue() {
        Optional<? extends ClusterStore> leader =
                membership.manager().filter(manager -> manager.leader().equals(Optional.of(membership.node())));
        try {
            long dueMillis = leader.isPresent() ? leader.get().read(ClusterState::keysDueMillis) : NEVER;
            if (dueMillis == NEVER) {
                return LeaderRounds.UNTIL_EVENT;
            }
            long nowMillis = clock.millis();
            if (dueMillis <= nowMillis) {
                rotate.run();
                repeatMillis = dueMillis == repeatMillis ? NEVER : nowMillis + REPEAT_DELAY.toMillis();
                var _ = leader.get().change(new Command.ScheduleKeys(repeatMillis));
            }
        } catch (IOException _) {
            // Leadership or quorum was lost. The next leader, or a later poll, retries.
        }
        return Duration.ZERO;
    }
}
