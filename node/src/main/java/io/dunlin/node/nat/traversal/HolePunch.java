package io.dunlin.node.nat.traversal;

import io.dunlin.common.pacing.Backoff;
import io.dunlin.node.packet.routes.NextHop;
import java.util.List;

/**
 * The search for a UDP path to one peer. It runs in rounds, each of which pings the peer's candidates three times.
 *
 * <p>Between two outbound-only nodes, a ping must not reach the other NAT before that has a mapping for it. A Linux
 * router without a firewall would track the ping as a connection to itself, and give the inside host another port for
 * as long as pings keep arriving. A round therefore has steps, which the two ends take in turn. Each step sends to the
 * peer's mapped addresses with a TTL that opens more of the sender's own NATs, and the last uses the default TTL.
 *
 * <p>If no router lies between the two NATs, as with containers on two hosts of one LAN, the very first step takes the
 * other end's port. After a round without success, nothing is therefore sent to the other NAT until its entries have
 * expired. The end that went first meanwhile keeps its own mapping alive with a TTL of 1, which its router sees but does
 * not forward. In the next round the other end goes first, and finds that mapping open.
 */
final class HolePunch {
    private static final int TRIES = 3;

    /** The TTL of each step but the last. A TTL of 2 passes one router. */
    private static final int[] TTLS = {2, 3, 4, 6};

    private static final int LAST_STEP = TTLS.length + 1;

    /** Linux forgets an unanswered UDP flow after 30 seconds ({@code nf_conntrack_udp_timeout}). */
    private static final long SILENCE = 35_000;

    private static final long REFRESH_INTERVAL = 10_000;
    private static final long FIRST_RETRY = 1000;
    private static final long LONGEST_RETRY = 60_000;

    /** The time after which a round starts over if the peer does not take its steps. */
    private static final long STEP_TIMEOUT = 10_000;

    /** The time for which the peer is asked for its next step more often than usual. */
    private static final long STEP_HURRY = 2000;

    /** How long, and how often, a round waits for this node's own mapping to be confirmed. */
    private static final long CONFIRMATION_TIMEOUT = 1000;

    private static final long CONFIRMATION_POLL = 20;

    /** Whether this end goes first in the even rounds. The peer goes first in the others. */
    private final boolean startsEvenRounds;

    private int round;
    private int step;
    private long stepTime = Alarm.NEVER;
    private int attempts;
    private long nextRound;
    private long nextRefresh;

    /** Whether a candidate of either end has changed since the round began. */
    private boolean isOutdated;

    /** Whether this end's mapping has changed more recently than the peer's, so that its traffic has gone first. */
    private boolean hasMovedLast;

    private List<NextHop.Udp> ownMapped = List.of();
    private boolean hasOffer;
    private Frame.Offer offer = new Frame.Offer(0, 0, List.of(), List.of());

    HolePunch(boolean startsEvenRounds) {
        this.startsEvenRounds = startsEvenRounds;
    }

    int round() {
        return round;
    }

    int step() {
        return step;
    }

    /** Returns the number of rounds since a UDP path was last found. */
    int attempts() {
        return attempts;
    }

    boolean isPeersLocalAddress(NextHop.Udp address) {
        return offer.local().contains(address);
    }

    /** Returns whether a round has just advanced, and waits for the peer's next step. */
    boolean awaitsPeer(long now) {
        return step < LAST_STEP && now - stepTime < STEP_HURRY;
    }

    /** Makes a new round start as soon as the pair is in use. */
    void restart() {
        isOutdated = true;
    }

    /** Records that a UDP path was selected, so that its loss is followed by a round at once. */
    void succeeded() {
        attempts = 0;
        nextRound = 0;
    }

    /** Handles the offer in the peer's latest frame. */
    void offered(Frame.Offer latest) {
        boolean hasMoved = !latest.mapped().equals(offer.mapped());
        hasMovedLast &= !hasMoved;
        isOutdated |= hasMoved || !hasOffer || !latest.local().equals(offer.local());
        hasOffer = true;
        offer = latest;
    }

    /** Starts a round or takes a step, if one is due. */
    void run(Pair pair, Self self, OwnCandidates own, Pinger pinger, long now) {
        if (!pair.peer.outboundOnly()) {
            dial(pair, pinger, now);
        } else if (self.outboundOnly() && hasOffer) {
            punch(pair, own, pinger, now);
        }
        // A reachable node waits for an outbound-only peer's ping, which opens the peer's NAT.
    }

