package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which path a pair uses, and describes it as a route.
 *
 * <p>A pair leaves a path that can still be used only for one that has answered. Silence alone is no reason to move:
 * a stalled process, at either end, silences all paths alike.
 */
final class PathSelector {
    // The costs of paths; the lowest wins. IPv4 comes first because a home node can observe a NAT mapping only on the
    // path in use.
    private static final int NOMINATED = 0;
    private static final int LAN = 10;
    private static final int PUNCHED = 14;
    private static final int IPV6_PENALTY = 1;
    private static final int UDP_RELAY = 20;
    private static final int SECOND_RELAY_PENALTY = 5;
    private static final int LINK = 30;
    private static final int LINK_HOP_PENALTY = 20;
    private static final int NARROW_PENALTY = 100;

    /** The time for which an answer is evidence that a path works. */
    static final long FRESH = 1000;

    /**
     * The silence and the number of lost pings after which a path that was working has failed. With the wait for the
     * next heartbeat, the pair moves before TCP's third retransmission at 1.4 seconds.
     */
    private static final long FAILURE_SILENCE = 700;

    private static final int FAILURE_PINGS = 6;

    /** The silence after which an overloaded path has failed. TCP's fourth retransmission follows at 3 seconds. */
    private static final long OVERLOADED_SILENCE = 2200;

    /** The same limits for a path that had not been confirmed lately, because its pair was idle. */
    private static final long UNCONFIRMED_SILENCE = 400;

    private static final int UNCONFIRMED_PINGS = 3;

    /** The time that the current path has to answer after another path has, since a stall ends for both at once. */
    private static final long GRACE = 200;

    /** The silence after which a path is dropped without a replacement, since its NAT mappings may have expired. */
    private static final long LIFETIME = 25_000;

    /** The same for a path with a home node. It outlasts the loss of one keepalive. */
    private static final long HOME_LIFETIME = 40_000;

    /** The time after its last answer for which the peer may have packets relayed from an address that is not in use. */
    private static final long SOURCE_LIFETIME = 300_000;

    private static final int IPV4_HEADERS = 28;
    private static final int IPV6_HEADERS = 48;
    private static final int MIN_MTU = 576;
    private static final int MAX_MTU = 9216;

    private final Members members;
    private final String name;

    PathSelector(Members members, String name) {
        this.members = members;
        this.name = name;
    }

    /**
     * Updates the pair's current path.
     *
     * @param heartbeat the interval between the regular pings of a pair that is in use
     */
    void select(Pair pair, long heartbeat, long now) {
        boolean canBeDirect = members.canBeDirect(pair.peer);
        if (canBeDirect && !pair.isBlocked) {
            if (!pair.isDirect) {
                pair.forgetPaths();
            }
            pair.isDirect = true;
            pair.current = pair.state(new Path.Udp(pair.peer.addresses().getFirst()));
            return;
        }
        if (pair.isDirect && !canBeDirect) {
            pair.forgetPaths();
            pair.isDirect = false;
        }
        PathState current = pair.current;
        PathState best = bestAlternative(pair, now);
        if (current == null || !isUsable(pair, current, now)) {
            move(pair, best != null ? best : pair.isDirect ? null : fallback(pair), now);
        } else if (best != null && best.unanswered == 0 && cost(pair, best) < cost(pair, current)) {
            move(pair, best, now);
        } else if (best != null && hasFailed(pair, current, best, heartbeat, now)) {
            move(pair, best, now);
        } else if (!pair.isInUse(now) && isGuess(current, now)) {
            move(pair, fallback(pair), now);
        }
    }

    private @Nullable PathState bestAlternative(Pair pair, long now) {
        PathState best = null;
        for (PathState state : pair.paths.values()) {
            if (state != pair.current
                    && now - state.lastAnswer < FRESH + state.smoothedRoundTrip
                    && members.hop(pair, state.path) != null
                    && (best == null || cost(pair, state) < cost(pair, best))) {
                best = state;
            }
        }
        return best;
    }

    private boolean isUsable(Pair pair, PathState state, long now) {
        if (members.hop(pair, state.path) == null) {
            return false;
        }
        if (!(state.path instanceof Path.Udp(var address))
                || (!members.self.outboundOnly() && pair.peer.addresses().contains(address))) {
            return true; // No NAT mapping can expire on this path.
        }
        boolean isKeptAlive = members.isHome(pair) || pair.peer.homes().contains(name);
        long lastHeard = Math.max(state.lastAnswer, state.lastPinged);
        return !pair.alarm.reached(lastHeard + (isKeptAlive ? HOME_LIFETIME : LIFETIME), now);
    }

    /** Returns whether a relay or link is selected without recent evidence, so that membership should decide. */
    private static boolean isGuess(PathState state, long now) {
        return !(state.path instanceof Path.Udp) && now - state.lastAnswer >= LIFETIME;
    }

    private static boolean hasFailed(Pair pair, PathState current, PathState alternative, long heartbeat, long now) {
        if (current.unanswered == 0 || alternative.lastAnswer < current.silentSince) {
            return false;
        }
        if (pair.alternativeSince < current.silentSince) {
            pair.alternativeSince = now;
        }
        boolean wasConfirmed = current.silentSince - current.lastAnswer <= heartbeat + FRESH;
        long limit = current.isOverloaded() ? OVERLOADED_SILENCE : FAILURE_SILENCE;
        long silence = Math.max(wasConfirmed ? limit : UNCONFIRMED_SILENCE, 3 * current.smoothedRoundTrip);
        return current.unanswered >= (wasConfirmed ? FAILURE_PINGS : UNCONFIRMED_PINGS)
                && pair.alarm.reached(Math.max(current.silentSince + silence, pair.alternativeSince + GRACE), now);
    }

