package io.dunlin.lb;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;

/**
 * Buffers fragments that arrive before the first fragment of their datagram, which contains the ports, as RFC 4787
 * (REQ-14) requires of a NAT. They are appended to the batch in which the first fragment arrives. At most
 * {@value #MOST} are held, and the oldest is evicted. The buffer is allocated on first use. Not thread-safe: each
 * worker has its own instance.
 */
final class HeldFragments {
    private static final int MOST = 16;
    /** The maximum length of a held fragment, which is that of an Ethernet jumbo frame. */
    private static final int ROOM = 9216;
    /** The reassembly timeout of a host (RFC 8200 section 4.5). */
    private static final long LIFETIME_NANOS = 60_000_000_000L;

    private static final int FREE = 0;

    private Memory memory = Memory.of(new byte[0]);
    private final int[] length = new int[MOST];
    private final int[] vni = new int[MOST];
    private final int[] identification = new int[MOST];
    private final Addresses[] addresses = new Addresses[MOST];
    private final long[] since = new long[MOST];
    private int held;
    private int next;

    HeldFragments() {
        for (int i = 0; i < MOST; i++) {
            addresses[i] = new Addresses();
        }
    }

    /** Returns whether a fragment is small enough to be held. */
    static boolean fits(PacketBatch batch, int index) {
        return batch.length(index) <= ROOM;
    }

    /**
     * Stores a copy of a fragment that {@link #fits}.
     *
     * @return whether another fragment was evicted
     */
    boolean hold(PacketBatch batch, int index, int network, int id, Addresses from, long nowNanos) {
        if (memory.size() == 0) {
            memory = Memory.of(new byte[MOST * ROOM]);
        }
        int place = next;
        next = (next + 1) % MOST;
        boolean isTaken = length[place] != FREE;
        held += isTaken ? 0 : 1;
        batch.memory().copyTo(memory, batch.start(index), place * ROOM, batch.length(index));
        length[place] = batch.length(index);
        vni[place] = network;
        identification[place] = id;
        addresses[place].copy(from);
        since[place] = nowNanos;
        return isTaken;
    }

    /**
     * Appends the held fragments of a datagram to the batch, as far as its capacity allows. Called when the first
     * fragment arrives.
     */
    void release(PacketBatch batch, int network, int id, Addresses from, long nowNanos) {
        for (int i = 0; held > 0 && i < MOST; i++) {
            int place = (next + i) % MOST; // Oldest first.
            boolean isOf = length[place] != FREE
                    && identification[place] == id
                    && vni[place] == network
                    && addresses[place].isSame(from);
            if (isOf && batch.receivesLeft() > 0) {
                if (nowNanos - since[place] <= LIFETIME_NANOS) {
                    memory.copyTo(batch.memory(), place * ROOM, batch.nextStart(), length[place]);
                    batch.append(length[place]);
                }
                length[place] = FREE;
                held--;
            }
        }
    }
}
