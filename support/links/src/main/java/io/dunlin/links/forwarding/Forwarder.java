package io.dunlin.links.forwarding;

import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.hooks.RoutingDrop;
import io.dunlin.gossip.transport.internal.Transport.CallResult;
import io.dunlin.gossip.transport.internal.Transport.Receiver;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.links.envelope.Envelope;
import io.dunlin.links.envelope.Envelope.Target;
import io.dunlin.links.forwarding.Directory.Peer;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends, forwards and delivers envelopes.
 * <ol>
 *   <li>{@link Routes} selects up to two neighbors. A packet goes to both, so the failure of a home node loses nothing,
 *       even before it is noticed. A call, which may be large, goes to both only when {@link RoutedCalls} repeats it.
 *   <li>An ordinary member forwards an envelope in the same way, if it is from one member to another.
 *   <li>The destination discards duplicates, and hands the payload to the protocol as if it had come directly.
 *   <li>A response starts toward the neighbor from which the request came.
 * </ol>
 */
final class Forwarder {
    private static final int REMEMBERED = 4096;

    private final Directory directory;
    private final RoutingDrop.Counter drops;
    private final Receiver receiver;
    private final Neighbors neighbors;
    private final Detours detours;
    private final Routes routes;
    private final RoutedCalls calls;
    private final RecentMap<Identity, Boolean> seenCopies = new RecentMap<>(REMEMBERED);
    private final RecentMap<Identity, Boolean> seenMessages = new RecentMap<>(REMEMBERED);

    private record Identity(long source, long destination, Envelope.Type type, int number, int attempt) {}

    Forwarder(ForwardingContext context, Receiver receiver) {
        this.directory = context.directory();
        this.drops = context.drops();
        this.receiver = receiver;
        this.neighbors = new Neighbors(context);
        this.detours = new Detours(context, neighbors);
        this.routes = new Routes(context, detours);
        this.calls = new RoutedCalls(context.clock(), envelope -> route(envelope, null));
    }

    Detours detours() {
        return detours;
    }

    RoutedCalls calls() {
        return calls;
    }

    /** Returns whether an address is reached without an envelope. */
    boolean isDirect(InetSocketAddress to) {
        if (directory.isOutboundOnly() || NodeIds.isStandIn(to)) {
            return false;
        }
        Peer peer = directory.at(to);
        return peer == null || !peer.isDialable() || detours.use(peer.id()).isEmpty();
    }

    void send(InetSocketAddress to, byte[] packet) {
        Envelope envelope = envelope(Envelope.Type.PACKET, to, packet);
        if (envelope != null) {
            var _ = route(envelope, null);
        }
    }

    void call(InetSocketAddress to, byte[] request, boolean wantsReply, long timeoutNanos, Consumer<CallResult> done) {
        Envelope envelope = envelope(wantsReply ? Envelope.Type.CALL : Envelope.Type.MESSAGE, to, request);
        if (envelope == null) {
            calls.fail(done, "no member that an outbound-only node can reach has this address");
        } else {
            calls.start(envelope, timeoutNanos, done);
        }
    }

    private @Nullable Envelope envelope(Envelope.Type type, InetSocketAddress to, byte[] payload) {
        if (NodeIds.isStandIn(to)) {
            Target target = NodeIds.isLinkPeer(to) ? Target.LINK_PEER : Target.STAND_IN;
            return neighbors.envelope(type, NodeIds.of(to), target, Bytes.wrap(payload));
        }
        Peer peer = directory.at(to);
        if (peer == null || !peer.isDialable()) {
            drops.count(RoutingDrop.NO_ROUTE);
            return null;
        }
        return neighbors.envelope(type, peer.id(), Target.ORDINARY, Bytes.wrap(payload));
    }

    /** Sends an envelope on its next hop. Returns false if there is none. */
    private boolean route(Envelope envelope, @Nullable Hop from) {
        List<Hop> hops = routes.of(envelope, from);
        if (hops.isEmpty()) {
            drops.count(RoutingDrop.NO_ROUTE);
        } else if (takesAllRoutes(envelope)) {
            hops.forEach(hop -> neighbors.send(hop, envelope));
        } else {
            neighbors.send(hops.getFirst(), envelope);
        }
        return !hops.isEmpty();
    }

