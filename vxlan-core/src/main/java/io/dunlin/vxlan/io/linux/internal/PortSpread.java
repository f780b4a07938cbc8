package io.dunlin.vxlan.io.linux.internal;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Selects the outer UDP source port, and thus the sending socket, of each flow. Flows are normally spread over all
 * source ports, which lets routers and receivers balance load. This is expensive for small packets from many flows,
 * because each source port needs its own system call: a small packet costs 2.5 µs with 64 ports and 0.5 µs with four.
 * For such traffic, the flows therefore share a few source ports, or a single one. A flow changes its port only when
 * port sharing starts or stops (docs/adr/0026).
 *
 * <p>All worker threads of a node use one instance (see {@link SendingSockets}). Each worker measures its own traffic
 * with a {@link Tally}, and periodically votes for or against port sharing.
 */
public final class PortSpread {
    /** The number of batches after which a worker thread reevaluates whether flows should share a few source ports. */
    private static final int BATCHES_PER_VOTE = 256;

    /**
     * The amount of work, in system calls or their equivalent in bytes, after which a worker votes even if it has sent
     * fewer batches. A worker that serves a published port sends few but large batches, and would otherwise take
     * seconds to decide.
     */
    private static final int CALLS_PER_VOTE = 1024;

    /**
     * The net number of worker votes needed to turn source port sharing on or off. Collecting this many votes takes
     * a fraction of a second at full load.
     */
    private static final int VOTE_THRESHOLD = 16;

    /**
     * The conversion factor between bytes and system calls: processing this many bytes of bulk traffic costs about as
     * much as one system call.
     */
    private static final int BYTES_PER_CALL = 4096;

    /**
     * The thresholds for source port sharing. Sharing starts when it would save one system call per two batches, and
     * stops when it saves less than one per eight batches. This hysteresis keeps flows from changing ports repeatedly.
     */
    private static final int START_SHARING_RATIO = 2;

    private static final int KEEP_SHARING_RATIO = 8;

    private static final int SHARED_PORTS = 4;

    private final int ports;
    private final int sharedPorts;
    private final AtomicInteger votes = new AtomicInteger();
    private volatile int used;

    /**
     * Creates a port selector that initially uses all source ports.
     *
     * @param ports the number of source ports, a power of two
     * @param workers the number of worker threads on this node, which is also assumed for peers; a peer maps each
     *     source port to one of its workers
     */
    PortSpread(int ports, int workers) {
        this.ports = ports;
        // With one worker thread, one shared source port is enough. Otherwise use more ports than workers, because the
        // peer hashes the source port to select its receiving worker.
        int shared = workers == 1 ? 1 : Math.max(SHARED_PORTS, Integer.highestOneBit(2 * workers));
        this.sharedPorts = Math.min(ports, shared);
        this.used = ports;
    }

    /** Returns the number of sockets currently in use. Read it once per batch. */
    public int used() {
        return used;
    }

    /** Returns the index of a flow's sending socket, given the number of sockets {@linkplain #used in use}. */
    public static int socketOf(int flow, int used) {
        return hash(flow) & used - 1;
    }

    /**
     * Returns a one-bit mask that identifies the flow's sending socket when source port sharing is off. Two sockets may
     * map to the same bit, which is acceptable because {@link Tally} only needs an estimate.
     */
    public long bitOf(int flow) {
        return 1L << socketOf(flow, ports);
    }

    /** Mixes both halves of the flow hash, because the low bits may already have been used to select the worker. */
    private static int hash(int flow) {
        return flow ^ flow >>> 16;
    }

    public Tally newTally() {
        return new Tally();
    }

    private void vote(long savedCalls, long cost) {
        boolean isShared = used == sharedPorts;
        int vote = savedCalls * (isShared ? KEEP_SHARING_RATIO : START_SHARING_RATIO) >= cost ? 1 : -1;
        int before = votes.get();
        int after = Math.clamp((long) before + vote, 0, VOTE_THRESHOLD);
        // If another worker voted concurrently, this vote is simply discarded.
        if (votes.compareAndSet(before, after) && after % VOTE_THRESHOLD == 0) {
            used = after == 0 ? ports : sharedPorts;
        }
    }

    /**
     * Per-worker statistics that decide whether flows should share source ports. They compare the system calls that
     * sharing would save with the worker's total load. The load includes both sent and received bytes, so that the
     * small ACKs of many bulk streams do not trigger sharing. Those ACKs need distinct source ports, which spread the
     * streams over the peer's workers. Confined to the worker thread.
     */
    public final class Tally {
        private int batches;
        private long savedCalls;
        private long bytes;

        private Tally() {}

        /** Records received bytes. */
        public void received(int count) {
            bytes += count;
        }

        /**
         * Records a sent batch.
         *
         * @param small a {@linkplain #bitOf bit set} of the sending sockets that the batch's non-GSO packets use when
         *     port sharing is off
         */
        public void sent(long small, int count) {
            savedCalls += Long.bitCount(small) - Long.bitCount(shared(small));
            bytes += count;
            batches++;
            long cost = batches + bytes / BYTES_PER_CALL;
            if (batches == BATCHES_PER_VOTE || cost + savedCalls >= CALLS_PER_VOTE) {
                vote(savedCalls, cost);
                batches = 0;
                savedCalls = 0;
                bytes = 0;
            }
        }

        /**
         * Computes which sending sockets a batch would use if flows shared source ports. The argument is the set of
         * sockets that the batch uses without sharing. Both sets are bitmasks.
         */
        private long shared(long sockets) {
            long folded = sockets;
            for (int half = Long.SIZE / 2; half >= sharedPorts; half /= 2) {
                folded = (folded | folded >>> half) & (1L << half) - 1;
            }
            return folded;
        }
    }
}
