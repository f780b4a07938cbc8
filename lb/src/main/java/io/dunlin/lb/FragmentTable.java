package io.dunlin.lb;

import io.dunlin.common.pacing.FairSlots;

/**
 * Caches the address translation applied to the first fragment of each IP datagram. Later fragments carry no ports, so
 * they are translated using this cache. The cache is bounded and {@value #WAYS}-way set-associative, and evicts from
 * the network that holds the most of a set. Thread-safe; a single lock suffices, because fragments are rare.
 */
final class FragmentTable {
    private static final int SLOTS = 1024;
    private static final int WAYS = 4;
    /** The lifetime of a cache entry, equal to the IP reassembly timeout (RFC 8200 section 4.5). */
    private static final long LIFETIME_NANOS = 60_000_000_000L;

    private static final int SOURCE_HIGH = 0;
    private static final int SOURCE_LOW = 1;
    private static final int DESTINATION_HIGH = 2;
    private static final int DESTINATION_LOW = 3;
    private static final int IDENTIFICATION = 4;
    private static final int NEW_SOURCE_HIGH = 5;
    private static final int NEW_SOURCE_LOW = 6;
    private static final int NEW_DESTINATION_HIGH = 7;
    private static final int NEW_DESTINATION_LOW = 8;
    private static final int WIDTH = 9;

    private final FairSlots slots = new FairSlots(SLOTS, WAYS, LIFETIME_NANOS);
    private long[] entries = {}; // Allocated when the first fragment arrives.

    /**
     * Caches the address translation for a fragmented datagram, from the original addresses {@code from} to the new
     * addresses {@code to}.
     */
    synchronized void put(int vni, int identification, Addresses from, Addresses to, long nowNanos) {
        if (entries.length == 0) {
            entries = new long[SLOTS * WIDTH];
        }
        int entry = slots.put(vni, key(identification, from), nowNanos) * WIDTH;
        entries[entry + SOURCE_HIGH] = from.sourceHigh;
        entries[entry + SOURCE_LOW] = from.sourceLow;
        entries[entry + DESTINATION_HIGH] = from.destinationHigh;
        entries[entry + DESTINATION_LOW] = from.destinationLow;
        entries[entry + IDENTIFICATION] = identification;
        entries[entry + NEW_SOURCE_HIGH] = to.sourceHigh;
        entries[entry + NEW_SOURCE_LOW] = to.sourceLow;
        entries[entry + NEW_DESTINATION_HIGH] = to.destinationHigh;
        entries[entry + NEW_DESTINATION_LOW] = to.destinationLow;
    }

    /**
     * Looks up the translated addresses for a fragment whose original addresses are {@code from}, and stores them in
     * {@code to}. Returns false if the datagram's first fragment has not arrived.
     */
    synchronized boolean lookup(int vni, int identification, Addresses from, Addresses to, long nowNanos) {
        int slot = slots.find(vni, key(identification, from), nowNanos);
        int entry = slot * WIDTH;
        if (slot == FairSlots.NONE || !matches(entry, identification, from)) {
            return false;
        }
        to.sourceHigh = entries[entry + NEW_SOURCE_HIGH];
        to.sourceLow = entries[entry + NEW_SOURCE_LOW];
        to.destinationHigh = entries[entry + NEW_DESTINATION_HIGH];
        to.destinationLow = entries[entry + NEW_DESTINATION_LOW];
        return true;
    }

    /** A sender can choose packets whose keys collide, so the key alone does not identify an entry. */
    private boolean matches(int entry, int identification, Addresses from) {
        return entries[entry + IDENTIFICATION] == identification
                && entries[entry + SOURCE_LOW] == from.sourceLow
                && entries[entry + DESTINATION_LOW] == from.destinationLow
                && entries[entry + SOURCE_HIGH] == from.sourceHigh
                && entries[entry + DESTINATION_HIGH] == from.destinationHigh;
    }

    private static long key(int identification, Addresses from) {
        long source = FlowHash.mix(from.sourceHigh, from.sourceLow);
        long destination = FlowHash.mix(from.destinationHigh, from.destinationLow);
        return FlowHash.mix(FlowHash.mix(source, destination), identification);
    }
}
