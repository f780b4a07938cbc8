package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A hash table with linear probing that maps four-tuples to entries such as TCP connections. Lookups by packet do not
 * allocate. The hash function is keyed with a secret, so an attacker cannot force collisions.
 */
final class FourTupleTable<T> {
    private static final int INITIAL_CAPACITY = 16;

    private final Function<T, FourTuple> keyOf;
    private final long secret;
    // The length is a power of two, and the table is at most half full.
    private @Nullable T[] slots = newSlots(INITIAL_CAPACITY);
    private int count;

    /**
     * Creates an empty table.
     *
     * @param secret an unpredictable hash key
     */
    FourTupleTable(Function<T, FourTuple> keyOf, long secret) {
        this.keyOf = keyOf;
        this.secret = secret;
    }

    @SuppressWarnings("unchecked") // The array holds only instances of T.
    private static <T> @Nullable T[] newSlots(int capacity) {
        return (@Nullable T[]) new Object[capacity];
    }

    /** Unlike the other lookups, this one is safe on any thread, because changes hold the monitor. */
    synchronized boolean contains(FourTuple tuple) {
        return get(tuple) != null;
    }

    boolean isEmpty() {
        return count == 0;
    }

    @Nullable
    T get(FourTuple tuple) {
        return slots[slot(tuple)];
    }

    /**
     * Returns the entry that a received packet belongs to, or null if there is none.
     *
     * @param ip the offset of the IP header
     */
    @Nullable
    T get(Memory packet, int ip, int sourcePort, int destinationPort) {
        return slots[
                slot(
                        IpHeader.destinationHigh(packet, ip),
                        IpHeader.destinationLow(packet, ip),
                        destinationPort,
                        IpHeader.sourceHigh(packet, ip),
                        IpHeader.sourceLow(packet, ip),
                        sourcePort)];
    }

    private int slot(FourTuple tuple) {
        IpAddress local = tuple.local();
        IpAddress remote = tuple.remote();
        return slot(local.high(), local.low(), tuple.localPort(), remote.high(), remote.low(), tuple.remotePort());
    }

    /** Returns the slot that holds the entry, or the free slot where it would be inserted. */
    private int slot(long localHigh, long localLow, int localPort, long remoteHigh, long remoteLow, int remotePort) {
        long hash = mixed(mixed(mixed(secret ^ localHigh) ^ localLow) ^ remoteHigh) ^ remoteLow;
        int at = (int) mixed(mixed(hash) ^ ((long) localPort << 16 | remotePort)) & slots.length - 1;
        while (true) {
            T occupant = slots[at];
            if (occupant == null) {
                return at;
            }
            FourTuple tuple = keyOf.apply(occupant);
            if (tuple.localPort() == localPort
                    && tuple.remotePort() == remotePort
                    && tuple.remote().low() == remoteLow
                    && tuple.remote().high() == remoteHigh
                    && tuple.local().low() == localLow
                    && tuple.local().high() == localHigh) {
                return at;
            }
            at = at + 1 & slots.length - 1;
        }
    }

    /** The MurmurHash3 finalizer, in which each input bit flips about half of the output bits. */
    private static long mixed(long value) {
        long mixed = (value ^ value >>> 33) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ mixed >>> 33) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ mixed >>> 33;
    }

    /** Adds an entry whose four-tuple is not yet in the table. */
    synchronized void add(T entry) {
        if (2 * (count + 1) > slots.length) {
            List<T> all = all();
            slots = newSlots(2 * slots.length);
            for (int i = 0; i < all.size(); i++) { // An allocation that failed here would lose the entries.
                put(all.get(i));
            }
        }
        put(entry);
        count++;
    }

    private void put(T entry) {
        slots[slot(keyOf.apply(entry))] = entry;
    }

    /** Removes an entry, if it is present. */
    @SuppressWarnings("ReferenceEquality") // Compare by identity, because a newer entry may have the same four-tuple.
    synchronized void remove(T entry) {
        int at = slot(keyOf.apply(entry));
        if (slots[at] != entry) {
            return;
        }
        slots[at] = null;
        count--;
        // Reinsert the rest of the probe sequence, so that lookups do not stop at the freed slot.
        for (int next = at + 1 & slots.length - 1; ; next = next + 1 & slots.length - 1) {
            T moved = slots[next];
            if (moved == null) {
                return;
            }
            slots[next] = null;
            put(moved);
        }
    }

    List<T> all() {
        var all = new ArrayList<T>(count);
        for (T each : slots) {
            if (each != null) {
                all.add(each);
            }
        }
        return all;
    }
}
