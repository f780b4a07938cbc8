package io.dunlin.links.forwarding;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.links.envelope.Envelope;
import io.dunlin.links.forwarding.Directory.Peer;
import io.dunlin.links.forwarding.PeerLink.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Selects the neighbors through which an envelope can reach its destination. */
final class Routes {
    /** Two routes are enough to survive the failure of any one member. */
    private static final int MAX_ROUTES = 2;

    private static final int MAX_RETURN_ROUTES = 4096;
    private static final long RETURN_ROUTE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Clock clock;
    private final Directory directory;
    private final OpenLinks links;
    private final Detours detours;

    /** The neighbor from which each outbound-only member was last heard. It is known before gossip names its homes. */
    private final RecentMap<Long, ReturnRoute> returnRoutes = new RecentMap<>(MAX_RETURN_ROUTES);

    private record ReturnRoute(Hop hop, long sinceNanos) {}

    Routes(ForwardingContext context, Detours detours) {
        this.clock = context.clock();
        this.directory = context.directory();
        this.links = context.links();
        this.detours = detours;
    }

    /** Remembers the neighbor from which an envelope came, as a route back to its source. */
    void learn(Envelope envelope, Hop from) {
        if (envelope.isFromStandIn() && from.id() != envelope.source()) {
            var _ = returnRoutes.put(envelope.source(), new ReturnRoute(from, clock.nanoTime()));
        }
    }

    /**
     * Returns up to two neighbors, the most promising first.
     *
     * @param from the neighbor from which the envelope came, or null if it is the local member's own
     */
    List<Hop> of(Envelope envelope, @Nullable Hop from) {
        long destination = envelope.destination();
        var hops = new ArrayList<Hop>();
        if (envelope.target() == Envelope.Target.LINK_PEER) {
            add(hops, links.newest(destination, link -> link.link().isDialed()));
        } else if (directory.isOutboundOnly()) {
            add(hops, links.current(destination));
            links.homes().stream()
                    .sorted(Comparator.comparingLong(home -> clock.nanoTime() - home.heardNanos()))
                    .forEach(home -> add(hops, home));
        } else if (envelope.target() == Envelope.Target.STAND_IN) {
            add(hops, links.newest(destination, link -> link.role() == Role.CLIENT));
            if (hops.isEmpty() || from == null) {
                addHomes(hops, destination);
            }
        } else if (envelope.type().isProbe()) {
            hops.add(new Hop.GossipPort(destination));
        } else {
            hops.addAll(toward(destination));
        }
        hops.removeIf(hop -> from != null && hop.id() == from.id());
        return hops.subList(0, Math.min(MAX_ROUTES, hops.size()));
    }

    private void addHomes(List<Hop> hops, long destination) {
        ReturnRoute back = returnRoutes.get(destination);
        if (back != null && clock.nanoTime() - back.sinceNanos() < RETURN_ROUTE_NANOS) {
            add(hops, back.hop());
        }
        Peer peer = directory.withId(destination);
        if (peer != null) {
            peer.homes().stream()
                    .map(directory::withId)
                    .filter(Objects::nonNull)
                    .filter(home -> home.isDialable() && home.id() != directory.localId())
                    .sorted(Comparator.comparing(home -> home.state() != State.ALIVE))
                    .forEach(home -> add(hops, toward(home.id()).getFirst()));
        }
    }

    /** Returns the detour to an ordinary member, or else the member itself. */
    private List<Hop> toward(long id) {
        List<Hop> detour = detours.use(id);
        return detour.isEmpty() ? List.of(new Hop.GossipPort(id)) : detour;
    }

    private static void add(List<Hop> hops, @Nullable Hop hop) {
        if (hop != null && hops.stream().noneMatch(other -> other.id() == hop.id())) {
            hops.add(hop);
        }
    }
}