    private static boolean takesAllRoutes(Envelope envelope) {
        return envelope.type() == Envelope.Type.PACKET || envelope.attempt() > 0;
    }

    void receive(Envelope envelope, Hop from) {
        boolean isForThisMember = envelope.destination() == directory.localId();
        if (!mayComeFrom(envelope, from) || !isForThisMember && !isBetweenMembers(envelope, from)) {
            drops.count(RoutingDrop.NOT_BETWEEN_MEMBERS);
            return;
        }
        // The copies of a probe test different routes. Any other copy is redundant, or has been replayed.
        if (!envelope.type().isProbe() && !isNew(seenCopies, envelope, envelope.attempt())) {
            return;
        }
        if (isForThisMember) {
            deliver(envelope, from);
        } else if (envelope.hopsLeft() == 0 || envelope.target() == Target.LINK_PEER || directory.isOutboundOnly()) {
            drops.count(RoutingDrop.NO_ROUTE);
        } else {
            routes.learn(envelope, from);
            var _ = route(envelope.forwarded(), from);
        }
    }

    /**
     * Returns whether a neighbor may pass on an envelope. One that is joining or outbound-only forwards nothing, so it
     * speaks only for itself, under the name that it gave for the link.
     */
    private static boolean mayComeFrom(Envelope envelope, Hop from) {
        if (!(from instanceof PeerLink link)) {
            return envelope.target() != Target.LINK_PEER;
        }
        boolean forwards = link.role() == PeerLink.Role.HOME || link.role() == PeerLink.Role.ON_DEMAND;
        return envelope.source() == link.id() || forwards && envelope.target() != Target.LINK_PEER;
    }

    private static boolean isNew(RecentMap<Identity, Boolean> seen, Envelope envelope, int attempt) {
        return seen.put(
                new Identity(envelope.source(), envelope.destination(), envelope.type(), envelope.number(), attempt),
                true);
    }

    /** Members that were declared dead count until they are purged, because they need gossip to refute that. */
    private boolean isBetweenMembers(Envelope envelope, Hop from) {
        return directory.withId(envelope.source()) != null
                && directory.withId(envelope.destination()) != null
                && directory.withId(from.id()) != null;
    }

    private void deliver(Envelope envelope, Hop from) {
        Target target = envelope.target();
        if (target != Target.LINK_PEER && (target == Target.STAND_IN) != directory.isOutboundOnly()) {
            drops.count(RoutingDrop.FORMER_ADDRESS);
            return;
        }
        routes.learn(envelope, from);
        if (target == Target.ORDINARY
                && !envelope.isFromStandIn()
                && !envelope.type().isProbe()) {
            detours.arrived(envelope.source(), from);
        }
        byte[] payload = envelope.payload().array();
        switch (envelope.type()) {
            case PACKET -> receiver.packet(sourceAddress(envelope, from), payload);
            case CALL -> {
                // A repeated call is answered again. Pings and push/pull exchanges are idempotent.
                byte[] reply = receiver.call(sourceAddress(envelope, from), payload);
                neighbors.send(
                        from, envelope.response(Envelope.Type.REPLY, reply == null ? Bytes.EMPTY : Bytes.wrap(reply)));
            }
            case MESSAGE -> {
                neighbors.send(from, envelope.response(Envelope.Type.REPLY, Bytes.EMPTY));
                if (isNew(seenMessages, envelope, 0)) {
                    var _ = receiver.call(sourceAddress(envelope, from), payload);
                }
            }
            case REPLY -> calls.replied(envelope);
            case PROBE -> neighbors.send(from, envelope.response(Envelope.Type.PROBE_REPLY, Bytes.EMPTY));
            case PROBE_REPLY -> detours.probeAnswered(envelope, from);
        }
    }

    private InetSocketAddress sourceAddress(Envelope envelope, Hop from) {
        if (!envelope.isFromStandIn()) {
            if (envelope.target() == Target.LINK_PEER && from instanceof PeerLink link) {
                return link.link().remoteAddress();
            }
            Peer peer = directory.withId(envelope.source());
            if (peer != null) {
                return peer.address();
            }
        }
        return NodeIds.standIn(envelope.source());
    }
}
