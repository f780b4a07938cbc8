package io.dunlin.node.path;

import java.util.Arrays;

/**
 * The networks that have a service, or have had one while the node was attached. Packets of other networks bypass the
 * balancer at the cost of one lookup per run of packets. Written under the node's lock, and read by any thread.
 */
public final class ServedNetworks {
    /**
     * A sorted, immutable snapshot. A worker that sees a service in the table sees its network here by its next batch
     * at the latest.
     */
    private volatile int[] vnis = {};

    public boolean isEmpty() {
        return vnis.length == 0;
    }

    boolean contains(int vni) {
        return Arrays.binarySearch(vnis, vni) >= 0;
    }

    /** Adds a network. Does nothing if it is already present. */
    public void add(int vni) {
        if (!contains(vni)) {
            int[] more = Arrays.copyOf(vnis, vnis.length + 1);
            more[more.length - 1] = vni;
            Arrays.sort(more);
            vnis = more;
        }
    }
}
