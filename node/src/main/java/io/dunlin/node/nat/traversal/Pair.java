package io.dunlin.node.nat.traversal;

import io.dunlin.common.pacing.TokenBucket;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The state that this node keeps for one peer. Its size is bounded, whatever the peer sends. */
final class Pair {
    /** The time for which a pair counts as in use after its last packet. */
    static final long LINGER = 10_000;

    static final int MAX_PATHS = 32;
    static final int MAX_PROBES = 128;

    /**
     * A ping that has not been answered.
     *
     * @param size the UDP payload that a padded ping tests, or 0
     */
    record Probe(PathState state, long sentNanos, int size) {}

    final long id;
    final FrameCipher.Session session;
    final Alarm alarm = new Alarm();
    final HolePunch punch;

    /** Limits the pings to addresses that have not answered, which a lying peer can choose freely. */
    final TokenBucket unverifiedPings = new TokenBucket(3, 150, TimeUnit.MILLISECONDS);

    /** Limits the pongs to addresses that have not answered, which may be forged source addresses. */
    final TokenBucket unverifiedPongs = new TokenBucket(20, 60, TimeUnit.MILLISECONDS);

    /** The paths that have been tried, oldest first. */
    final Map<Path, PathState> paths = new LinkedHashMap<>();

    /** The unanswered pings by ID, oldest first. */
    final Map<Long, Probe> probes = new LinkedHashMap<>();

    Peer peer;

    /** Whether traffic uses ordinary VXLAN. A blocked pair does so too, until another path answers. */
    boolean isDirect;

    boolean isBlocked;

    /**
     * Whether a path was {@linkplain PathState#isNarrow narrow}, and no UDP path has carried data since. The others then
     * probably cross the same filter, and each new NAT mapping would interrupt the traffic again if it were trusted.
     */
    boolean presumesNarrow;

    /** The selected path. For a direct pair that is not blocked, it only serves {@link PathFinder#ping}. */
    @Nullable
    PathState current;

    /** The source address of the path that the peer has selected, if the peer decides for both. */
    NextHop.@Nullable Udp nominated;

    /** The search for the MTU of the current path, once it has started. */
    @Nullable
    MtuSearch mtu;

    /** The route that was last published, and the time at which its path was selected. */
    @Nullable
    PeerRoute route;

    long routeSince;

    /** The end of the period in which this node has traffic for the peer. */
    long usedUntil = Alarm.NEVER;

    /** The end of the period in which the peer says that it has traffic for this node. */
    long peerUsesUntil = Alarm.NEVER;

    /** The end of the period in which the peer is needed as a relay or as an observer. */
    long neededUntil = Alarm.NEVER;

    /** Whether the pair was in use or needed when it was last visited, and since when. */
    boolean isAwake;

    long awakeSince;

    /** The time at which another path first answered while the current one was silent. */
    long alternativeSince = Alarm.NEVER;

    long lastPing = Alarm.NEVER;
    long nextSurvey;
    int surveys;
    long nextLinkRequest;
    long nextBlockedSearch;

    Pair(long self, Peer peer, FrameCipher.Session session) {
        this.id = StandInAddress.of(peer.name()).low();
        this.punch = new HolePunch(self < id);
        this.peer = peer;
        this.session = session;
    }

    String name() {
        return peer.name();
    }

    boolean isOpen() {
        return isDirect && !isBlocked;
    }

    boolean isInUse(long now) {
        return now < usedUntil || now < peerUsesUntil;
    }

    /** Returns the peer's address on the current path, or null if that is not a UDP path without a relay. */
    NextHop.@Nullable Udp address() {
        return current != null && current.path instanceof Path.Udp(var address) ? address : null;
    }

    /** Records that this node has traffic for the peer. */
    void use(long now) {
        if (isOpen()) {
            return;
        }
        if (!isInUse(now)) {
            alarm.set(now);
        }
        usedUntil = now + LINGER;
    }

    /** Keeps the path to this peer probed until the given time, because other pairs depend on it. */
    void need(long until, long now) {
        if (isOpen()) {
            return;
        }
        if (now >= neededUntil) {
            alarm.set(now);
        }
        neededUntil = Math.max(neededUntil, until);
    }

    /** Returns the state of a path, which is created if necessary. */
    PathState state(Path path) {
        PathState state = paths.get(path);
        if (state == null) {
            if (paths.size() == MAX_PATHS) {
                paths.values().stream()
                        .filter(old -> old != current)
                        .findFirst()
                        .ifPresent(old -> paths.remove(old.path));
            }
            state = new PathState(path);
            if (presumesNarrow) {
                state.presumeNarrow();
            }
            paths.put(path, state);
        }
        return state;
    }

    void remember(long pingId, Probe probe) {
        if (probes.size() == MAX_PROBES) {
            probes.remove(probes.keySet().iterator().next());
        }
        probes.put(pingId, probe);
    }

    /** Discards what is known about all paths, and makes the search start afresh. */
    void forgetPaths() {
        current = null;
        nominated = null;
        mtu = null;
        isAwake = false;
        paths.clear();
        probes.clear();
        punch.restart();
    }
}
