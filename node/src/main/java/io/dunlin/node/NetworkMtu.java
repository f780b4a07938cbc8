package io.dunlin.node;

import io.dunlin.vxlan.InnerMtu;

/** Computes the MTU of a network, which is the size of its largest inner IP packet. */
final class NetworkMtu {
    private static final int LEAST_IPV6 = 1280;

    private NetworkMtu() {}

    /**
     * Returns the configured MTU or, if there is none, the underlay MTU minus the encapsulation overhead.
     *
     * @throws IllegalArgumentException if the underlay MTU is too small
     */
    static int of(NetworkSpec network, int underlayMtu, boolean isUnderlayIpv4) {
        int largest = InnerMtu.of(underlayMtu, isUnderlayIpv4, network.isEncrypted());
        int overhead = underlayMtu - largest;
        int least = network.subnets().stream().allMatch(subnet -> subnet.base().isIpv4()) ? InnerMtu.LEAST : LEAST_IPV6;
        if (largest < least) {
            throw new IllegalArgumentException("network \"" + network.name() + "\" needs an MTU of at least " + least
                    + ", but the underlay's " + underlayMtu + " − " + overhead + " leaves " + largest);
        }
        if (network.mtu() > largest) {
            throw new IllegalArgumentException("network \"" + network.name() + "\": MTU " + network.mtu()
                    + " does not fit: the underlay's " + underlayMtu + " − " + overhead + " leaves " + largest);
        }
        return network.mtu() != 0 ? network.mtu() : largest;
    }
}
