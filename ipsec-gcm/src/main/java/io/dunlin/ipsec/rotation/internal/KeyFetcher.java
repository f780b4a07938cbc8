package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.ipsec.rotation.internal.RotationMessage.Fetch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Fetches newer keys from peers, and decides which keys may enter the ring. Any member can invent a key, so:
 * <ul>
 *   <li>A grant is accepted only from a peer that was asked, and only for the key that it had announced.
 *   <li>The epoch advances by at most {@link #MAX_STEP}, unless most peers announce the key, as they do to a node that
 *       is new or was away. It never exceeds a {@linkplain #maxEpoch limit} that is far below {@link KeyId#MAX_EPOCH}.
 *   <li>A peer that alone announces one key after another must wait longer each time, until the rotation is complete.
 *       The other nodes thus have time to agree on a key.
 * </ul>
 */
final class KeyFetcher {
    static final long MAX_STEP = 1 << 16;

    /** No cluster gets here by rotating its key. */
    private static final long MANY_EPOCHS = 1L << 32;

    /** The limit grows faster than a member can raise the epoch, so that a later rotation never fails to meet it. */
    private static final long EPOCHS_PER_MILLI = 16;

    private final Peers peers;
    private final Channels channels;
    private final RotationConfig config;
    private final RandomGenerator random;

    private final Map<String, Request> requests = new HashMap<>();
    private final Map<String, Penalty> penalties = new HashMap<>();
    private long fetchedNanos;

    private record Request(KeyId key, boolean isSoleSource) {}

    /** How many keys a peer alone has supplied during this rotation, and when it may supply the next. */
    private record Penalty(int keys, long untilNanos) {}

    KeyFetcher(Peers peers, Channels channels, RotationConfig config, RandomGenerator random) {
        this.peers = peers;
        this.channels = channels;
        this.config = config;
        this.random = random;
    }

    private static long maxEpoch(long wallMillis) {
        return Math.max(MANY_EPOCHS, EPOCHS_PER_MILLI * Math.min(wallMillis, KeyId.MAX_EPOCH / 2 / EPOCHS_PER_MILLI));
    }

    /** Returns whether a ring holds a key that no node would fetch. The margin allows for days of clock skew. */
    static boolean isAbsurd(KeyRing ring, long wallMillis) {
        return epoch(ring) > maxEpoch(wallMillis) + MANY_EPOCHS;
    }

    private static long epoch(KeyRing ring) {
        KeyId newest = ring.newest();
        return newest == null ? 0 : newest.epoch();
    }

    /** Requests a newer key. Each retry picks a random peer, because the previous one may be unreachable. */
    void fetch(KeyRing ring, long nowNanos, long wallMillis) {
        if (!requests.isEmpty() && nowNanos - fetchedNanos < config.retry().toNanos()) {
            return;
        }
        List<Peer> ahead = peers.aheadOf(ring);
        if (ahead.isEmpty()) {
            return;
        }
        var announcers = new HashMap<KeyId, Integer>();
        ahead.forEach(peer -> announcers.merge(peer.newest(), 1, Integer::sum));
        long living = peers.countAlive();
        List<Peer> sources = ahead.stream()
                .filter(peer -> {
                    KeyId key = peer.newest();
                    int count = announcers.getOrDefault(key, 0);
                    return key != null
                            && key.epoch() <= maxEpoch(wallMillis)
                            && (key.epoch() - epoch(ring) <= MAX_STEP || 2L * count > living)
                            && (count > 1 || !isPenalized(peer, nowNanos));
                })
                .toList();
        Peer source = sources.isEmpty() ? null : sources.get(random.nextInt(sources.size()));
        KeyId key = source == null ? null : source.newest();
        if (source != null && key != null) {
            fetchedNanos = nowNanos;
            requests.put(source.name(), new Request(key, announcers.getOrDefault(key, 0) == 1));
            channels.send(source, RotationCodec.encode(new Fetch()));
        }
    }

    private boolean isPenalized(Peer peer, long nowNanos) {
        Penalty penalty = penalties.get(peer.name());
        return penalty != null && nowNanos - penalty.untilNanos() < 0;
    }

    /** Returns whether a grant was requested, in which case all requests are now answered. */
    boolean accept(Peer peer, KeyId key, long nowNanos) {
        Request request = requests.get(peer.name());
        if (request == null || !request.key().equals(key)) {
            return false;
        }
        requests.clear();
        if (request.isSoleSource()) {
            Penalty before = penalties.get(peer.name());
            int keys = before == null ? 1 : before.keys() + 1;
            penalties.put(
                    peer.name(),
                    new Penalty(keys, nowNanos + keys * config.grace().toNanos()));
        }
        return true;
    }

    /** Records that no rotation is in progress. */
    void onIdle() {
        penalties.clear();
    }

    void forget(String peer) {
        requests.remove(peer);
        penalties.remove(peer);
    }
}
