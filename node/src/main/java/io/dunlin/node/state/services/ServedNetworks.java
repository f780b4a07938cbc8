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
        int[] before = vnis;
        int index = Arrays.binarySearch(before, vni);
        if (index >= 0) {
            int[] fewer = Arrays.copyOf(before, before.length - 1);
            System.arraycopy(before, index + 1, fewer, index, fewer.length - index);
            vnis = fewer;
        }
    }

    /** Adds a network. Does nothing if it is already present. */
    public void add(int vni) {
        int[] before = vnis;
        int index = ~Arrays.binarySearch(before, vni);
        if (index >= 0) {
            int[] more = Arrays.copyOf(before, before.length + 1);
            System.arraycopy(before, index, more, index + 1, before.length - index);
            more[index] = vni;
            vnis = more;
        }
    }
}
