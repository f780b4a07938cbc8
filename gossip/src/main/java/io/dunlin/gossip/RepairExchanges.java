package io.dunlin.gossip;

import io.dunlin.gossip.Departures.Departure;
import io.dunlin.gossip.PushPuller.Exchange;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Starts push/pull exchanges ahead of the periodic one, which is minutes away in a large cluster.
 *
 * <p><b>Epidemic mode.</b> Gossip carries only a few dozen updates per second per member, so it would take minutes to heal
 * a partition between hundreds of members. After a burst of updates, a member therefore starts back-to-back exchanges
 * with random members. It stops once two consecutive exchanges transfer almost nothing. Each round doubles the number
 * of up-to-date members.
 *
 * <p><b>Catching up.</b> Gossip misses a member now and then, even without packet loss. Each ack between Dunlin members
 * therefore carries the {@link MemberTable#digest}. A member makes one exchange if consecutive acks differ from its own
 * digest in the same way, which updates in flight do not cause, or if a member that it takes for failed has pinged it.
 */
final class RepairExchanges {
    /** The number of updates that is a burst, unless the cluster's size divided by {@link #BURST_DIVISOR} is larger. */
    private static final int MIN_BURST_SIZE = 8;

    private static final int BURST_DIVISOR = 32;

    /** The length of the sliding window in which updates count as one burst, in gossip rounds. */
    private static final int WINDOW = 10;

    /** An exchange that transfers fewer updates is idle. This is not 1, because a few updates are always in flight. */
    private static final int IDLE_THRESHOLD = 4;

    /** The number of consecutive idle exchanges that ends epidemic mode. */
    private static final int IDLE_EXCHANGES = 2;

    /** Ends epidemic mode even if peers keep rejecting some updates. A cluster of 10,000 members needs half as many. */
    private static final int MAX_EXCHANGES = 32;

    /** The number of consecutive acks that must show the same difference. */
    private static final int WITNESSES = 3;

    private final Profile profile;
    private final Clock clock;
    private final RandomGenerator random;
    private final MemberTable table;
    private final Consumer<Consumer<Exchange>> exchange;
    private final LongSupplier changes;

    /** A ring with the change counter at each of the latest rounds, or at the end of a later epidemic exchange. */
    private final long[] changesAtRound = new long[WINDOW];

    private final Set<String> returning = new HashSet<>();
    private int round;
    private int idleLeft;
    private int exchangesLeft;
    private int difference;
    private int witnesses;
    private long caughtUpNanos;
    private long backoffNanos;

    /**
     * Creates an idle instance.
     *
     * @param changes returns the number of membership changes so far
     * @param exchange performs a push/pull with a random member
     */
    RepairExchanges(
            Profile profile,
            Clock clock,
            RandomGenerator random,
            MemberTable table,
            LongSupplier changes,
            Consumer<Consumer<Exchange>> exchange) {
        this.profile = profile;
        this.clock = clock;
        this.random = random;
        this.table = table;
        this.changes = changes;
        this.exchange = exchange;
        this.caughtUpNanos = clock.nanoTime();
    }

    /** Called after each gossip round. Every membership change is gossiped, so a burst cannot occur between rounds. */
    void checkForBurst() {
        long recent = changes.getAsLong() - changesAtRound[round];
        changesAtRound[round] = changes.getAsLong();
        round = (round + 1) % WINDOW;
        if (exchangesLeft == 0 && recent >= Math.max(MIN_BURST_SIZE, table.live() / BURST_DIVISOR)) {
            idleLeft = IDLE_EXCHANGES;
            exchangesLeft = MAX_EXCHANGES;
            spread();
        }
    }

    private void spread() {
        clock.schedule(
                random.nextLong(profile.gossipInterval().toNanos()),
                () -> exchange.accept(result -> {
                    Arrays.fill(changesAtRound, changes.getAsLong());
                    idleLeft = result.updates() >= IDLE_THRESHOLD ? IDLE_EXCHANGES : idleLeft - 1;
                    exchangesLeft = idleLeft == 0 ? 0 : exchangesLeft - 1;
                    if (exchangesLeft > 0) {
                        spread();
                    }
                }));
    }

    /** Notes a ping, and returns the payload of its ack. That is empty for others than Dunlin, since Serf has its own. */
    Bytes pingedBy(String member) {
        if (hasFailed(member) && returning.add(member)) {
            // Gossip usually reports the return meanwhile.
            clock.schedule(profile.probeInterval().toNanos(), () -> {
                returning.remove(member);
                if (hasFailed(member)) {
                    catchUp();
                }
            });
        }
        NodeState known = table.get(member);
        return known != null && DelegateVersions.acceptsAny(known.versions())
                ? Bytes.wrap(ByteBuffer.allocate(Integer.BYTES)
                        .putInt(table.digest())
                        .array())
                : Bytes.EMPTY;
    }

    /** Compares the payload of an ack with the local digest. */
    void compare(Bytes payload) {
        if (payload.length() != Integer.BYTES) {
            return;
        }
        int seen = ByteBuffer.wrap(payload.array()).getInt() ^ table.digest();
        witnesses = seen == difference ? witnesses + 1 : 1;
        difference = seen;
        if (seen == 0) {
            backoffNanos = 0;
        } else if (witnesses >= WITNESSES) {
            catchUp();
        }
    }

    /** Backs off until an ack agrees, because no exchange repairs a difference such as a name conflict. */
    private void catchUp() {
        long now = clock.nanoTime();
        if (now - caughtUpNanos >= backoffNanos) {
            caughtUpNanos = now;
            backoffNanos = Math.max(profile.probeInterval().toNanos(), 2 * backoffNanos);
            exchange.accept(_ -> {});
        }
    }

    private boolean hasFailed(String member) {
        Departure departure = table.departures().get(member);
        return departure != null && !departure.isFinal();
    }
}
