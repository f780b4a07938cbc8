package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the path to each peer. The life of a pair that cannot use ordinary VXLAN:
 *
 * <ol>
 *   <li>Gossip announces the peer. {@link KeyExchange} derives the pair's keys, and {@link PathSelector} routes it over
 *       a link or through a home node before any frame is sent.
 *   <li>The data path reports traffic. {@link ProbeScheduler} starts pinging the path, and each {@link Frame} carries
 *       the sender's candidates.
 *   <li>{@link HolePunch} pings the peer's candidates. {@link FrameHandler} answers pings and verifies their sources.
 *   <li>{@link PathSelector} moves the pair to a better path once that has answered, and {@link MtuSearch} measures it.
 *   <li>If the path falls silent while another answers, the pair fails over and the search starts again.
 *       It also leaves a path that answers only small pings, until that path answers a larger one.
 *   <li>Without traffic the pings stop, and a punched path expires.
 * </ol>
 *
 * <p>Time, randomness and I/O are arguments. Times are on the scale of {@link System#nanoTime}. Most calls only record
 * their input, so call {@link #tick} after every batch of them. Not thread-safe.
 */
public final class PathFinder {
    /** The effects of the protocol. The methods are called on the caller's thread, and must not call back. */
    public interface Output {
        /** Replaces the routes of the data path. There is one for every peer that has a valid public key. */
        void routes(List<PeerRoute> routes);

        /** Sends a control frame without a relay header. A TTL of 0 selects the default. */
        void send(NextHop hop, byte[] frame, int ttl);

        /** Sends a control frame to a relay, with a relay header. */
        void sendRelayed(NextHop hop, long ticket, long destination, byte[] frame);

        /** Asks for a link to a reachable member. The request is repeated for as long as the link is missing. */
        void wantLink(String name);

        /** Reports that the path to a peer that is in use has changed. */
        default void pathChanged(Report path) {}

        /** Returns whether a peer's candidate may be probed. Addresses inside the overlay must not be. */
        default boolean mayProbe(IpAddress address) {
            return true;
        }
    }

    /**
     * The current path to a peer.
     *
     * @param relay the name of the first relay, or null unless the path is relayed
     * @param address the first hop, or null if that is a link or there is no path
     * @param roundTrip the latest round-trip time, or null if no ping has been answered on this path
     * @param sinceNanos the time at which the path was selected
     * @param answeredNanos the time of the latest answer on this path; {@code sinceNanos} if there is no round trip
     * @param isNarrow whether the path answers pings but carries no data, and no other has replaced it
     */
    public record Report(
            String peer,
            PeerRoute.Kind kind,
            @Nullable String relay,
            NextHop.@Nullable Udp address,
            @Nullable Duration roundTrip,
            long sinceNanos,
            long answeredNanos,
            boolean isNarrow) {}

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long LONGEST_SLEEP = 60_000;

    private final String name;
    private final Output output;
    private final long originNanos;
    private final RandomGenerator random;
    private final FrameCipher cipher;
    private final Members members;
    private final OwnCandidates candidates;
    private final Pinger pinger;
    private final PathSelector selector;
    private final ProbeScheduler scheduler;
    private final PingRequests requests;
    private final FrameHandler handler;
    private final Set<String> blocked = new HashSet<>();

    private KeyExchange keys;
    private long now;
    private boolean hasSelf;
    private boolean areRoutesStale;
    private long rejectedFrames;

    /**
     * Creates an instance with a new key and no peers. It publishes no routes before {@link #setSelf} is called.
     *
     * @param random the source of the key and of ping IDs, which must be cryptographically strong
     */
    public PathFinder(String name, RandomGenerator random, Output output, long nowNanos) {
        this.name = name;
        this.output = output;
        this.originNanos = nowNanos;
        this.random = random;
        this.keys = new KeyExchange(name, random);
        this.members = new Members(StandInAddress.of(name).low());
        this.cipher = new FrameCipher(members.id);
        this.candidates = new OwnCandidates(members);
        this.pinger = new Pinger(members, candidates, cipher, random, output);
        this.selector = new PathSelector(members, name);
        this.scheduler = new ProbeScheduler(members, candidates, selector, pinger, output);
        this.requests = new PingRequests(members, this::path);
        this.handler = new FrameHandler(members, cipher, candidates, pinger, scheduler, requests);
    }

    /** Returns the X25519 public key, which peers need. It has 32 bytes. */
    public byte[] publicKey() {
        return keys.publicKey();
    }

    /**
     * Replaces the key, because a machine that is restored from a snapshot would otherwise repeat its nonces. Every pair
     * starts again as after a restart, and works once the peer has learned the new {@link #publicKey}.
     */
    public void renewKey(long nowNanos) {
        keys = new KeyExchange(name, random);
        List<Peer> peers =
                members.byName.values().stream().map(pair -> pair.peer).toList();
        members.byName.clear();
        setPeers(peers, nowNanos);
    }

    public void setSelf(Self self, long nowNanos) {
        advance(nowNanos);
        if (hasSelf && self.equals(members.self)) {
            return;
        }
        boolean hasMoved = hasSelf && !self.addresses().equals(members.self.addresses());
        members.self = self;
        hasSelf = true;
        candidates.invalidate();
        if (hasMoved) {
            scheduler.askHomes(now);
        }
        visitAll();
    }

    /** Replaces the set of peers. A peer keeps its state for as long as it keeps its public key. */
    public void setPeers(Collection<Peer> peers, long nowNanos) {
        advance(nowNanos);
        var names = new HashSet<String>();
        boolean hasChanged = false;
        for (Peer peer : peers) {
            if (!peer.name().equals(name) && names.add(peer.name())) {
                hasChanged |= update(peer);
            }
        }
        blocked.removeIf(peer -> !names.contains(peer) && members.byName.containsKey(peer));
        if (members.byName.keySet().retainAll(names) || hasChanged) {
            members.index();
            areRoutesStale = true;
            candidates.invalidate();
            visitAll();
        }
    }

    private boolean update(Peer peer) {
        Pair pair = members.byName.get(peer.name());
        if (pair != null && pair.peer.publicKey().equals(peer.publicKey())) {
            Peer before = pair.peer;
            pair.peer = peer;
            if (before.outboundOnly() != peer.outboundOnly()
                    || (pair.isDirect && peer.addresses().isEmpty())) {
                pair.forgetPaths();
            } else if (!before.addresses().equals(peer.addresses())) {
                pair.punch.restart();
            }
            return !before.equals(peer);
        }
        members.byName.remove(peer.name());
        keys.agree(peer.name(), peer.publicKey()).ifPresent(shared -> {
            var added = new Pair(members.id, peer, cipher.newSession(shared));
            added.isBlocked = blocked.contains(peer.name());
            added.isDirect = members.canBeDirect(peer);
            members.byName.put(peer.name(), added);
        });
        return pair != null || members.byName.containsKey(peer.name());
    }

    public void linkUp(String peer, long nowNanos) {
        advance(nowNanos);
        if (members.links.add(peer)) {
            visitAll();
        }
    }

    public void linkDown(String peer, long nowNanos) {
        advance(nowNanos);
        if (members.links.remove(peer)) {
            visitAll();
        }
    }

    /** Starts the search for another path to a peer that ordinary VXLAN does not reach. */
    public void blocked(String peer, long nowNanos) {
        advance(nowNanos);
        Pair pair = members.byName.get(peer);
        if (blocked.add(peer) && pair != null) {
            if (pair.isDirect) {
                pair.forgetPaths();
            }
            pair.isBlocked = true;
            pair.nextBlockedSearch = now;
            visitAll();
        }
    }

    /** Returns a blocked peer to ordinary VXLAN. */
    public void open(String peer, long nowNanos) {
        advance(nowNanos);
        Pair pair = members.byName.get(peer);
        if (blocked.remove(peer) && pair != null) {
            pair.isBlocked = false;
            visitAll();
        }
    }

    /** Records that the path to a peer has carried traffic. While that lasts, call it about once a second. */
    public void active(long node, long nowNanos) {
        advance(nowNanos);
        Pair pair = members.byId.get(node);
        if (pair != null) {
            pair.use(now);
        }
    }

    /**
     * Handles a control frame, which need not be authentic.
     *
     * @param viaRelay the node ID of the last relay, or 0
     */
    public void frame(NextHop from, long viaRelay, byte[] frame, long nowNanos) {
        advance(nowNanos);
        if (!hasSelf || !handler.handle(from, viaRelay, frame, now)) {
            rejectedFrames++;
        }
    }

    /**
     * Measures a round trip on the path that traffic takes. This counts as traffic, so it starts the search for a better
     * path.
     *
     * @param result receives the path that answered, or nothing if the peer is unknown or the timeout expires
     */
    public void ping(String peer, Duration timeout, Consumer<Optional<Report>> result, long nowNanos) {
        advance(nowNanos);
        requests.add(peer, timeout, result, nowNanos, now);
    }

    /** Sends the pings that are due and publishes changed routes. Returns the time at which to call it again. */
    public long tick(long nowNanos) {
        advance(nowNanos);
        long next = Math.min(now + LONGEST_SLEEP, requests.serve(scheduler.heartbeat(), now));
        if (hasSelf) {
            // A pair can wake its relay, and a relay's new hop changes the routes of other pairs.
            do {
                refreshCandidates();
            } while (visitDuePairs());
            publishRoutes();
            int awake = 0;
            for (Pair pair : members.byName.values()) {
                next = Math.min(next, pair.alarm.due());
                awake += pair.isAwake ? 1 : 0;
            }
            scheduler.setAwakePairs(awake);
        }
        return originNanos + next * NANOS_PER_MILLI;
    }

    private void refreshCandidates() {
        if (candidates.refresh()) {
            members.byName.values().forEach(pair -> pair.punch.restart());
            visitAll();
        }
    }

    /** Visits the pairs whose alarms have rung, and returns whether there were any. */
    private boolean visitDuePairs() {
        // The pair that has waited longest comes first, so that the rate limit starves none.
        List<Pair> due = members.byName.values().stream()
                .filter(pair -> pair.alarm.due() <= now)
                .sorted(Comparator.comparingLong(pair -> pair.lastPing))
                .toList();
        boolean hasRelayMoved = false;
        for (Pair pair : due) {
            pair.alarm.clear();
            NextHop.Udp address = pair.address();
            selector.select(pair, scheduler.heartbeat(), now);
            updateRoute(pair);
            scheduler.run(pair, now);
            if (!Objects.equals(address, pair.address()) && !pair.peer.outboundOnly()) {
                candidates.invalidate();
                hasRelayMoved |= pair.peer.relays();
            }
        }
        if (hasRelayMoved) {
            visitAll();
        }
        return !due.isEmpty();
    }

    private void updateRoute(Pair pair) {
        PeerRoute before = pair.route;
        PeerRoute route = selector.route(pair, now);
        pair.route = route;
        areRoutesStale |= !route.equals(before);
        if (before == null
                || before.kind() != route.kind()
                || before.relay() != route.relay()
                || !Objects.equals(before.hop(), route.hop())) {
            pair.routeSince = now;
            if (pair.isInUse(now)) {
                report(pair).ifPresent(output::pathChanged);
            }
        }
    }

    private void publishRoutes() {
        if (areRoutesStale) {
            areRoutesStale = false;
            output.routes(members.byName.values().stream()
                    .map(pair -> Objects.requireNonNull(pair.route))
                    .toList());
        }
    }

    private void visitAll() {
        members.byName.values().forEach(pair -> pair.alarm.set(now));
    }

    private void advance(long nowNanos) {
        now = Math.max(now, (nowNanos - originNanos) / NANOS_PER_MILLI);
        pinger.nowNanos = nowNanos;
    }

    /** Returns the path to each peer, as of the last {@link #tick}. */
    public List<Report> paths() {
        return members.byName.values().stream()
                .flatMap(pair -> report(pair).stream())
                .toList();
    }

    /** Returns the path to a peer, as of the last {@link #tick}. */
    public Optional<Report> path(String peer) {
        return Optional.ofNullable(members.byName.get(peer)).flatMap(this::report);
    }

    private Optional<Report> report(Pair pair) {
        PeerRoute route = pair.route;
        if (route == null) {
            return Optional.empty();
        }
        PathState answered = pair.current != null && pair.current.isVerified() ? pair.current : null;
        Pair relay = members.byId.get(route.relay());
        return Optional.of(new Report(
                pair.name(),
                route.kind(),
                relay == null ? null : relay.name(),
                route.hop() instanceof NextHop.Udp address ? address : null,
                answered == null ? null : Duration.ofNanos(answered.roundTripNanos),
                originNanos + pair.routeSince * NANOS_PER_MILLI,
                originNanos + (answered == null ? pair.routeSince : answered.lastAnswer) * NANOS_PER_MILLI,
                answered != null && answered.isNarrow()));
    }

    public NatReport nat() {
        return candidates.report();
    }

    /** Returns the number of frames that were forged, replayed, malformed, or from an unknown run of a node. */
    public long rejectedFrames() {
        return rejectedFrames;
    }
}