    /** Returns the path to use before any has answered: the link with the peer, or else the first relay in reach. */
    private @Nullable PathState fallback(Pair pair) {
        if (members.links.contains(pair.name())) {
            return pair.state(new Path.Link());
        }
        for (Pair relay : members.relaysFor(pair, 0)) {
            if (members.hopTo(relay) != null) {
                return pair.state(new Path.Relay(relay.name()));
            }
        }
        return null;
    }

    private static void move(Pair pair, @Nullable PathState next, long now) {
        PathState previous = pair.current;
        if (next == previous) {
            return;
        }
        if (previous != null) {
            previous.tries = 0;
        }
        pair.current = next;
        pair.mtu = null;
        if (next == null) {
            return;
        }
        pair.isDirect = false;
        next.unanswered = 0;
        if (next.path instanceof Path.Udp) {
            pair.punch.succeeded();
        }
        if (next.path instanceof Path.Udp || pair.isInUse(now)) {
            next.probe(1, now); // This ping tells the peer which path is selected.
        }
        if (previous != null && previous.isVerified() && pair.isInUse(now)) {
            pair.surveys = 0;
            pair.nextSurvey = now + FRESH;
        }
    }

    /** Returns whether another relay or a link could be better than the current path. */
    boolean canImprove(Pair pair) {
        return pair.current == null || cost(pair, pair.current) > UDP_RELAY;
    }

    private int cost(Pair pair, PathState state) {
        return costOfKind(pair, state) + (state.isNarrow() ? NARROW_PENALTY : 0);
    }

    private int costOfKind(Pair pair, PathState state) {
        return switch (state.path) {
            case Path.Udp(var address) when address.equals(pair.nominated) -> NOMINATED;
            case Path.Udp(var address) ->
                (isInLan(pair, address) ? LAN : PUNCHED) + (address.address().isIpv4() ? 0 : IPV6_PENALTY);
            case Path.Link _ -> LINK;
            case Path.Relay _ ->
                UDP_RELAY
                        + (members.hop(pair, state.path) instanceof NextHop.OverLink ? LINK_HOP_PENALTY : 0)
                        + (state.endsOverLink ? LINK_HOP_PENALTY : 0)
                        + (state.hasSecondRelay ? SECOND_RELAY_PENALTY : 0);
        };
    }

    private static boolean isInLan(Pair pair, NextHop.Udp udp) {
        IpAddress address = udp.address();
        boolean isUniqueLocal = address.high() >>> 57 == 0xfc >>> 1; // fc00::/7 (RFC 4193)
        return pair.punch.isPeersLocalAddress(udp)
                && (isUniqueLocal || address.toInetAddress().isSiteLocalAddress());
    }

    /** Returns the route for the pair's current path. */
    PeerRoute route(Pair pair, long now) {
        PathState current = pair.current;
        NextHop hop = current == null ? null : members.hop(pair, current.path);
        PeerRoute.Kind kind;
        Pair relay = null;
        int mtu = 0;
        if (pair.isDirect) {
            kind = PeerRoute.Kind.DIRECT;
            hop = pair.peer.addresses().getFirst();
        } else if (current == null || hop == null) {
            kind = PeerRoute.Kind.NONE;
        } else {
            relay = members.relayOf(current.path);
            kind = switch (current.path) {
                case Path.Udp _ -> PeerRoute.Kind.PUNCHED;
                case Path.Link _ -> PeerRoute.Kind.LINK;
                case Path.Relay _ -> PeerRoute.Kind.RELAYED;
            };
            mtu = mtu(pair, relay);
        }
        KeyExchange.PairKeys keys = pair.session.keys;
        return new PeerRoute(
                pair.id,
                pair.peer.vtep(),
                kind,
                hop,
                relay == null ? 0 : relay.id,
                keys.out().ticket(),
                keys.in().ticket(),
                mtu,
                otherSources(pair, hop, now));
    }

    private int mtu(Pair pair, @Nullable Pair relay) {
        int mtu =
                lower(lower(lower(MAX_MTU, members.self.mtu()), pair.peer.mtu()), relay == null ? 0 : relay.peer.mtu());
        // A relay's next hop is unknown, and may use IPv6.
        NextHop.Udp address = pair.address();
        boolean isIpv4 = address == null ? relay == null : address.address().isIpv4();
        int headers = isIpv4 ? IPV4_HEADERS : IPV6_HEADERS;
        if (pair.mtu == null || pair.mtu.ceiling() != mtu - headers) {
            pair.mtu = new MtuSearch(mtu - headers, headers);
        }
        return pair.mtu.estimate();
    }

    private static int lower(int mtu, int announced) {
        return announced <= 0 ? mtu : Math.clamp(announced, MIN_MTU, mtu);
    }

    /** Returns the verified addresses from which the peer may send, since the two ends can select different paths. */
    private static Set<IpAddress> otherSources(Pair pair, @Nullable NextHop hop, long now) {
        var sources = new HashSet<IpAddress>();
        for (PathState state : pair.paths.values()) {
            if (state.path instanceof Path.Udp(var udp)
                    && !udp.equals(hop)
                    && !pair.alarm.reached(state.lastAnswer + SOURCE_LIFETIME, now)) {
                sources.add(udp.address());
            }
        }
        return sources;
    }
}
