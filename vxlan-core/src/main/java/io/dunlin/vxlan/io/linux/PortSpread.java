package io.dunlin.vxlan.io.linux;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Selects the source port, and thus the sending socket, of each flow. Flows are normally spread over all ports, which
 * lets routers and receivers balance load. Traffic that consists mostly of small packets from many flows is an
 * exception. Datagrams from one port can be sent as one message, but each port needs its own system call: such a packet
 * costs 2.5 µs with 64 ports and 0.5 µs with four. That traffic therefore shares a few ports, or a single one. A flow
 * changes its port only when sharing starts or stops (docs/adr/0026).
 *
 * <p>All workers of a node share one instance (see {@link SendingSockets}). Each worker has a {@link Tally} that votes
 * for or against sharing.
 */
final class PortSpread {
    /** The number of batches that a worker sends between votes. */
    private static final int BATCHES_PER_VOTE = 256;

    /**
     * The net number of votes needed to start or stop sharing ports. Reaching it takes about 0.1 seconds at full load.
     */
    private static final int MAJORITY = 16;

    /** The number of bytes of bulk traffic that cost about as much as one system call. */
    private static final int BYTES_PER_CALL = 4096;

    /**
     * Sharing starts when it saves one call per two batches, and stops below one per eight. The hysteresis keeps flows
     * from changing ports repeatedly.
     */
    private static final int START_SHARING_RATIO = 2;

    private static final int KEEP_SHARING_RATIO = 8;

    private static final int SHARED_PORTS = 4;

    private final int ports;
    private final int sharedPorts;
    private final AtomicInteger votes = new AtomicInteger();
    private volatile int used;

    /**
     * @param ports the number of source ports, a power of two
     * @param workers the number of workers on this node; peers probably have as many, and each source port maps to one
     *     of them
     */
    PortSpread(int ports, int workers) {
        this.ports = ports;
        // A single worker needs only one port. Several workers need more ports than workers, because the peer assigns
        // ports to them by hash.
        int shared = workers == 1 ? 1 : Math.max(SHARED_PORTS, Integer.highestOneBit(2 * workers));
        this.sharedPorts = Math.min(ports, shared);
        this.used = ports;
    }

    /** Returns the number of sockets currently in use. Read it once per batch. */
    int used() {
        return used;
    }

    /** Returns the index of a flow's sending socket, given the number of sockets {@linkplain #used in use}. */
    static int socketOf(int flow, int used) {
        return hash(flow) & used - 1;
    }

    /**
     * Returns a bit for the socket that the flow would use if all sockets were in use. Two sockets may share a bit,
     * which is precise enough for a {@link Tally}.
     */
    long bitOf(int flow) {
        return 1L << socketOf(flow, ports);
    }

    /** Mixes both halves of the flow hash, because the low bits may already have been used to select the worker. */
    private static int hash(int flow) {
        return flow ^ flow >>> 16;
    }

    Tally newTally() {
        return new Tally();
    }

    private void vote(long savedCalls, long cost) {
        boolean isShared = used == sharedPorts;
        int vote = savedCalls * (isShared ? KEEP_SHARING_RATIO : START_SHARING_RATIO) >= cost ? 1 : -1;
        int before = votes.get();
        int after = Math.clamp((long) before + vote, 0, MAJORITY);
        // If another worker voted concurrently, this vote is simply discarded.
        if (votes.compareAndSet(before, after) && after % MAJORITY == 0) {
            used = after == 0 ? ports : sharedPorts;
        }
    }

    /**
     * Compares the system calls that port sharing saves one worker with that worker's total load. Bulk traffic counts
     * in both directions, so the ACKs of many bulk streams do not trigger sharing; their source ports select the peer's
     * workers that send those streams. Confined to the worker thread.
     */
    final class Tally {
        private int batches;
        private long savedCalls;
        private long bytes;

        private Tally() {}

        /** Records received bytes. */
        void received(int count) {
            bytes += count;
        }

        /**
         * Records a sent batch.
         *
         * @param small the {@linkplain #bitOf socket bits} of its non-GSO packets
         */
        void sent(long small, int count) {
            savedCalls += Long.bitCount(small) - Long.bitCount(shared(small));
            bytes += count;
            if (++batches == BATCHES_PER_VOTE) {
                vote(savedCalls, batches + bytes / BYTES_PER_CALL);
                batches = 0;
                savedCalls = 0;
                bytes = 0;
            }
        }

        /** Folds a bit set of all sockets onto the sockets that are used while sharing. */
        private long shared(long sockets) {
            long folded = sockets;
            for (int half = Long.SIZE / 2; half >= sharedPorts; half /= 2) {
                folded = (folded | folded >>> half) & (1L << half) - 1;
            }
            return folded;
        }
    }
}
