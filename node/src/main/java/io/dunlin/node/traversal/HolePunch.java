package io.dunlin.node.traversal;

import io.dunlin.node.routes.NextHop;
import java.util.List;

/**
 * The search for a UDP path to one peer. It runs in rounds, each of which pings the peer's candidates three times.
 *
 * <p>Between two outbound-only nodes, a ping must not reach the other NAT before that has a mapping for it. A Linux
 * router without a firewall would track the ping as a connection to itself, and give the inside host another port for
 * as long as pings keep arriving. A round therefore has steps. Each sends to the peer's mapped addresses with a TTL that
 * opens one more of the sender's own NATs, and an end takes a step only when the other has reported the one before.
 * The last step uses the default TTL. After a round without success both ends are silent until such entries have
 * expired.
 */
final class HolePunch {
    private static final int TRIES = 3;

    /** The TTL of each step but the last. A TTL of 2 passes one router. */
    private static final int[] TTLS = {2, 3, 4, 6};

    private static final int LAST_STEP = TTLS.length + 1;

    /** Linux forgets an unanswered UDP flow after 30 seconds ({@code nf_conntrack_udp_timeout}). */
    private static final long SILENCE = 35_000;

    private static final long FIRST_RETRY = 1000;
    private static final long LONGEST_RETRY = 60_000;

    /** The time after which a round starts over if the peer does not take its steps. */
    private static final long STEP_TIMEOUT = 10_000;

    /** The time for which the peer is asked for its next step more often than usual. */
    private static final long STEP_HURRY = 2000;

    private int round;
    private int step;
    private long stepTime = Alarm.NEVER;
    private int attempts;
    private long nextRound;

    /** Whether a candidate of either end has changed since the round began. */
    private boolean isOutdated;

    private boolean hasOffer;
    private Frame.Offer offer = new Frame.Offer(0, 0, List.of(), List.of());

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

    /** Returns whether this end has just taken a step, and waits for the peer to take the next. */
    boolean awaitsPeer(long now) {
        return step > 0 && step < LAST_STEP && now - stepTime < STEP_HURRY;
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
        isOutdated |= !hasOffer
                || !latest.local().equals(offer.local())
                || !latest.mapped().equals(offer.mapped());
        hasOffer = true;
        offer = latest;
    }

    /** Starts a round or takes a step, if one is due. */
    void run(Pair pair, Members members, Pinger pinger, long now) {
        if (!pair.peer.outboundOnly()) {
            dial(pair, pinger, now);
        } else if (members.self.outboundOnly() && hasOffer) {
            punch(pair, pinger, now);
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
            nextRound = now + Math.min(LONGEST_RETRY, FIRST_RETRY << Math.min(attempts, Byte.SIZE));
            attempts++;
            pair.alarm.set(nextRound);
        }
    }

    private void punch(Pair pair, Pinger pinger, long now) {
        boolean isPeerAhead = offer.round() - round > 0;
        if (isPeerAhead || isRoundDue(pair, now)) {
            // The peer's round can be joined only at its beginning, since it relies on this end's steps.
            round = !isPeerAhead ? round + 1 : offer.step() <= 1 ? offer.round() : offer.round() + 1;
            step = 0;
            attempts = isOutdated ? 0 : attempts;
            isOutdated = false;
            nextRound = now + STEP_TIMEOUT;
            pair.alarm.set(nextRound);
            for (PathState state : pair.paths.values()) {
                if (state.path instanceof Path.Udp(var address)
                        && offer.mapped().contains(address)) {
                    state.tries = 0;
                }
            }
            probe(pair, offer.local(), pinger, now);
        }
        int allowed = Math.min(LAST_STEP, 1 + (offer.round() == round ? offer.step() : 0));
        if (allowed > step) {
            takeStep(pair, allowed, pinger, now);
        }
    }

    private void takeStep(Pair pair, int next, Pinger pinger, long now) {
        // Without a mapped address of this node, the peer cannot open its NAT for these pings.
        List<NextHop.Udp> targets =
                offer.mapped().stream().filter(pinger::canPunch).toList();
        if (next == LAST_STEP) {
            probe(pair, targets, pinger, now);
            nextRound = now + (attempts == 0 ? SILENCE : LONGEST_RETRY);
            attempts++;
        } else if (!pinger.open(pair, targets, TTLS[next - 1], now)) {
            return;
        }
        step = next;
        stepTime = now;
        if (pair.current != null) {
            pair.current.probe(1, now); // This ping reports the step.
        }
    }

    private static void probe(Pair pair, List<NextHop.Udp> addresses, Pinger pinger, long now) {
        addresses.stream()
                .limit(Frame.MAX_LOCAL)
                .filter(pinger::mayProbe)
                .forEach(address -> pair.state(new Path.Udp(address)).probe(TRIES, now));
    }
}
