package io.dunlin.ipsec.rotation.internal;

import java.util.Locale;

/**
 * Identifies a key in the ring. If two leaders independently create keys for the same epoch, the random tag orders them
 * consistently on all nodes. Not secret.
 *
 * @param epoch 1 for a cluster's first key, incremented by each rotation
 * @param tag a random tie-breaker
 */
public record KeyId(long epoch, long tag) implements Comparable<KeyId> {
    /** The maximum key epoch accepted from a peer. Key rotation never comes close to this value. */
    static final long MAX_EPOCH = 1L << 48;

    public KeyId {
        if (epoch < 1 || epoch > MAX_EPOCH) {
            throw new IllegalArgumentException("invalid key epoch " + epoch + ": expected 1 to " + MAX_EPOCH);
        }
    }

    boolean isAfter(KeyId other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(KeyId other) {
        int byEpoch = Long.compare(epoch, other.epoch);
        return byEpoch != 0 ? byEpoch : Long.compareUnsigned(tag, other.tag);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%d-%016x", epoch, tag);
    }
}
