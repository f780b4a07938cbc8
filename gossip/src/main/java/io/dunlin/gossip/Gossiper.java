package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Sends the queued updates to a few random members in every gossip interval. While there is nothing to send, it skips
 * its rounds without waking the thread.
 */
final class Gossiper {
    private final Profile profile;
    private final Clock clock;
    private final RandomGenerator random;
    private final MemberTable table;
    private final Roster roster;
    private final PacketSender sender;
    private final Runnable afterRound;

    /** Created in advance, because a method reference that is first evaluated on a full heap can stay unusable. */
    private final Runnable tickTask = this::tick;

    /** The time of the latest round. Later rounds keep its phase, so that members do not gossip in lockstep. */
    private long roundNanos;

    private long remindedNanos;
    private boolean isAsleep;

    Gossiper(
            Profile profile,
            Clock clock,
            RandomGenerator random,
            MemberTable table,
            Roster roster,
            PacketSender sender,
            Runnable afterRound) {
        this.profile = profile;
        this.clock = clock;
        this.random = random;
        this.table = table;
        this.roster = roster;
        this.sender = sender;
        this.afterRound = afterRound;
    }

    void start() {
        remindedNanos = clock.nanoTime();
        clock.schedule(random.nextLong(profile.gossipInterval().toNanos()), tickTask);
    }

    /** Resumes the rounds, because an update has been queued. */
    void wake() {
        if (isAsleep) {
            long interval = profile.gossipInterval().toNanos();
            clock.schedule(interval - (clock.nanoTime() - roundNanos) % interval, tickTask);
            isAsleep = false;
        }
    }

    private void tick() {
        Clock.Timer next = clock.schedule(profile.gossipInterval().toNanos(), tickTask);
        roundNanos = clock.nanoTime();
        table.purgeDeparted(roundNanos, profile.gossipToTheDead().toNanos());
        gossip();
        afterRound.run();
        if (!table.hasDeparted() && (table.size() == 1 || !sender.hasGossip())) {
            isAsleep = true;
            next.cancel();
        }
    }

    /** Runs one round. */
    void gossip() {
        if (table.size() == 1) {
            return;
        }
        List<NodeState> targets = table.random(profile.gossipNodes(), this::isGossipTarget);
        remindTheDead(targets);
        for (NodeState target : targets) {
            if (!sender.sendGossip(target)) {
                return;
            }
        }
    }

    /**
     * Tells the dead among the targets that they are accused, once per probe interval. A member that returns from a
     * short outage has missed that broadcast, and would stay dead until the next round of {@link Rejoin}.
     */
    private void remindTheDead(List<NodeState> targets) {
        long now = clock.nanoTime();
        if (now - remindedNanos < profile.probeInterval().toNanos()) {
            return;
        }
        for (NodeState target : targets) {
            if (target.state() == State.DEAD) {
                remindedNanos = now;
                sender.sendWithoutGossip(target, roster.accusation(target));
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
