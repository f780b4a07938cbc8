package io.dunlin.links.routing;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.pacing.Backoff;
import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.links.envelope.LinkMessage;
import io.dunlin.links.forwarding.Directory;
import io.dunlin.links.forwarding.Directory.Peer;
import io.dunlin.links.forwarding.ForwardingContext;
import io.dunlin.links.forwarding.OpenLinks;
import io.dunlin.links.forwarding.PeerLink;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an outbound-only member linked to two home nodes.
 * <ol>
 *   <li>While one is missing, it dials former home nodes, then other members, and then the extra seeds. Each candidate
 *       has its own backoff. Former home nodes are remembered even after they are purged, since they may restart.
 *   <li>It asks the peer of a new link to be a home node, and announces it in the member's metadata.
 *   <li>It exchanges the full state with that node, which may have restarted, and forwards only for members it knows.
 *   <li>It gives up a home node that keeps its link but is not a live member, such as one that has been removed.
 * </ol>
 */
final class HomeNodes {
    private static final PrintableLog LOG = PrintableLog.of(HomeNodes.class);

    private static final int WANTED = 2;
    private static final int MAX_FORMER = 4;
    private static final int MAX_DIALS = 8;
    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The longest backoff without any home node, when the member is cut off. */
    private static final long MAX_URGENT_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How long a dial may take before the next candidate is dialed as well. */
    private static final long STAGGER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How long a home node may be no live member while the other one is, in ticks of one second. */
    private static final int MAX_ABSENT_TICKS = 10;

    private final ForwardingContext context;
    private final Clock clock;
    private final Directory directory;
    private final OpenLinks links;
    private final RoutingOptions options;
    private final ProtocolHooks.Membership membership;
    private final Dials dials;
    private final Runnable announce;

    /** The addresses at which former home nodes were reached, the most recent one last. */
    private final SequencedMap<String, List<HostPort>> former = new LinkedHashMap<>();

    /** The recent dials, by member name or, for an extra seed, by address. */
    private final Map<String, Attempts> attempts = new HashMap<>();

    private Clock.Timer timer = () -> {};
    private int pendingDials;
    private int absentTicks;

    private record Candidate(String key, @Nullable String name, List<HostPort> addresses) {}

    private static final class Attempts {
        int count;
        long lastNanos;
        boolean isPending;
    }

    /**
     * Creates an instance that is idle until the member is outbound-only.
     *
     * @param announce announces the peers of the home links
     */
    HomeNodes(
            ForwardingContext context,
            RoutingOptions options,
            ProtocolHooks.Membership membership,
            Dials dials,
            Runnable announce) {
        this.context = context;
        this.clock = context.clock();
        this.directory = context.directory();
        this.links = context.links();
        this.options = options;
        this.membership = membership;
        this.dials = dials;
        this.announce = announce;
    }

    /** Makes the peer of a link that this member has dialed a home node, if one is needed. */
    void offer(PeerLink link) {
        Peer peer = directory.withId(link.id());
        if (!links.isOpen(link) || isHome(link.id()) || peer != null && peer.isLive() && peer.isOutboundOnly()) {
            return;
        }
        List<PeerLink> before = links.homes();
        boolean isFull = before.size() >= WANTED;
        if (isFull && (!lacksRelay() || peer == null || !peer.relays())) {
            return;
        }
        var _ = link.send(new LinkMessage.Open(true));
        links.assign(link, PeerLink.Role.HOME);
        if (isFull) {
            links.close(before.getLast());
        }
        LOG.debug("gossip {}: {} is a home node", context.name(), link.link().peer());
        announce.run();
        membership.exchangeWith(link.link().peer());
        if (before.isEmpty() && !former.isEmpty()) {
            // The members that were cut off together have declared each other dead. Each refutes that only once the
            // home node knows it and hears the claim, so the claim is repeated when all have had time to return.
            clock.schedule(
                    2 * MAX_URGENT_BACKOFF_NANOS,
                    () -> membership.exchangeWith(link.link().peer()));
        }
    }

    private boolean isHome(long id) {
        return links.homes().stream().anyMatch(home -> home.id() == id);
    }

    /** Returns whether all home nodes are known not to relay packets. */
    private boolean lacksRelay() {
        return links.homes().stream()
                .map(home -> directory.withId(home.id()))
                .allMatch(peer -> peer != null && !peer.relays());
    }

    /** Handles the loss of a home link. */
    void lost(PeerLink link) {
        LOG.debug(
                "gossip {}: lost the link with home node {}",
                context.name(),
                link.link().peer());
        former.putLast(link.link().peer(), link.dialedAt());
        if (former.size() > MAX_FORMER) {
            former.pollFirstEntry();
        }
        // Without any home node nobody would hear the news, and the former ones are the likeliest to return.
        if (!links.homes().isEmpty()) {
            announce.run();
        }
        clock.execute(this::maintain);
    }

