package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message.Alive;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.Ping;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.RunAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves conflicting views of a member's address. HashiCorp's memberlist leaves such a conflict unresolved until the
 * member has been dead for long enough. For example, if one host changes its address while another is partitioned, the
 * two hosts reject each other's messages afterwards. Three cases are handled:
 * <ul>
 *   <li>A member is announced at a new address. Its old address is pinged. If the member responds there, it keeps its
 *       name; otherwise the announcement is accepted.
 *   <li>A peer reports a member as suspect or dead, but knows only an older incarnation and hence not the new address.
 *       That peer is sent the member's current state.
 *   <li>A newer process announces this member's own name. It is pinged, and counts as the {@link #successor} for as long
 *       as it responds.
 * </ul>
 */
final class ConflictResolver {
    /** The maximum number of concurrent address checks. Further conflicts are handled when they are announced again. */
    private static final int MAX_PENDING_CHECKS = 256;

    private final Profile profile;
    private final Clock clock;
    private final MemberTable table;
    private final Roster roster;
    private final LocalHealth health;
    private final PendingAcks acks;
    private final PauseDetector pauses;
    private final PacketSender sender;
    private final StreamPings streamPings;
    private final DropCounters drops;
    private final Map<String, AddressCheck> pendingChecks = new HashMap<>();
    private volatile @Nullable InetSocketAddress successor;

    ConflictResolver(
            Profile profile,
            Clock clock,
            MemberTable table,
            Roster roster,
            LocalHealth health,
            PendingAcks acks,
            PauseDetector pauses,
            PacketSender sender,
            StreamPings streamPings,
            DropCounters drops) {
        this.profile = profile;
        this.clock = clock;
        this.table = table;
        this.roster = roster;
        this.health = health;
        this.acks = acks;
        this.pauses = pauses;
        this.sender = sender;
        this.streamPings = streamPings;
        this.drops = drops;
    }

    /**
     * Pings a member's known address to check whether the member has really moved to a newly announced address.
     *
     * @param accept applies the announcement; called if the old address does not respond
     */
    void checkAddressChange(NodeState known, Alive announcement, Consumer<Alive> accept) {
        check(
                known,
                () -> drops.count(DropReason.NAME_CONFLICT, known.name() + " at " + announcement.address(), null),
                () -> accept.accept(announcement));
    }

    /** Pings a newer process that has this member's name, until it no longer responds. */
    void followSuccessor(NodeState other) {
        check(
                other,
                () -> {
                    successor = RunAddress.plain(other.address());
                    followSuccessor(other);
                },
                () -> successor = null);
    }

    /** Returns the address of a newer process that has this member's name, and responds. Thread-safe. */
    Optional<InetSocketAddress> successor() {
        return Optional.ofNullable(successor);
    }

    private void check(NodeState known, Runnable ifAnswered, Runnable ifSilent) {
        if (pendingChecks.size() < MAX_PENDING_CHECKS && !acks.isFull() && !pendingChecks.containsKey(known.name())) {
            var check = new AddressCheck(known, ifAnswered, ifSilent);
            pendingChecks.put(known.name(), check);
            check.start();
        }
    }

    /**
     * Corrects a peer that reported an outdated incarnation of a member as suspect or dead. The peer is sent the
     * member's current alive message.
     */
    void correctAccuser(String accuser, NodeState known) {
        NodeState to = table.get(accuser);
        if (to != null && MemberTable.isLive(to) && !roster.isSelf(accuser)) {
            sender.sendWithoutGossip(
                    to, new Alive(known.incarnation(), known.name(), known.address(), known.meta(), known.versions()));
        }
    }

    /** Asks a member for a refutation that gossip has not brought yet. It responds with {@link #correctAccuser}. */
    void askAccused(NodeState accused) {
        clock.schedule(profile.probeTimeout().toNanos(), () -> {
            NodeState now = table.get(accused.name());
            if (now != null && now.state() == State.SUSPECT) {
                sender.sendWithoutGossip(now, roster.accusation(now));
            }
        });
    }

    private final class AddressCheck implements PendingAcks.Waiter {
        private final NodeState known;
        private final Runnable ifAnswered;
        private final Runnable ifSilent;
        private final long sequence;
        private boolean isAnswered;

        AddressCheck(NodeState known, Runnable ifAnswered, Runnable ifSilent) {
            this.known = known;
            this.ifAnswered = ifAnswered;
            this.ifSilent = ifSilent;
            this.sequence = acks.register(this);
        }

        void start() {
            // An address that has already failed a probe gets no extra time, for its silence has lowered the local
            // health.
            long length = known.state() == State.ALIVE
                    ? health.scale(profile.probeInterval())
                    : profile.probeInterval().toNanos();
            long end = clock.nanoTime() + length;
            ping();
            clock.schedule(length / 2, this::ping);
            clock.schedule(length, () -> end(end));
            streamPings.ping(known, sequence, length, () -> acks.ack(sequence));
        }

        private void ping() {
            if (!isAnswered) {
                sender.sendWithoutGossip(known, new Ping(sequence, known.name(), roster.source()));
            }
        }

        @Override
        public void ack() {
            isAnswered = true;
        }

        private void end(long due) {
            acks.unregister(sequence);
            pendingChecks.remove(known.name());
            if (isAnswered) {
                ifAnswered.run();
            } else if (pauses.wasPaused(due)) {
                check(known, ifAnswered, ifSilent); // The answer may be waiting in the socket.
            } else {
                ifSilent.run();
            }
        }
    }
}
