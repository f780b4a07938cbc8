package io.dunlin.links.forwarding;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.links.envelope.Envelope;
import io.dunlin.links.forwarding.Directory.Peer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds routes between two ordinary members that cannot reach each other.
 * <ol>
 *   <li>A search probes the peer directly, through a few other members, and on a link with it if there is one.
 *   <li>A direct response ends the search and removes the detour. Otherwise, the first two neighbors through which a
 *       response came are the detour.
 *   <li>The peer adopts the reverse route with the first envelope that takes the detour, and starts its own search.
 *   <li>A detour that is in use is searched again every few seconds. An idle one costs nothing.
 * </ol>
 */
final class Detours {
    private static final PrintableLog LOG = PrintableLog.of(Detours.class);

    private static final int NEW_CANDIDATES = 3;
    private static final int MAX_SEARCHES = 64;
    private static final int PROBES = 3;
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long LAST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(700);
    private static final long SEARCH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ForwardingContext context;
    private final Clock clock;
    private final Directory directory;
    private final Neighbors neighbors;

    /** The peers that have been searched for. There is at most one entry for each member. */
    private final Map<Long, Route> routes = new HashMap<>();

    private int searches;

    private static final class Route {
        List<Hop> detour = List.of();

        @Nullable
        Search search;

        long searchedNanos;
        boolean isReported;
    }

    Detours(ForwardingContext context, Neighbors neighbors) {
        this.context = context;
        this.clock = context.clock();
        this.directory = context.directory();
        this.neighbors = neighbors;
    }

    /** Returns the detour to a member, which is empty if there is none, and keeps it up to date. */
    List<Hop> use(long id) {
        Route route = routes.get(id);
        if (route == null || route.detour.isEmpty()) {
            return List.of();
        }
        List<Hop> usable = route.detour.stream().filter(this::isUsable).toList();
        if (usable.size() < route.detour.size() || isDue(route)) {
            search(id);
        }
        return usable.isEmpty() ? route.detour.stream().filter(this::isSuspect).toList() : usable;
    }

    private boolean isSuspect(Hop hop) {
        Peer peer = directory.withId(hop.id());
        return hop instanceof Hop.GossipPort && peer != null && peer.state() == State.SUSPECT;
    }

    private boolean isDue(Route route) {
        return clock.nanoTime() - route.searchedNanos >= SEARCH_INTERVAL_NANOS;
    }

    private boolean isUsable(Hop hop) {
        if (hop instanceof PeerLink link) {
            return context.links().isOpen(link);
        }
        Peer peer = directory.withId(hop.id());
        return peer != null && peer.state() == State.ALIVE;
    }

    /** Starts a search for a route to an ordinary member, unless one is running. */
    void search(long id) {
        Peer peer = directory.withId(id);
        if (peer == null
                || !peer.isDialable()
                || id == directory.localId()
                || !context.hasKey()
                || directory.isOutboundOnly()
                || searches >= MAX_SEARCHES) {
            return;
        }
        Route route = routes.computeIfAbsent(id, _ -> new Route());
        if (route.search == null) {
            searches++;
            var search = new Search(peer, route);
            route.search = search;
            search.step(0);
        }
    }

    /** Handles an envelope from an ordinary member, which would not have sent one if it reached this member directly. */
    void arrived(long source, Hop from) {
        if (from.equals(new Hop.GossipPort(source))) {
            return; // A call that began on a detour is repeated directly once the detour has ended.
        }
        Route before = routes.get(source);
        // The peer keeps its detour for a moment after this member has found that direct contact works again.
        if (before == null || before.detour.isEmpty() && (before.search != null || isDue(before))) {
            search(source);
            Route route = routes.get(source);
            if (route != null) {
                route.detour = List.of(from);
            }
        }
    }

    void probeAnswered(Envelope reply, Hop from) {
        Route route = routes.get(reply.source());
        if (route != null && route.search != null) {
            route.search.answered(reply.number(), from);
        }
    }

    /** Forgets the routes to members that have been purged, or are outbound-only. */
    void prune() {
        routes.keySet().removeIf(id -> {
            Peer peer = directory.withId(id);
            return peer == null || !peer.isDialable();
        });
    }

    private final class Search {
        private final Peer peer;
        private final Route route;
        private final Envelope probe;
        private final Hop direct;
        private final Set<Hop> unanswered = new LinkedHashSet<>();
        private final List<Hop> answered = new ArrayList<>();
        private Clock.Timer timer = () -> {};

        Search(Peer peer, Route route) {
            this.peer = peer;
            this.route = route;
            this.probe = neighbors.envelope(Envelope.Type.PROBE, peer.id(), Envelope.Target.ORDINARY, Bytes.EMPTY);
            this.direct = new Hop.GossipPort(peer.id());
            unanswered.add(direct);
            unanswered.addAll(route.detour);
            PeerLink link = context.links().current(peer.id());
            if (link != null) {
                unanswered.add(link);
            }
        }

        void step(int probes) {
            if (probes > PROBES) {
                finish(answered);
                return;
            }
            if (!answered.isEmpty()) {
                route.detour = List.copyOf(answered);
            }
            if (probes < PROBES) {
                if (answered.size() < 2) {
                    directory.dialable(context.random()).stream()
                            .<Hop>map(other -> new Hop.GossipPort(other.id()))
                            .filter(hop -> !unanswered.contains(hop) && !answered.contains(hop))
                            .limit(NEW_CANDIDATES)
                            .toList()
                            .forEach(unanswered::add);
                }
                unanswered.forEach(hop -> neighbors.send(hop, probe));
            }
            timer = clock.schedule(probes < PROBES ? PROBE_INTERVAL_NANOS : LAST_WAIT_NANOS, () -> step(probes + 1));
        }

        void answered(int number, Hop from) {
            if (number != probe.number() || !unanswered.remove(from)) {
                return;
            }
            if (from.equals(direct)) {
                timer.cancel();
                finish(List.of());
            } else if (answered.size() < 2) {
                answered.add(from);
            }
        }

        private void finish(List<Hop> detour) {
            searches--;
            route.search = null;
            route.searchedNanos = clock.nanoTime();
            route.detour = List.copyOf(detour);
            if (route.isReported == detour.isEmpty()) {
                route.isReported = !detour.isEmpty();
                LOG.info(
                        route.isReported
                                ? "gossip {}: {} does not respond directly over UDP, so gossip with it takes a detour"
                                : "gossip {}: the detour to {} has ended",
                        context.name(),
                        peer.name());
            }
        }
    }
}