    /** Gives up a home node that has departed. Without a live one, this member itself may be the one that is cut off. */
    void tick() {
        List<PeerLink> absent =
                links.homes().stream().filter(home -> !isLive(home.id())).toList();
        absentTicks = absent.isEmpty() || absent.size() == links.homes().size() ? 0 : absentTicks + 1;
        if (absentTicks >= MAX_ABSENT_TICKS) {
            absentTicks = 0;
            links.close(absent.getFirst());
            former.remove(absent.getFirst().link().peer());
        }
    }

    private boolean isLive(long id) {
        Peer peer = directory.withId(id);
        return peer != null && peer.isLive();
    }

    /** Forgets the failures so far, and the dials from an address that the host has given up. */
    void reset() {
        attempts.clear();
        pendingDials = 0;
        maintain();
    }

    /** Dials the next candidate, if a home node is missing. */
    void maintain() {
        timer.cancel();
        long now = clock.nanoTime();
        attempts.values().removeIf(past -> !past.isPending && now - past.lastNanos > 2 * MAX_BACKOFF_NANOS);
        if (!directory.isOutboundOnly() || links.homes().size() >= WANTED && !lacksRelay()) {
            return;
        }
        boolean isStaggering =
                attempts.values().stream().anyMatch(past -> past.isPending && now - past.lastNanos < STAGGER_NANOS);
        if (!isStaggering && pendingDials < MAX_DIALS) {
            candidates().filter(this::isDue).findFirst().ifPresent(this::dial);
        }
        if (pendingDials > 0 || links.homes().isEmpty()) {
            timer = clock.schedule(MIN_BACKOFF_NANOS, this::maintain);
        }
    }

    private Stream<Candidate> candidates() {
        List<Peer> members = directory.dialable(context.random());
        members.sort(Comparator.comparing(peer -> !peer.relays()));
        if (links.homes().size() >= WANTED) {
            return members.stream().filter(Peer::relays).map(peer -> candidate(peer.name()));
        }
        Stream<Candidate> named = Stream.concat(
                        former.reversed().keySet().stream(), members.stream().map(Peer::name))
                .filter(name -> !isHome(NodeIds.of(name)))
                .map(this::candidate);
        // An extra seed's name is unknown, so it is of use only if some member could still become a home node.
        if (!links.homes().isEmpty() && members.stream().allMatch(peer -> isHome(peer.id()))) {
            return named;
        }
        return Stream.concat(
                named,
                options.extraSeeds().get().stream()
                        .filter(seed -> links.homes().stream()
                                .noneMatch(home -> home.dialedAt().contains(seed)))
                        .map(seed -> new Candidate("at " + seed, null, List.of(seed))));
    }

    private Candidate candidate(String name) {
        var addresses = new ArrayList<>(former.getOrDefault(name, List.of()));
        Peer peer = directory.named(name);
        if (peer != null && peer.isDialable()) {
            addresses.addAll(peer.dialAddresses());
        }
        // The limit keeps the list of a member that moves again and again from growing.
        List<HostPort> distinct = addresses.stream().distinct().toList();
        return new Candidate(
                name, name, distinct.size() <= MAX_DIALS || peer == null ? distinct : peer.dialAddresses());
    }

    private boolean isDue(Candidate candidate) {
        Attempts past = attempts.get(candidate.key());
        if (past == null) {
            return true;
        }
        long max = links.homes().isEmpty() ? MAX_URGENT_BACKOFF_NANOS : MAX_BACKOFF_NANOS;
        long backoff = Backoff.delay(MIN_BACKOFF_NANOS, max, past.count - 1);
        return !past.isPending && clock.nanoTime() - past.lastNanos >= backoff;
    }

    /** A dial that succeeds also counts toward the backoff, in case the peer closes each link at once. */
    private void dial(Candidate candidate) {
        Attempts past = attempts.computeIfAbsent(candidate.key(), _ -> new Attempts());
        past.count++;
        past.lastNanos = clock.nanoTime();
        past.isPending = true;
        pendingDials++;
        dials.dial(candidate.addresses(), candidate.name(), result -> {
            past.isPending = false;
            if (past.equals(attempts.get(candidate.key()))) {
                pendingDials--;
            }
            switch (result) {
                case Dials.Failed failed ->
                    LOG.debug("gossip {}: no link to {}: {}", context.name(), candidate.key(), failed.why());
                case Dials.Connected(PeerLink link) -> {
                    offer(link);
                    if (link.role() == PeerLink.Role.JOIN) {
                        links.close(link);
                    }
                }
            }
            maintain();
        });
    }
}
