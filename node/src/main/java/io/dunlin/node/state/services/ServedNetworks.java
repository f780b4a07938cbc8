package io.dunlin.node.state.services;

import java.util.Arrays;

/**
 * The set of networks that have a service, or have had one since the node attached to them. Packets in other networks
 * bypass the load balancer. This check costs one lookup for each sequence of consecutive packets from the same network.
 * Written under the node's lock, and read by any thread.
 */
public final class ServedNetworks {
    /**
     * The VNIs, as a sorted, immutable snapshot. Once a worker sees a service in the service table, it also sees the
     * service's VNI in this array, no later than its next packet batch.
     */
    private volatile int[] vnis = {};

    public boolean isEmpty() {
        return vnis.length == 0;
    }

    public boolean contains(int vni) {
        return Arrays.binarySearch(vnis, vni) >= 0;
    }

    /** Removes a network that the node has left. Does nothing if it is absent. */
    public void remove(int vni) {
        vnis = Arrays.stream(vnis).filter(other -> other != vni).toArray();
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
