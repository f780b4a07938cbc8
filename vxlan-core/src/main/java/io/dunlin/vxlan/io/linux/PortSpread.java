package io.dunlin.vxlan.io.linux;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses the source port, that is the sending socket, of each flow. All flows are spread over all ports, as routers and receivers want it, unless batch
 * after batch brings small packets of many flows. Datagrams of one port can leave as one message, and each port takes a call of its own: with 64 ports such a
 * packet costs 2.5 µs, with four 0.5. Then flows share a few ports until that is over. A flow changes its port only when that begins or ends.
 *
 * <p>All workers of a node share one: see {@link SendingSockets}.
 */
final class PortSpread {
    /** Ports that small packets of one batch leave from, beyond which it is crowded. */
    private static final int CROWD = 8;

    /** Crowded batches, less the others, before flows share ports; and the other way round. That is a tenth of a second at full speed. */
    private static final int PATIENCE = 4096;

    private static final int SHARED_PORTS = 4;

    private final int ports;
    private final int portsOfACrowd;
    private final AtomicInteger crowded = new AtomicInteger();
    private volatile int used;

    /**
     * @param ports a power of two
     * @param workers of this node. Its peers likely have as many, and a port reaches one of them
     */
    PortSpread(int ports, int workers) {
        this.ports = ports;
        this.portsOfACrowd = Math.min(ports, Math.max(SHARED_PORTS, Integer.highestOneBit(2 * workers)));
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

    /** Number of the socket that they would leave from if all were used. */
    int ownSocketOf(int flow) {
        return hash(flow) & ports - 1;
    }

    /** Both halves: the lower bits alone may already have chosen the worker. */
    private static int hash(int flow) {
        return flow ^ flow >>> 16;
    }

    /** Says of how many {@linkplain #ownSocketOf own sockets} a batch had small packets. */
    void note(int sockets) {
        int before = crowded.get();
        int after = Math.clamp(before + (sockets > CROWD ? 1L : -1L), 0, PATIENCE);
        if (after != before) {
            crowded.compareAndSet(
                    before, after); // if another worker came between, one batch in thousands is not counted
        } else if (after == PATIENCE && used != portsOfACrowd) {
            used = portsOfACrowd;
        } else if (after == 0 && used != ports) {
            used = ports;
        }
    }
}
