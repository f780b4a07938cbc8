package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import java.util.Objects;
import java.util.Optional;

/** Answers pings, and records what pings and pongs reveal about a pair's paths. It never changes a route itself. */
record FrameHandler(
        Members members,
        FrameCipher cipher,
        OwnCandidates candidates,
        Pinger pinger,
        ProbeScheduler scheduler,
        PingRequests requests) {
    /** The number of pings to an address from which an authentic frame has arrived. */
    private static final int TRIGGERED_TRIES = 4;

    /** Handles a frame. Returns false if it is forged, replayed, malformed, or from an unknown run of a node. */
    boolean handle(NextHop from, long viaRelay, byte[] bytes, long now) {
        long sender = FrameCipher.sender(bytes);
        Pair pair = sender == 0 ? null : members.byId.get(sender);
        if (pair == null) {
            return false;
        }
        Optional<FrameCipher.Received> decrypted = cipher.decrypt(pair.session, bytes);
        if (decrypted.isEmpty()) {
            return false;
        }
        FrameCipher.Received received = decrypted.get();
        if (received.isLatest()) {
            pair.punch.offered(received.frame().offer());
        }
        switch (received.frame()) {
            case Frame.Ping ping -> onPing(pair, ping, from, viaRelay, received.isLatest(), now);
            case Frame.Pong pong -> onPong(pair, pong, from, viaRelay, now);
        }
        pair.alarm.set(now);
        return true;
    }

    private void onPing(Pair pair, Frame.Ping ping, NextHop from, long viaRelay, boolean isLatest, long now) {
        pinger.pong(pair, ping, from, viaRelay, now);
        if (pair.isOpen()) {
            return;
        }
        if (ping.inUse()) {
            pair.peerUsesUntil = now + PathSelector.FRESH + 2 * scheduler.heartbeat();
        }
        NextHop.Udp source = viaRelay == 0 && from instanceof NextHop.Udp udp ? udp : null;
        if (ping.selected() && isLatest && members.follows(pair)) {
            pair.nominated = source;
        }
        if (source != null) {
            heardFrom(pair, source, now);
        }
    }

    /** Verifies the source of an authentic frame, since anyone on the way can resend a frame from another address. */
    private void heardFrom(Pair pair, NextHop.Udp source, long now) {
        if (pair.current != null && source.equals(pair.address())) {
            pair.current.lastPinged = now;
        } else if (pinger.mayProbe(source)) {
            PathState state = pair.state(new Path.Udp(source));
            if (now - state.lastAnswer >= PathSelector.FRESH) {
                state.probe(TRIGGERED_TRIES, now);
            }
        }
    }

    private void onPong(Pair pair, Frame.Pong pong, NextHop from, long viaRelay, long now) {
        Pair.Probe probe = pair.probes.remove(pong.id());
        if (probe == null) {
            return;
        }
        PathState state = probe.state();
        if (!pair.isOpen() && state.path instanceof Path.Udp(var address) && (viaRelay != 0 || !address.equals(from))) {
            if (viaRelay == 0 && from instanceof NextHop.Udp source) {
                heardFrom(pair, source, now); // A host with several addresses may answer from another one.
            }
            return;
        }
        state.answered(pinger.nowNanos - probe.sentNanos(), now);
        Pair relay = members.relayOf(state.path);
        if (relay != null) {
            state.endsOverLink = pong.overLink();
            state.hasSecondRelay = relay.id != pong.viaRelay();
        } else if (state.path instanceof Path.Udp && !pair.peer.outboundOnly()) {
            observe(state, pong, now);
        }
        if (probe.size() > 0) {
            state.minimalPings = 0;
            pair.presumesNarrow &= !(state.path instanceof Path.Udp);
        } else if (state.isNarrow()) {
            pinger.padded(pair, state, MtuSearch.MIN_PAYLOAD, now); // The path is avoided until this is answered.
            if (relay != null && pair.current != null && pair.current.isNarrow()) {
                relay.use(now); // The fault may be on the hop to the relay, which is measured only while it is in use.
            }
        }
        if (state == pair.current) {
            measureMtu(pair, state, probe.size(), now);
            requests.answered(pair, probe.sentNanos());
        }
    }

    private void observe(PathState state, Frame.Pong pong, long now) {
        if (Objects.equals(state.observed, pong.observed())) {
            return;
        }
        if (state.observed != null) {
            scheduler.askHomes(now); // One mapping has changed, so the others have probably changed too.
        }
        state.observed = pong.observed();
        candidates.invalidate();
    }

    private void measureMtu(Pair pair, PathState current, int answeredSize, long now) {
        if (pair.mtu == null || pair.isDirect || current.path instanceof Path.Link) {
            return;
        }
        if (answeredSize > 0) {
            pair.mtu.answered(answeredSize);
        } else if (now < pair.usedUntil) {
            boolean wasNarrow = current.isNarrow();
            for (int size : pair.mtu.nextVolley(now)) {
                pinger.padded(pair, current, size, now);
            }
            if (current.isNarrow() && !wasNarrow) {
                pair.presumesNarrow = true;
                pair.paths.values().forEach(PathState::presumeNarrow);
                pair.surveys = 0;
                pair.nextSurvey = now;
            }
        }
    }
}
