package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.rotation.RotationConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a key rotation takes its next step. Each step waits for all live peers, so that no packet is lost, but
 * only for a limited time, so that no peer can stop it. After that, a step needs only half of the peers. The others lose
 * their traffic with this node until they have caught up.
 */
final class RotationSchedule {
    /** How many grace periods the promotion and the retirement of a key each wait for all peers. */
    static final int TIMEOUT = 10;

    /** How many grace periods a node waits for the leader, before the random delay that separates the nodes. */
    static final int LEADER_TIMEOUT = 2;

    /** How long a replaced key is kept for a failed peer that still sends with it. Routes are kept just as long. */
    static final Duration FAILED_PEER_RETENTION = Duration.ofHours(1);

    private final Peers peers;
    private final RandomGenerator random;
    private final long graceNanos;
    private final long retryNanos;

    private final Map<KeyId, Long> replacedSince = new HashMap<>();
    private final Map<KeyId, Long> neededAt = new HashMap<>();
    private final Map<KeyId, Long> unusedSince = new HashMap<>();

    /** The replaced keys that only failed peers still use. */
    private final Set<KeyId> retained = new HashSet<>();

    /** The replaced keys that are about to be retired although a live peer still sends with them. */
    private final Set<KeyId> withdrawn = new HashSet<>();

    private @Nullable Long takeoverNanos;
    private @Nullable Long pendingSince;

    RotationSchedule(Peers peers, RotationConfig config, RandomGenerator random) {
        this.peers = peers;
        this.random = random;
        this.graceNanos = config.grace().toNanos();
        this.retryNanos = config.retry().toNanos();
    }

    /** Returns whether no rotation is in progress. */
    boolean isIdle(KeyRing ring) {
        return ring.keys().size() - retained.size() <= 1;
    }

    /** Returns whether a new key has been wanted for so long that this node should generate it, even as a follower. */
    boolean isLeaderOverdue(boolean isKeyWanted, long nowNanos) {
        if (!isKeyWanted) {
            takeoverNanos = null;
            return false;
        }
        if (takeoverNanos == null) {
            long patience = LEADER_TIMEOUT * graceNanos;
            takeoverNanos = nowNanos + patience + random.nextLong(Math.max(patience, peers.size() * retryNanos));
        }
        return nowNanos - takeoverNanos >= 0;
    }

    /** Extends the waits for peers by the time for which this node was paused, because it could not hear them. */
    void onPause(long pausedNanos) {
        neededAt.replaceAll((_, since) -> since + pausedNanos);
        unusedSince.replaceAll((_, since) -> since + pausedNanos);
        if (pendingSince != null) {
            pendingSince += pausedNanos;
        }
    }

    /** Returns the key that should become the current one, or null if there is none. */
    @Nullable
    KeyId nextCurrent(KeyRing ring, long nowNanos) {
        KeyId current = ring.current();
        if (current == null || current.equals(ring.newest())) {
            pendingSince = null;
            return null;
        }
        if (pendingSince == null) {
            pendingSince = nowNanos;
        }
        boolean isOverdue = nowNanos - pendingSince >= TIMEOUT * graceNanos;
        for (RingKey key : ring.keys().reversed()) {
            if (key.id().isAfter(current) && !peers.isHeldUp(peer -> peer.offered(key.id()) == null, isOverdue)) {
                pendingSince = null;
                return key.id();
            }
        }
        return null;
    }

    /** Returns the keys that should be retired now. */
    List<KeyId> expired(KeyRing ring, long nowNanos) {
        KeyId current = ring.current();
        return ring.keys().stream()
                .map(RingKey::id)
                .filter(key -> current != null && current.isAfter(key) && hasExpired(key, nowNanos))
                .toList();
    }

    private boolean hasExpired(KeyId key, long nowNanos) {
        long age = nowNanos - replacedSince.computeIfAbsent(key, _ -> nowNanos);
        if (retained.remove(key)) {
            neededAt.put(key, nowNanos); // A failed peer that returns needs time to switch.
        }
        boolean isOverdue = nowNanos - neededAt.computeIfAbsent(key, _ -> nowNanos) >= TIMEOUT * graceNanos;
        if (peers.isHeldUp(peer -> peer.maySendWith(key), isOverdue)) {
            unusedSince.remove(key);
            return false;
        }
        if (isOverdue) {
            withdrawn.add(key);
        }
        if (nowNanos - unusedSince.computeIfAbsent(key, _ -> nowNanos) < graceNanos) {
            return false;
        }
        if (age < FAILED_PEER_RETENTION.toNanos() && peers.isUsedByFailedPeer(key)) {
            retained.add(key);
            return false;
        }
        return true;
    }

    /** Returns the keys that are no longer offered, so that a lagging peer can move to another one without loss. */
    Set<KeyId> withdrawn() {
        return withdrawn;
    }

    /** Returns the oldest key that a full ring can do without, or null if there is none. */
    @Nullable
    KeyId dispensable(KeyRing ring) {
        KeyId current = ring.current();
        return ring.keys().stream()
                .map(RingKey::id)
                .filter(key -> !key.equals(current) && !peers.isInUse(key) && !retained.contains(key))
                .findFirst()
                .orElse(null);
    }

    /** Records that a key has left the ring. */
    void forget(KeyId key) {
        replacedSince.remove(key);
        neededAt.remove(key);
        unusedSince.remove(key);
        retained.remove(key);
        withdrawn.remove(key);
    }
}
