package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.Ping;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Finds a seed within two probe intervals of its start, even if it has no seeds of its own. In each interval:
 *
 * <ol>
 *   <li>About {@link #TURNS} of the pursuing members take a turn, whatever their number.
 *   <li>Each calls a few of its silent seeds.
 *   <li>It pings the seeds that are live members, because a seed that restarts quickly keeps answering probes and is never
 *       declared dead. A member's ack has no digest if it does not know the sender, and there is no ack if it has lost
 *       the rotating keys. In both cases, the seed is called too.
 * </ol>
 *
 * All calls pass through {@link JoinGuard}.
 */
final class SeedPursuit {
    static final int TURNS = 8;

    /** The seeds per turn. A call to a host that is down lasts ten turns, and the transport allows 128 at a time. */
    static final int MAX_CONTACTS = 4;

    private final Profile profile;
    private final Clock clock;
    private final RandomGenerator random;
    private final Seeds seeds;
    private final Roster roster;
    private final PendingAcks acks;
    private final PacketSender sender;
    private final BlockedTransportDetector blockedTransports;

    /** The call to make for each pending ping, by its sequence number, unless the ack has a digest. */
    private final Map<Long, Runnable> calls = new HashMap<>();

    private @Nullable IntSupplier pursuers;

    /** Created in advance, because a method reference that is first evaluated on a full heap can stay unusable. */
    private final Runnable runRoundTask = this::runRound;

    SeedPursuit(
            Profile profile,
            Clock clock,
            RandomGenerator random,
            Seeds seeds,
            Roster roster,
            PendingAcks acks,
            PacketSender sender,
            BlockedTransportDetector blockedTransports) {
        this.profile = profile;
        this.clock = clock;
        this.random = random;
        this.seeds = seeds;
        this.roster = roster;
        this.acks = acks;
        this.sender = sender;
        this.blockedTransports = blockedTransports;
    }

    /** Starts the rounds, unless they are running. {@code count} returns how many live members pursue their seeds. */
    void start(IntSupplier count) {
        if (pursuers == null) {
            clock.schedule(random.nextLong(profile.probeInterval().toNanos()), runRoundTask);
        }
        pursuers = count;
    }

    private void runRound() {
        clock.schedule(profile.probeInterval().toNanos(), runRoundTask);
        if (pursuers != null && !roster.isLeaving() && random.nextInt(Math.max(1, pursuers.getAsInt())) < TURNS) {
            seeds.pursue(MAX_CONTACTS, this::callIfRestarted);
        }
    }

    private void callIfRestarted(NodeState seed, Runnable call) {
        // The acks of a memberlist agent never have a digest.
        if (!DelegateVersions.acceptsAny(seed.versions())
                || blockedTransports.isUdpBlocked(seed.address())
                || acks.isFull()) {
            return;
        }
        long sequence = acks.register(() -> {});
        calls.put(sequence, call);
        clock.schedule(profile.probeTimeout().toNanos(), () -> {
            acks.unregister(sequence);
            acked(sequence, Bytes.EMPTY);
        });
        sender.sendWithoutGossip(seed, new Ping(sequence, seed.name(), roster.source()));
    }

    /** Receives every expected ack. */
    void acked(long sequence, Bytes digest) {
        Runnable call = calls.remove(sequence);
        if (call != null && digest.length() == 0) {
            call.run();
        }
    }
}
