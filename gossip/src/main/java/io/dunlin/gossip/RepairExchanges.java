package io.dunlin.gossip;

import io.dunlin.gossip.Departures.Departure;
import io.dunlin.gossip.PushPuller.Exchange;
import io.dunlin.gossip.transport.Clock;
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
 * <p><b>Catching up.</b> A member makes one more exchange after any sign that gossip has passed it by: an exchange
 * brought news, as every join does; it was suspected; or it was pinged by a member that it takes for failed.
 */
final class RepairExchanges {
    /** The number of updates that is a burst, unless the cluster's size divided by {@link #BURST_DIVISOR} is larger. */
    private static final int MIN_BURST_SIZE = 8;

    private static final int BURST_DIVISOR = 32;

    /** The gossip rounds in which an update reaches everyone: the sliding window for bursts, and a catch-up's delay. */
    private static final int WINDOW = 10;

    /** An exchange that transfers fewer updates is idle. This is not 1, because a few updates are always in flight. */
    private static final int IDLE_THRESHOLD = 4;

    /** The number of consecutive idle exchanges that ends epidemic mode. */
    private static final int IDLE_EXCHANGES = 2;

    /** Ends epidemic mode even if peers keep rejecting some updates. A cluster of 10,000 members needs half as many. */
    private static final int MAX_EXCHANGES = 32;

    /** The most catch-ups between two periodic exchanges, which bounds the traffic of a cluster that never settles. */
    private static final int MAX_CATCH_UPS = 3;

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
    private int catchUpsLeft = MAX_CATCH_UPS;
    private boolean isCatchUpScheduled;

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

    /** Schedules an exchange for when the updates that are now in flight have spread. A failed one is repeated. */
    void catchUp() {
        catchUpAfter(profile.gossipInterval().toNanos() * WINDOW);
    }

    private void catchUpAfter(long delayNanos) {
        if (isCatchUpScheduled || catchUpsLeft == 0) {
            return;
        }
        clock.schedule(delayNanos, () -> {
            isCatchUpScheduled = false;
            exchange.accept(result -> {
                if (result.error() != null) {
                    catchUp();
                }
            });
        });
        isCatchUpScheduled = true;
        catchUpsLeft--;
    }

    /** Called with each periodic exchange. */
    void renewCatchUps() {
        catchUpsLeft = MAX_CATCH_UPS;
    }

    /** Catches up if a failed member has sent a ping, and gossip does not report its return within a probe interval. */
    void pingedBy(String member) {
        if (hasFailed(member) && returning.add(member)) {
            clock.schedule(profile.probeInterval().toNanos(), () -> {
                returning.remove(member);
                if (hasFailed(member)) {
                    catchUpAfter(0);
                }
            });
        }
    }

    private boolean hasFailed(String member) {
        Departure departure = table.departures().get(member);
        return departure != null && !departure.isFinal();
    }
}
