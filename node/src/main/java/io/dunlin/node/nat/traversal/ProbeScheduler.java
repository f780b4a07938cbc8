package io.dunlin.node.nat.traversal;

import io.dunlin.common.pacing.Backoff;
import io.dunlin.common.pacing.TokenBucket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a pair pings which path.
 *
 * <ul>
 *   <li>A pair that is in use sends a heartbeat on its current path, and searches for a UDP path. While it depends on a
 *       link or on two relays, it surveys the other relays at growing intervals.
 *   <li>When a heartbeat is overdue, the pair pings the current path and all relays in quick succession. If nothing
 *       answers, it asks for a link. So does a pair whose path {@linkplain PathState#isNarrow carries no data}.
 *   <li>A pair whose peer is needed as a relay does the same, but only on paths without a relay.
 *   <li>An idle pair sends nothing, except for the keepalives to a home node.
 * </ul>
 */
final class ProbeScheduler {
    private static final long HEARTBEAT = 500;

    /** With many pairs in use, the heartbeat interval grows by this much for each, to stay within the rate limit. */
    private static final long HEARTBEAT_PER_PAIR = 4;

    /** The interval between keepalives. Few NATs forget a UDP mapping in less than 20 seconds. */
    private static final long KEEPALIVE = 15_000;

    private static final long RETRY = 100;

    /** The retry interval on the current path at first. It takes many lost pings to tell failure from random loss. */
    private static final long QUICK_RETRY = 50;

    private static final long QUICK_RETRY_UNTIL = 1000;

    /** The retry intervals after a long silence and after a very long one, when the peer is probably down. */
    private static final long SLOW_RETRY = 500;

    private static final long SLOW_RETRY_AFTER = 3000;
    private static final long SLOWEST_RETRY = 2000;
    private static final long SLOWEST_RETRY_AFTER = 15_000;

    private static final long TRY_SPACING = 250;
    private static final int SURVEY_TRIES = 3;
    private static final long FIRST_SURVEY = 500;
    private static final long LONGEST_SURVEY = 60_000;

    /** The time after which a pair without any answer turns to other relays. */
    private static final long NEXT_RELAYS = 1500;

    private static final long LINK_AFTER = 1000;
    private static final long LINK_INTERVAL = 5000;

    /** The interval between the searches of a blocked pair, whose ordinary traffic is not reported as activity. */
    private static final long BLOCKED_INTERVAL = 60_000;

    private final Members members;
    private final OwnCandidates candidates;
    private final PathSelector selector;
    private final Pinger pinger;
    private final PathFinder.Output output;
    private final TokenBucket linkRequests = new TokenBucket(2, 8, TimeUnit.MILLISECONDS);

    private long heartbeat = HEARTBEAT;

    ProbeScheduler(
            Members members, OwnCandidates candidates, PathSelector selector, Pinger pinger, PathFinder.Output output) {
        this.members = members;
        this.candidates = candidates;
        this.selector = selector;
        this.pinger = pinger;
        this.output = output;
    }

    long heartbeat() {
        return heartbeat;
    }

    void setAwakePairs(int count) {
        heartbeat = Math.max(HEARTBEAT, count * HEARTBEAT_PER_PAIR);
    }

    /** Pings the home nodes, to learn this node's current mappings and to tell them. */
    void askHomes(long now) {
        members.homes(members.self.homes()).forEach(home -> need(home, now));
    }

    /** Keeps a relay's or an observer's path probed for the next few heartbeats. */
    private void need(Pair pair, long now) {
        pair.need(now + SLOWEST_RETRY + 2 * heartbeat, now);
    }

    /** Sends the pings that are due, and sets the pair's alarm for the next. */
    void run(Pair pair, long now) {
        if (pair.isOpen()) {
            pair.isAwake = false;
            sendTries(pair, now);
            return;
        }
        if (pair.isDirect && pair.peer.alive() && pair.alarm.reached(pair.nextBlockedSearch, now)) {
            pair.usedUntil = now + Pair.LINGER;
            pair.nextBlockedSearch = now + BLOCKED_INTERVAL;
        }
        boolean isInUse = !pair.alarm.reached(Math.max(pair.usedUntil, pair.peerUsesUntil), now);
        boolean isNeeded = !pair.alarm.reached(pair.neededUntil, now);
        setAwake(pair, isInUse || isNeeded, now);
        if (pair.isAwake || members.isHome(pair)) {
            pair.punch.run(pair, members.self, candidates, pinger, now);
        }
        if (isInUse) {
            survey(pair, now);
            if (pair.current != null && pair.current.isNarrow()) {
                requestLink(pair, now);
            }
        }
        sendTries(pair, now);
        if (isInUse || (isNeeded && pair.address() != null)) {
            watch(pair, heartbeat, isInUse, now);
        } else if (members.isHome(pair) && pair.address() != null) {
            watch(pair, KEEPALIVE, false, now);
        }
    }

    private static void setAwake(Pair pair, boolean isAwake, long now) {
        if (isAwake && !pair.isAwake) {
            pair.awakeSince = now;
            pair.nextSurvey = Math.max(pair.nextSurvey, now + FIRST_SURVEY);
            if (pair.current != null) {
                pair.current.unanswered = 0;
            }
        }
        pair.isAwake = isAwake;
    }

    private void sendTries(Pair pair, long now) {
        for (PathState state : pair.paths.values()) {
            if (state.tries > 0 && pair.alarm.reached(state.nextTry, now) && ping(pair, state, false, now)) {
                state.tries--;
                state.nextTry = now + TRY_SPACING;
                pair.alarm.set(state.nextTry);
            }
        }
    }

    private boolean ping(Pair pair, PathState state, boolean isHeartbeat, long now) {
        Pair relay = members.relayOf(state.path);
        if (relay != null) {
            need(relay, now);
        }
        return isHeartbeat ? pinger.heartbeat(pair, state, now) : pinger.probe(pair, state, now);
    }

    private void survey(Pair pair, long now) {
        if (selector.canImprove(pair) && pair.alarm.reached(pair.nextSurvey, now)) {
            pair.surveys++;
            pair.nextSurvey = now + Backoff.delay(FIRST_SURVEY, LONGEST_SURVEY, pair.surveys);
            pair.alarm.set(pair.nextSurvey);
            alternatives(pair, members.relaysFor(pair, 0)).forEach(state -> state.probe(SURVEY_TRIES, now));
        }
    }

    private List<PathState> alternatives(Pair pair, List<Pair> relays) {
        var states = new ArrayList<PathState>();
        if (members.links.contains(pair.name())) {
            states.add(pair.state(new Path.Link()));
        }
        relays.forEach(relay -> states.add(pair.state(new Path.Relay(relay.name()))));
        states.remove(pair.current);
        return states;
    }

    /** Sends heartbeats on the current path, and looks for a replacement when they go unanswered. */
    private void watch(Pair pair, long interval, boolean isInUse, long now) {
        PathState current = pair.current;
        long patience = current == null ? 0 : current.patience();
        if (current != null) {
            long pause = pair.punch.awaitsPeer(now) ? patience : interval;
            if (pair.alarm.reached(current.lastSent + pause, now) && ping(pair, current, true, now)) {
                pair.alarm.set(now + pause);
            }
            if (current.unanswered == 0 || !pair.alarm.reached(current.silentSince + patience, now)) {
                return;
            }
        }
        long silence = now - (current == null ? Math.max(pair.awakeSince, pair.routeSince) : current.silentSince);
        long retry = silence < SLOW_RETRY_AFTER ? RETRY : silence < SLOWEST_RETRY_AFTER ? SLOW_RETRY : SLOWEST_RETRY;
        pair.alarm.set(now + retry);
        if (current != null) {
            long spacing = isInUse && silence < QUICK_RETRY_UNTIL ? QUICK_RETRY : retry;
            retry(pair, current, spacing, now);
            pair.alarm.set(now + spacing);
        }
        List<Pair> relays = isInUse ? members.relaysFor(pair, (int) (silence / NEXT_RELAYS)) : List.of();
        alternatives(pair, relays).forEach(state -> retry(pair, state, retry, now));
        if (isInUse && silence >= LINK_AFTER + patience && now - pair.alternativeSince > silence) {
            requestLink(pair, now);
        }
    }

    private void retry(Pair pair, PathState state, long interval, long now) {
        if (pair.alarm.reached(state.lastSent + interval, now)) {
            ping(pair, state, false, now);
        }
    }

    /** Asks for a link with the peer if it is reachable, and otherwise with one of its home nodes. */
    private void requestLink(Pair pair, long now) {
        if (now < pair.nextLinkRequest || !pair.peer.alive()) {
            return;
        }
        List<Pair> targets = pair.peer.outboundOnly()
                ? members.homes(pair.peer.homes()).stream()
                        .filter(home -> Members.offersRelay(home) && members.hopTo(home) == null)
                        .toList()
                : List.of(pair);
        for (Pair target : targets) {
            if (target.peer.alive() && !members.links.contains(target.name()) && linkRequests.take(now)) {
                pair.nextLinkRequest = now + LINK_INTERVAL;
                output.wantLink(target.name());
            }
        }
    }
}