    private boolean isRoundDue(Pair pair, long now) {
        return isOutdated || (pair.address() == null && pair.alarm.reached(nextRound, now));
    }

    private void dial(Pair pair, Pinger pinger, long now) {
        if (!isRoundDue(pair, now)) {
            return;
        }
        isOutdated = false;
        probe(pair, pair.peer.addresses(), pinger, now);
        probe(pair, offer.local(), pinger, now);
        if (pair.address() == null) {
            nextRound = now + Backoff.delay(FIRST_RETRY, LONGEST_RETRY, attempts);
            attempts++;
            pair.alarm.set(nextRound);
        }
    }

    private void punch(Pair pair, OwnCandidates own, Pinger pinger, long now) {
        if (!own.mapped().equals(ownMapped)) {
            ownMapped = own.mapped();
            hasMovedLast = true;
        }
        if (offer.round() - round > 0 || isRoundDue(pair, now)) {
            startRound(pair, pinger, now);
        }
        int peerStep = offer.round() == round ? offer.step() : 0;
        int allowed = peerStep == 0 && !goesFirst(round) ? 0 : Math.min(LAST_STEP, peerStep + 1);
        if (step == 0 && !own.confirm(now) && now - stepTime < CONFIRMATION_TIMEOUT) {
            // If the mapping has expired, the peer would open its NAT for the wrong port.
            pair.alarm.set(now + CONFIRMATION_POLL);
        } else if (allowed > step) {
            takeStep(pair, allowed, targets(own, pinger), pinger, now);
        } else if (step == LAST_STEP
                && goesFirst(round)
                && pair.address() == null
                && pair.alarm.reached(nextRefresh, now)
                && pinger.open(pair, targets(own, pinger), 1, now)) {
            nextRefresh = now + REFRESH_INTERVAL;
        }
    }

    private boolean goesFirst(int number) {
        return (number % 2 == 0) == startsEvenRounds;
    }

    private void startRound(Pair pair, Pinger pinger, long now) {
        boolean isPeerAhead = offer.round() - round > 0;
        if (isPeerAhead && offer.step() <= 1) {
            round = offer.round(); // The peer's round can be joined only at its start, since it relies on both ends.
        } else {
            round = (isPeerAhead ? offer.round() : round) + 1;
            round += isOutdated && goesFirst(round) != hasMovedLast ? 1 : 0;
        }
        step = 0;
        stepTime = now;
        attempts = isOutdated ? 0 : attempts;
        isOutdated = false;
        nextRound = now + STEP_TIMEOUT;
        pair.alarm.set(nextRound);
        for (PathState state : pair.paths.values()) {
            if (state.path instanceof Path.Udp(var address) && offer.mapped().contains(address)) {
                state.tries = 0;
            }
        }
        probe(pair, offer.local(), pinger, now);
        report(pair, now);
    }

    /** Returns the peer's mapped addresses, but only those for which the peer can know this node's own. */
    private List<NextHop.Udp> targets(OwnCandidates own, Pinger pinger) {
        return offer.mapped().stream()
                .filter(own::isObservedLike)
                .filter(pinger::mayProbe)
                .toList();
    }

    private void takeStep(Pair pair, int next, List<NextHop.Udp> targets, Pinger pinger, long now) {
        if (next == LAST_STEP) {
            probe(pair, targets, pinger, now);
            nextRound = now + (attempts == 0 ? SILENCE : LONGEST_RETRY);
            nextRefresh = now + REFRESH_INTERVAL;
            attempts++;
        } else if (!pinger.open(pair, targets, TTLS[next - 1], now)) {
            return;
        }
        step = next;
        stepTime = now;
        report(pair, now);
    }

    /** Tells the peer about the round and the step, which every ping carries. */
    private static void report(Pair pair, long now) {
        if (pair.current != null) {
            pair.current.probe(1, now);
        }
    }

    private static void probe(Pair pair, List<NextHop.Udp> addresses, Pinger pinger, long now) {
        addresses.stream()
                .limit(Frame.MAX_LOCAL)
                .filter(pinger::mayProbe)
                .forEach(address -> pair.state(new Path.Udp(address)).probe(TRIES, now));
    }
}
