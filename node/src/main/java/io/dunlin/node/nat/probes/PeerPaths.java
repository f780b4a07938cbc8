package io.dunlin.node.nat.probes;

import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerPath.State;
import io.dunlin.node.packet.path.ProbeStage;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the data-path reachability of each peer. It schedules probes, and infers from the responses which network
 * paths are open and which are blocked. The caller supplies the time. Not thread-safe.
 *
 * <p>A path is considered blocked when {@value #MAX_CONSECUTIVE_LOSSES} consecutive probes are lost while gossip
 * considers the peer alive. If the peer had crashed, the gossip failure detector would suspect it by then, and report
 * that separately.
 */
final class PeerPaths {
    /** The number of consecutive lost probes after which a path counts as blocked. */
    static final int MAX_CONSECUTIVE_LOSSES = 5;

    /**
     * The number of consecutive lost probes after which the node looks for another path. A single loss is common,
     * because a new peer ignores probes until it has learned of this node.
     */
    static final int LOSSES_BEFORE_SEARCH = 2;

    /**
     * The delay between a probe response and the next probe to that peer, with ±25% jitter. In a large cluster the
     * interval is longer, because of {@link #INTERVAL_PER_PEER} and {@link #MAX_PEERS_PER_TICK}.
     */
    static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

    /** The interval grows by this much per peer, so an idle node's probe traffic is constant from 33 to 200 peers. */
    private static final Duration INTERVAL_PER_PEER = Duration.ofMillis(300);

    private static final Duration MAX_INTERVAL = Duration.ofMinutes(1);

    /**
     * The maximum number of peers probed per call to {@link #due}. This limits probe traffic to a few kilobytes per
     * second, regardless of cluster size.
     */
    static final int MAX_PEERS_PER_TICK = 50;

    /** A path that carries large packets is probed this many times as often, and always with a padded probe. */
    private static final int BUSY_SPEEDUP = 4;

    /** How long after the response to an unpadded probe the padded probe that was sent with it counts as lost. */
    private static final Duration PADDED_PROBE_LAG = Duration.ofMillis(500);

    private static final int MAX_DEPARTED = 1000;

    private final long timeoutNanos;
    private final RandomGenerator random;

    /** The probe state of each peer, keyed by peer name, least recently probed first. */
    private final Map<String, Path> paths = new LinkedHashMap<>();

    private final Map<Integer, Path> byNumber = new HashMap<>();

    /** The last known state of departed peers, retained mainly to report the time of last contact. */
    private final Map<String, PeerPath> departed = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, PeerPath> eldest) {
            return size() > MAX_DEPARTED;
        }
    };

    private final List<Peer> blocked = new ArrayList<>();
    private final List<Peer> recovered = new ArrayList<>();
    private final int interfaceMtu;

    /**
     * A remote node to be probed.
     *
     * @param discriminator the BFD discriminator that probes to the node must carry
     */
    record Peer(String name, IpAddress vtep, int discriminator) {}

    private static final class Path {
        final Peer peer;
        final int number;
        State state = State.UNKNOWN;

        @Nullable
        Instant lastContact;

        @Nullable
        Duration roundTrip;

        /** The send time of the pending probe. */
        long sentNanos;

        /** Whether the pending probe repeats an unanswered one, so that a response cannot be timed. */
        boolean isRepeated;

        long dueNanos;
        boolean isWaiting;
        int round;
        int lost;
        final SizeSearch sizes;

        Path(Peer peer, int number, long dueNanos, int interfaceMtu) {
            this.peer = peer;
            this.number = number;
            this.dueNanos = dueNanos;
            this.sizes = new SizeSearch(interfaceMtu);
        }

        /** Returns the state for the workloads' packets, which are larger than a probe. */
        State stateForData() {
            return sizes.isNarrow() ? State.BLOCKED : state;
        }

        boolean isDue(long nowNanos) {
            return nowNanos - dueNanos >= 0;
        }
    }

    /**
     * Creates an instance with no peers.
     *
     * @param timeout the probe response timeout. {@value #MAX_CONSECUTIVE_LOSSES} times this value must be long enough
     *     for gossip to suspect a crashed peer
     * @param interfaceMtu the size of the largest packet that this host sends
     * @param random the source of jitter and of the probe identifiers, which an attacker would have to guess to forge a
     *     response
     */
    PeerPaths(Duration timeout, int interfaceMtu, RandomGenerator random) {
        this.timeoutNanos = timeout.toNanos();
        this.interfaceMtu = interfaceMtu;
        this.random = random;
    }

    /** Replaces the set of peers, keeping the state of those that are unchanged. */
    void updatePeers(Collection<Peer> peers, long nowNanos) {
        var current = new HashMap<String, Peer>();
        peers.forEach(peer -> current.put(peer.name, peer));
        paths.values().removeIf(path -> {
            boolean hasDeparted = !current.containsKey(path.peer.name);
            if (hasDeparted) {
                byNumber.remove(path.number);
                departed.put(path.peer.name, new PeerPath(path.peer.vtep, State.UNKNOWN, path.lastContact));
            }
            return hasDeparted;
        });
        for (Peer peer : peers) {
            Path before = paths.get(peer.name);
            if (before == null || !before.peer.equals(peer)) {
                add(peer, before, nowNanos);
            }
        }
    }

    private void add(Peer peer, @Nullable Path before, long nowNanos) {
        int number = unusedNumber();
        var path = new Path(peer, number, nowNanos, interfaceMtu);
        if (before != null) {
            byNumber.remove(before.number);
            // Preserve the BLOCKED state, so that the path's recovery is logged later.
            path.state = before.state == State.BLOCKED ? State.BLOCKED : State.UNKNOWN;
            path.lastContact = before.lastContact;
        }
        PeerPath earlier = departed.remove(peer.name);
        if (earlier != null) {
            path.lastContact = earlier.lastContact();
        }
        paths.put(peer.name, path);
        byNumber.put(number, path);
    }

    private int unusedNumber() {
        int number = random.nextInt() & ~SizeSearch.MAX_SIZES;
        while (number == 0 || byNumber.containsKey(number)) {
            number = random.nextInt() & ~SizeSearch.MAX_SIZES;
        }
        return number;
    }

    /** Returns a probe with its own identifier, or null if the peer is unknown. */
    ProbeStage.@Nullable Probe extraProbe(String name) {
        Path path = paths.get(name);
        return path == null
                ? null
                : new ProbeStage.Probe(path.peer.vtep, path.peer.discriminator, unusedNumber(), path.round);
    }

    /** Brings the next padded probe forward for the VTEPs to which large packets are being sent. */
    void verifyMtus(Predicate<IpAddress> isBusy) {
        for (Path path : paths.values()) {
            if (path.state == State.OPEN && !path.isWaiting && path.sizes.mtu() > 0 && isBusy.test(path.peer.vtep)) {
                path.sizes.verifyInNextRound();
                long soon = path.sentNanos + interval() / BUSY_SPEEDUP;
                path.dueNanos = soon - path.dueNanos < 0 && !path.sizes.isUndecided() ? soon : path.dueNanos;
            }
        }
    }

    /** Returns whether {@link #due} would return any probe. */
    boolean hasDueProbes(long nowNanos) {
        for (Path path : paths.values()) {
            if (path.isDue(nowNanos)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the probes to send now. Call it about once a second.
     *
     * @param isAlive tests whether gossip considers the named node alive and does not suspect it
     */
    List<ProbeStage.Probe> due(long nowNanos, Predicate<String> isAlive) {
        var chosen = new ArrayList<Path>();
        choose(chosen, nowNanos, true); // peers whose last probe was lost come first
        choose(chosen, nowNanos, false);
        var probes = new ArrayList<ProbeStage.Probe>();
        for (Path path : chosen) {
            if (path.isWaiting) {
                recordLoss(path, isAlive);
            }
            probes.add(new ProbeStage.Probe(path.peer.vtep, path.peer.discriminator, path.number, path.round));
            addPaddedProbes(probes, path, nowNanos);
            path.round = path.round + 1 & Integer.MAX_VALUE;
            path.sentNanos = nowNanos;
            path.isRepeated = path.isWaiting;
            path.isWaiting = true;
            path.dueNanos = nowNanos + (path.state == State.BLOCKED ? jitteredInterval() : timeoutNanos);
            paths.remove(path.peer.name);
            paths.put(path.peer.name, path); // Reinserting moves the peer to the end of the probe order.
        }
        return probes;
    }

    private static void addPaddedProbes(List<ProbeStage.Probe> probes, Path path, long nowNanos) {
        int sizes = path.sizes.next(!path.isWaiting, nowNanos);
        // The smallest goes first. After a larger one, it would share its GSO packet, and might be dropped with it.
        for (int index = SizeSearch.MAX_SIZES - 1; index >= 0; index--) {
            if ((sizes >>> index & 1) != 0) {
                int number = path.number + 1 + index;
                int size = path.sizes.size(index);
                probes.add(new ProbeStage.Probe(path.peer.vtep, path.peer.discriminator, number, path.round, size));
            }
        }
    }

    private void choose(List<Path> chosen, long nowNanos, boolean isWaiting) {
        for (Path path : paths.values()) {
            if (chosen.size() == MAX_PEERS_PER_TICK) {
                return;
            }
            if (path.isWaiting == isWaiting && path.isDue(nowNanos)) {
                chosen.add(path);
            }
        }
    }

    private void recordLoss(Path path, Predicate<String> isAlive) {
        if (path.state == State.BLOCKED) {
            return;
        }
        if (!isAlive.test(path.peer.name)) {
            // Do not count the loss: gossip cannot reach the peer either, so its host or the whole network may be down.
            path.lost = 0;
            return;
        }
        path.lost++;
        if (path.lost == MAX_CONSECUTIVE_LOSSES) {
            path.state = State.BLOCKED;
            blocked.add(path.peer);
        }
    }

    private long nextDelay(Path path) {
        if (!path.sizes.isUndecided()) {
            return jitteredInterval();
        }
        // The many probes of a search can take long to cross a slow link.
        return path.sizes.isSearchUnanswered() ? timeoutNanos : Math.min(timeoutNanos, PADDED_PROBE_LAG.toNanos());
    }

    private long interval() {
        return Math.clamp(paths.size() * INTERVAL_PER_PEER.toNanos(), PROBE_INTERVAL.toNanos(), MAX_INTERVAL.toNanos());
    }

    private long jitteredInterval() {
        long interval = interval();
        return interval + random.nextLong(-interval / 4, interval / 4);
    }

    /**
     * Handles a probe response from a VTEP. The response is matched to its probe by the probe identifier, and
     * unsolicited responses are ignored.
     */
    void onResponse(IpAddress sender, int number, long nowNanos, Instant time) {
        Path path = byNumber.get(number & ~SizeSearch.MAX_SIZES);
        if (path == null || !path.peer.vtep.equals(sender)) {
            return;
        }
        int size = (number & SizeSearch.MAX_SIZES) - 1;
        if (size >= 0) {
            path.sizes.answered(size);
            if (!path.isWaiting) {
                path.dueNanos = nowNanos + nextDelay(path);
            }
            return;
        }
        if (path.state == State.BLOCKED) {
            recovered.add(path.peer);
        }
        path.state = State.OPEN;
        path.lastContact = time;
        path.lost = 0;
        if (path.isWaiting) {
            path.isWaiting = false;
            if (!path.isRepeated) {
                path.roundTrip = Duration.ofNanos(nowNanos - path.sentNanos);
            }
            path.dueNanos = nowNanos + nextDelay(path);
        }
    }

    /** Returns the names of the peers that have stopped responding, including those not yet reported as blocked. */
    Set<String> silent() {
        return paths.values().stream()
                .filter(path -> path.stateForData() == State.BLOCKED || path.lost >= LOSSES_BEFORE_SEARCH)
                .map(path -> path.peer.name)
                .collect(Collectors.toUnmodifiableSet());
    }

    Map<String, Duration> roundTrips() {
        var times = new HashMap<String, Duration>();
        paths.forEach((name, path) -> {
            if (path.roundTrip != null && path.state == State.OPEN) {
                times.put(name, path.roundTrip);
            }
        });
        return Map.copyOf(times);
    }

    /** Returns the probed path MTU of each VTEP that is reachable on the data path. */
    Map<IpAddress, Integer> sizes() {
        var sizes = new HashMap<IpAddress, Integer>();
        for (Path path : paths.values()) {
            if (path.state == State.OPEN && path.sizes.mtu() > 0) {
                sizes.put(path.peer.vtep, path.sizes.mtu());
            }
        }
        return sizes;
    }

    /** Returns and clears the list of peers whose paths have become blocked since the last call. */
    List<Peer> drainBlocked() {
        return drain(blocked);
    }

    /** Returns and clears the list of peers whose blocked paths have recovered since the last call. */
    List<Peer> drainRecovered() {
        return drain(recovered);
    }

    private static List<Peer> drain(List<Peer> changed) {
        List<Peer> taken = List.copyOf(changed);
        changed.clear();
        return taken;
    }

    /** Returns a snapshot of the data-path reachability of all peers, including departed ones, keyed by peer name. */
    Map<String, PeerPath> all() {
        var all = new HashMap<>(departed);
        paths.forEach(
                (name, path) -> all.put(name, new PeerPath(path.peer.vtep, path.stateForData(), path.lastContact)));
        return Map.copyOf(all);
    }
}
