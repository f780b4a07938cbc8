package io.dunlin.gossip;

import io.dunlin.gossip.transport.Clock;
import io.dunlin.gossip.wire.Message.NodeState;
import java.util.List;
import java.util.random.RandomGenerator;

/** Sends the queued membership updates to a few random members in every gossip interval. */
final class Gossiper {
    private final Profile profile;
    private final Clock clock;
    private final RandomGenerator random;
    private final MemberTable table;
    private final Roster roster;
    private final PacketSender sender;

    Gossiper(
            Profile profile,
            Clock clock,
            RandomGenerator random,
            MemberTable table,
            Roster roster,
            PacketSender sender) {
        this.profile = profile;
        this.clock = clock;
        this.random = random;
        this.table = table;
        this.roster = roster;
        this.sender = sender;
    }

    void start() {
        clock.schedule(random.nextLong(profile.gossipInterval().toNanos()), this::tick);
    }

    private void tick() {
        clock.schedule(profile.gossipInterval().toNanos(), this::tick);
        long now = clock.nanoTime();
        table.purgeDeparted(now, profile.gossipToTheDead().toNanos());
        gossip();
    }

    /** Runs one round. */
    void gossip() {
        if (table.size() == 1) {
            return;
        }
        List<NodeState> targets = table.random(profile.gossipNodes(), this::isGossipTarget);
        for (NodeState target : targets) {
            if (!sender.sendGossip(target)) {
                return;
            }
        }
    }

    /**
     * Returns whether a member is a valid gossip target. Members declared dead remain targets until they are purged, so
     * that they can refute a false positive. However, dead members are skipped while the local member is leaving. A
     * leaving member sends only a few more packets, and after a mass failure they could all go to dead members.
     */
    private boolean isGossipTarget(NodeState state) {
        if (roster.isSelf(state.name())) {
            return false;
        }
        return switch (state.state()) {
            case ALIVE, SUSPECT -> true;
            case DEAD -> !roster.isLeaving();
            case LEFT -> false;
        };
    }
}
