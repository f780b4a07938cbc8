package io.dunlin.lb;

import io.dunlin.common.pacing.FairPool;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The handshakes in progress in one shard of the flow table. Most last for one round trip, so there are few, and a
 * linear search suffices. The pool grows on demand and never shrinks, and networks share it by the rule of {@link FairPool}.
 * Guarded by the shard's lock.
 */
final class Handshakes {
    static final int CAPACITY = 64;

    private final long seed;

    /** The first {@link #size} elements are in use. */
    private final List<Handshake> pool = new ArrayList<>();

    private int size;

    Handshakes(long seed) {
        this.seed = seed;
    }

    int size() {
        return size;
    }

    Handshake get(int index) {
        return pool.get(index);
    }

    /** Returns the client's handshake with a port of a service, or null if there is none. */
    @Nullable
    Handshake find(FlowKey client, int service, int vipPort) {
        for (int i = 0; i < size; i++) {
            Handshake each = pool.get(i);
            if (each.key.isSame(client) && each.service == service && each.vipPort == vipPort) {
                return each;
            }
        }
        return null;
    }

    /** Returns the client's handshake that a backend's segment answers, or null if there is none. */
    @Nullable
    Handshake findAnswered(FlowKey client, FiveTuple segment, int acknowledgment) {
        for (int i = 0; i < size; i++) {
            Handshake each = pool.get(i);
            if (each.nextSequence == acknowledgment
                    && each.backendPort == segment.sourcePort
                    && each.key.isSameClient(client)) {
                Handshake.Attempt attempt = each.attemptAt(segment.addresses.sourceHigh, segment.addresses.sourceLow);
                if (attempt != null && attempt.sourcePort == segment.destinationPort) {
                    return each;
                }
            }
        }
        return null;
    }

    /** Returns whether a network's share has room for another handshake. */
    boolean hasRoomFor(int vni) {
        int held = heldBy(vni);
        return held < FairPool.limit(CAPACITY, size - held);
    }

    /** Returns whether a network holds more than half of what the others leave. */
    boolean isCrowdedBy(int vni) {
        int held = heldBy(vni);
        return held > (CAPACITY - (size - held)) / 2;
    }

    private int heldBy(int vni) {
        int held = 0;
        for (int i = 0; i < size; i++) {
            held += pool.get(i).key.vni == vni ? 1 : 0;
        }
        return held;
    }

    /**
     * Returns a handshake that the caller must {@linkplain Handshake#begin begin}, or null if the network's clients wait for
     * all of its share.
     */
    @Nullable
    Handshake claim(int vni, long now) {
        if (hasRoomFor(vni)) {
            if (size == pool.size()) {
                pool.add(new Handshake(new FlowKey(seed)));
            }
            return pool.get(size++);
        }
        for (int i = 0; i < size; i++) {
            if (pool.get(i).isAccepted && pool.get(i).key.vni == vni) {
                pool.get(i).giveUp(now);
                return pool.get(i);
            }
        }
        return null;
    }

    /** Removes a handshake, and moves the last one to its index. */
    void remove(Handshake handshake) {
        Collections.swap(pool, pool.indexOf(handshake), --size);
    }
}
