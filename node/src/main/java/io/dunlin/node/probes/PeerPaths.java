package io.dunlin.node.probes;

import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerPath.State;
import io.dunlin.node.path.ProbeStage;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state of the data path to each peer. It schedules probes, and infers from the responses which paths are open and
 * which are blocked. The caller supplies the time. Not thread-safe.
 *
 * <p>A path is blocked when {@value #LOST_IN_A_ROW} consecutive probes are lost while gossip considers the peer alive.
 * A crashed peer is suspected by then, and gossip reports that separately.
 */
final class PeerPaths {
    /** The number of consecutive lost probes after which a path counts as blocked. */
    static final int LOST_IN_A_ROW = 5;

    /**
     * The time from a response to the next probe, with ±25% jitter. With many peers, {@link #MOST_AT_ONCE} makes it
     * longer.
     */
    static final Duration REST = Duration.ofSeconds(10);

    /**
     * The maximum number of peers probed per call of {@link #due}. It limits the traffic to a few kilobytes per second
     * for any number of peers.
     */
    static final int MOST_AT_ONCE = 50;

    /** The maximum number of departed peers to remember. */
    private static final int MOST_GONE = 1000;

    private final long patienceNanos;
    private final RandomGenerator random;

    /** The paths by peer name, least recently probed first. */
    private final Map<String, Path> paths = new LinkedHashMap<>();

    private final Map<Integer, Path> byNumber = new HashMap<>();

    /** The last known state of departed peers, for which the time of last contact is of most interest. */
    private final Map<String, PeerPath> gone = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, PeerPath> eldest) {
            return size() > MOST_GONE;
        }
    };

    private final List<Peer> blocked = new ArrayList<>();
    private final List<Peer> mended = new ArrayList<>();
    private final int whole;

    /**
     * Another node.
     *
     * @param discriminator the discriminator that probes to the node must carry, or 0 if it does not respond to probes
     */
    record Peer(String name, IpAddress vtep, int discriminator) {}

    private static final class Path {
        final Peer peer;
        final int number;
        State state = State.UNKNOWN;

        @Nullable
        Instant lastContact;

        long dueNanos;
        boolean isWaiting;
        int round;
        int lost;
        final SizeSearch sizes;

        Path(Peer peer, int number, long dueNanos, int whole) {
            this.peer = peer;
            this.number = number;
            this.dueNanos = dueNanos;
            this.sizes = new SizeSearch(whole);
        }

        boolean isDue(long nowNanos) {
            return peer.discriminator != 0 && nowNanos - dueNanos >= 0;
        }
    }

    /**
     * @param patience the response timeout. {@value #LOST_IN_A_ROW} times this value must be enough for gossip to
     *     suspect a crashed peer
     * @param whole the size of the largest packet that this host sends
     * @param random the source of jitter and of the probe identifiers that a forger would have to guess
     */
    PeerPaths(Duration patience, int whole, RandomGenerator random) {
        this.patienceNanos = patience.toNanos();
        this.whole = whole;
        this.random = random;
    }

    /** Replaces the set of peers, keeping the state of those that are unchanged. */
    void meet(Collection<Peer> living, long nowNanos) {
        var now = new HashMap<String, Peer>();
        living.forEach(peer -> now.put(peer.name, peer));
        paths.values().removeIf(path -> {
            boolean isGone = !now.containsKey(path.peer.name);
            if (isGone) {
                byNumber.remove(path.number);
                gone.put(path.peer.name, new PeerPath(path.peer.vtep, State.UNKNOWN, path.lastContact));
            }
            return isGone;
        });
        for (Peer peer : living) {
            Path before = paths.get(peer.name);
            if (before == null || !before.peer.equals(peer)) {
                enter(peer, before, nowNanos);
            }
        }
    }

    private void enter(Peer peer, @Nullable Path before, long nowNanos) {
        int number = random.nextInt() & ~SizeSearch.MOST;
        while (number == 0 || byNumber.containsKey(number)) {
            number = random.nextInt() & ~SizeSearch.MOST;
        }
        var path = new Path(peer, number, nowNanos, whole);
        if (before != null) {
            byNumber.remove(before.number);
            // stays blocked, so that its recovery is logged
            path.state = before.state == State.BLOCKED ? State.BLOCKED : State.UNKNOWN;
            path.lastContact = before.lastContact;
        }
        PeerPath earlier = gone.remove(peer.name);
        if (earlier != null) {
            path.lastContact = earlier.lastContact();
        }
        paths.put(peer.name, path);
        byNumber.put(number, path);
    }

    /**
     * Returns the probes to send now. Call it about once a second.
     *
     * @param isWell tests whether gossip considers the named node alive and does not suspect it
     */
    List<ProbeStage.Question> due(long nowNanos, Predicate<String> isWell) {
        var chosen = new ArrayList<Path>();
        choose(chosen, nowNanos, true); // peers whose last probe was lost come first
        choose(chosen, nowNanos, false);
        var questions = new ArrayList<ProbeStage.Question>();
        for (Path path : chosen) {
            if (path.isWaiting) {
                lose(path, isWell);
            }
            questions.add(new ProbeStage.Question(path.peer.vtep, path.peer.discriminator, path.number, path.round));
            addLong(questions, path, nowNanos);
            path.round = path.round + 1 & Integer.MAX_VALUE;
            path.isWaiting = true;
            path.dueNanos = nowNanos + (path.state == State.BLOCKED ? rest() : patienceNanos);
            paths.remove(path.peer.name);
            paths.put(path.peer.name, path); // moves the entry to the end
        }
        return questions;
    }

    private static void addLong(List<ProbeStage.Question> questions, Path path, long nowNanos) {
        int sizes = path.sizes.next(!path.isWaiting, nowNanos);
        for (int index = 0; sizes >>> index != 0; index++) {
            if ((sizes >>> index & 1) != 0) {
                int number = path.number + 1 + index;
                int size = path.sizes.size(index);
                questions.add(
                        new ProbeStage.Question(path.peer.vtep, path.peer.discriminator, number, path.round, size));
            }
        }
    }

    private void choose(List<Path> chosen, long nowNanos, boolean isWaiting) {
        for (Path path : paths.values()) {
            if (chosen.size() == MOST_AT_ONCE) {
                return;
            }
            if (path.isWaiting == isWaiting && path.isDue(nowNanos)) {
                chosen.add(path);
            }
        }
    }

    private void lose(Path path, Predicate<String> isWell) {
        if (path.state == State.BLOCKED) {
            return;
        }
        if (!isWell.test(path.peer.name)) {
            path.lost = 0; // the host or the whole network may be down
            return;
        }
        path.lost++;
        if (path.lost == LOST_IN_A_ROW) {
            path.state = State.BLOCKED;
            blocked.add(path.peer);
        }
    }

    private long pause(Path path) {
        return path.sizes.isUndecided() ? patienceNanos : rest();
    }

    private long rest() {
        long quarter = REST.toNanos() / 4;
        return REST.toNanos() + random.nextLong(-quarter, quarter);
    }

    /** Handles a response from a VTEP to the probe with the given identifier. Unsolicited responses are ignored. */
    void answered(IpAddress by, int number, long nowNanos, Instant time) {
        Path path = byNumber.get(number & ~SizeSearch.MOST);
        if (path == null || !path.peer.vtep.equals(by)) {
            return;
        }
        int size = (number & SizeSearch.MOST) - 1;
        if (size >= 0) {
            path.sizes.answered(size);
            if (!path.isWaiting) {
                path.dueNanos = nowNanos + pause(path);
            }
            return;
        }
        if (path.state == State.BLOCKED) {
            mended.add(path.peer);
        }
        path.state = State.OPEN;
        path.lastContact = time;
        path.lost = 0;
        if (path.isWaiting) {
            path.isWaiting = false;
            path.dueNanos = nowNanos + pause(path);
        }
    }

    /** Returns the probed path MTU of each VTEP whose path is open. */
    Map<IpAddress, Integer> sizes() {
        var sizes = new HashMap<IpAddress, Integer>();
        for (Path path : paths.values()) {
            if (path.state == State.OPEN && path.sizes.largest() > 0) {
                sizes.put(path.peer.vtep, path.sizes.largest());
            }
        }
        return sizes;
    }

    /** Returns and clears the peers whose paths have become blocked since the last call. */
    List<Peer> takeBlocked() {
        return take(blocked);
    }

    /** Returns and clears the peers whose blocked paths have recovered since the last call. */
    List<Peer> takeMended() {
        return take(mended);
    }

    private static List<Peer> take(List<Peer> changed) {
        List<Peer> taken = List.copyOf(changed);
        changed.clear();
        return taken;
    }

    /** Returns a snapshot of all paths by peer name, including those of departed peers. */
    Map<String, PeerPath> all() {
        var all = new HashMap<>(gone);
        paths.forEach((name, path) -> all.put(name, new PeerPath(path.peer.vtep, path.state, path.lastContact)));
        return Map.copyOf(all);
    }
}
