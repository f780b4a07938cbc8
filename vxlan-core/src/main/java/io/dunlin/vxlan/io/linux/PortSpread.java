package io.dunlin.vxlan.io.linux;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses the source port, that is the sending socket, of each flow. Flows are spread over all ports, as routers and receivers want it, unless the traffic is a crowd: mostly small
 * packets of many flows. Datagrams of one port can leave as one message, and each port takes a call of its own: with 64 ports such a packet costs 2.5 µs, with four 0.5. A crowd
 * therefore shares a few ports, or one. A flow changes its port only when that begins or ends (docs/adr/0026).
 *
 * <p>All workers of a node share one: see {@link SendingSockets}. Each has a {@link Tally}, which votes.
 */
final class PortSpread {
    /** Batches that a worker sends from one vote to the next. */
    private static final int BATCHES_OF_A_VOTE = 256;

    /** Flows share ports once so many more votes are for it than against, and the other way round. That takes a tenth of a second at full speed. */
    private static final int MAJORITY = 16;

    /** To carry so many bytes of bulk costs about as much as one call. */
    private static final int BYTES_OF_A_CALL = 4096;

    /** Sharing begins where it saves a call for every second batch, and ends below one in eight. The gap keeps flows from changing their ports over and over. */
    private static final int WORTH_SHARING = 2;

    private static final int WORTH_KEEPING = 8;

    private static final int SHARED_PORTS = 4;

    private final int ports;
    private final int portsOfACrowd;
    private final AtomicInteger votes = new AtomicInteger();
    private volatile int used;

    /**
     * @param ports a power of two
     * @param workers of this node. Its peers likely have as many, and a port reaches one of them
     */
    PortSpread(int ports, int workers) {
        this.ports = ports;
        // What one worker sends, one worker takes. Several need more ports than they are, as the peer hashes them.
        int shared = workers == 1 ? 1 : Math.max(SHARED_PORTS, Integer.highestOneBit(2 * workers));
        this.portsOfACrowd = Math.min(ports, shared);
        this.used = ports;
    }

    /** Sockets in use now. To be asked once for a batch. */
    int used() {
        return used;
    }

    /** Number of the socket that a flow's packets leave from, among so many that are {@link #used}. */
    static int socketOf(int flow, int used) {
        return hash(flow) & used - 1;
    }

    /** Returns a bit for the socket that they would leave from if all were used. Two sockets may share a bit, which is exact enough for a {@link Tally}. */
    long bitOf(int flow) {
        return 1L << socketOf(flow, ports);
    }

    /** Both halves: the lower bits alone may already have chosen the worker. */
    private static int hash(int flow) {
        return flow ^ flow >>> 16;
    }

    Tally newTally() {
        return new Tally();
    }

    private void vote(long savedCalls, long cost) {
        boolean isShared = used == portsOfACrowd;
        int vote = savedCalls * (isShared ? WORTH_KEEPING : WORTH_SHARING) >= cost ? 1 : -1;
        int before = votes.get();
        int after = Math.clamp((long) before + vote, 0, MAJORITY);
        // If another worker came between, this vote is lost, and the next one counts.
        if (votes.compareAndSet(before, after) && after % MAJORITY == 0) {
            used = after == 0 ? ports : portsOfACrowd;
        }
    }

    /**
     * Weighs the calls that shared ports save one worker against all that it carries. Bulk counts in both directions, so the acknowledgements of many streams are no crowd: their ports
     * choose the workers that send those streams. Worker's thread.
     */
    final class Tally {
        private int batches;
        private long savedCalls;
        private long bytes;

        private Tally() {}

        /** Notes bytes that were received. */
        void received(int count) {
            bytes += count;
        }

        /**
         * Notes a batch that was sent.
         *
         * @param small the {@linkplain #bitOf bits} of its packets that are no super-packets
         */
        void sent(long small, int count) {
            savedCalls += Long.bitCount(small) - Long.bitCount(shared(small));
            bytes += count;
            if (++batches == BATCHES_OF_A_VOTE) {
                vote(savedCalls, batches + bytes / BYTES_OF_A_CALL);
                batches = 0;
                savedCalls = 0;
                bytes = 0;
            }
        }

        /** Folds the bits of all sockets onto those that a crowd uses. */
        private long shared(long sockets) {
            long folded = sockets;
            for (int half = Long.SIZE / 2; half >= portsOfACrowd; half /= 2) {
                folded = (folded | folded >>> half) & (1L << half) - 1;
            }
            return folded;
        }
    }
}
