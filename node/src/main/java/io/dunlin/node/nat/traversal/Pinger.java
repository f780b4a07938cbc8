package io.dunlin.node.nat.traversal;

import io.dunlin.common.pacing.TokenBucket;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Sends pings and pongs, within the rate limits of the node and of each pair. */
final class Pinger {
    /** The limit for the regular pings on selected paths, which a search must not crowd out. */
    static final int HEARTBEATS_PER_SECOND = 300;

    /** The limit for all other pings. */
    static final int PROBES_PER_SECOND = 500;

    private static final int RELAY_HEADER_LENGTH = 16;

    /** The delay after which a pair that has met a rate limit tries again. */
    private static final long LIMITED_RETRY = 50;

    private final Members members;
    private final OwnCandidates candidates;
    private final FrameCipher cipher;
    private final RandomGenerator random;
    private final PathFinder.Output output;
    private final TokenBucket heartbeats =
            new TokenBucket(HEARTBEATS_PER_SECOND, HEARTBEATS_PER_SECOND, TimeUnit.MILLISECONDS);
    private final TokenBucket probes = new TokenBucket(PROBES_PER_SECOND, PROBES_PER_SECOND, TimeUnit.MILLISECONDS);

    /** The caller's time at full resolution, for measuring round trips. */
    long nowNanos;

    Pinger(
            Members members,
            OwnCandidates candidates,
            FrameCipher cipher,
            RandomGenerator random,
            PathFinder.Output output) {
        this.members = members;
        this.candidates = candidates;
        this.cipher = cipher;
        this.random = random;
        this.output = output;
    }

    /** Returns whether an address that a peer has named can be another node's unicast address. */
    boolean mayProbe(NextHop.Udp target) {
        InetAddress address = target.address().toInetAddress();
        boolean isBroadcast = target.address().isIpv4() && target.address().lowInt() == -1;
        if (isBroadcast
                || address.isAnyLocalAddress()
                || address.isMulticastAddress()
                || address.isLinkLocalAddress()
                || StandInAddress.is(target.address().high())) {
            return false;
        }
        List<NextHop.Udp> own = members.self.addresses();
        if (address.isLoopbackAddress()
                && own.stream().noneMatch(udp -> udp.address().toInetAddress().isLoopbackAddress())) {
            return false;
        }
        return !own.contains(target) && members.self.canSendTo(target) && output.mayProbe(target.address());
    }

    /** Sends the regular ping on a selected path. Returns false if it has to wait for the node's rate limit. */
    boolean heartbeat(Pair pair, PathState state, long now) {
        return ping(pair, state, heartbeats, now);
    }

    /** Sends any other ping. Returns false if it has to wait for the node's rate limit. */
    boolean probe(Pair pair, PathState state, long now) {
        return ping(pair, state, probes, now);
    }

    private boolean ping(Pair pair, PathState state, TokenBucket limit, long now) {
        if (!limit.has(1, now)) {
            pair.alarm.set(now + LIMITED_RETRY);
            return false;
        }
        state.sent(now);
        if (send(pair, state, 0, 0, now)) {
            limit.take(now);
        }
        return true;
    }

    /** Sends a ping that fills a UDP payload of the given size, unless the node's rate limit is reached. */
    void padded(Pair pair, PathState state, int size, long now) {
        if (probes.take(now) && send(pair, state, size, 0, now) && size <= MtuSearch.MIN_PAYLOAD && !state.isNarrow()) {
            state.minimalPings++;
        }
    }

    /** Opens this node's NAT for the given addresses. Returns false if that has to wait for a rate limit. */
    boolean open(Pair pair, List<NextHop.Udp> targets, int ttl, long now) {
        if (!probes.has(targets.size(), now) || !pair.unverifiedPings.has(targets.size(), now)) {
            pair.alarm.set(now + LIMITED_RETRY);
            return false;
        }
        for (NextHop.Udp target : targets) {
            probes.take(now);
            send(pair, pair.state(new Path.Udp(target)), 0, ttl, now);
        }
        return true;
    }

    private boolean send(Pair pair, PathState state, int size, int ttl, long now) {
        NextHop hop = members.hop(pair, state.path);
        boolean isUnverified = state.path instanceof Path.Udp && (state != pair.current || !state.isVerified());
        if (hop == null || (isUnverified && !pair.unverifiedPings.take(now))) {
            return false;
        }
        Pair relay = members.relayOf(state.path);
        var ping = new Frame.Ping(
                random.nextLong(), now < pair.usedUntil, state == pair.current, candidates.offer(pair.punch));
        int length = size - FrameCipher.OVERHEAD - (relay == null ? 0 : RELAY_HEADER_LENGTH);
        byte[] frame = cipher.encrypt(pair.session, ping.encode(length));
        pair.remember(ping.id(), new Pair.Probe(state, nowNanos, size));
        pair.lastPing = now;
        if (relay == null) {
            output.send(hop, frame, ttl);
        } else {
            output.sendRelayed(hop, relay.session.keys.out().ticket(), pair.id, frame);
        }
        return true;
    }

    /** Answers a ping on the path on which it arrived. */
    void pong(Pair pair, Frame.Ping ping, NextHop from, long viaRelay, long now) {
        Pair sender = viaRelay == 0 ? pair : members.byId.get(viaRelay);
        if (sender == null
                || (from instanceof NextHop.Udp && !from.equals(sender.address()) && !pair.unverifiedPongs.take(now))) {
            return;
        }
        NextHop.Udp source = viaRelay == 0 && from instanceof NextHop.Udp udp ? udp : null;
        var pong = new Frame.Pong(
                ping.id(), from instanceof NextHop.OverLink, viaRelay, source, candidates.offer(pair.punch));
        byte[] frame = cipher.encrypt(pair.session, pong.encode(0));
        if (viaRelay == 0) {
            output.send(from, frame, 0);
        } else {
            output.sendRelayed(from, sender.session.keys.out().ticket(), pair.id, frame);
        }
    }
}
