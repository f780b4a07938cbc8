package io.dunlin.node.network.endpoints;

import io.dunlin.node.NetworkSpec;
import io.dunlin.node.state.security.KeyPolicy;
import io.dunlin.vxlan.internal.InnerMtu;

/** Computes an overlay network's MTU, which is the maximum size of an inner IP packet. */
final class NetworkMtu {
    private static final int MIN_IPV6_MTU = 1280;

    private NetworkMtu() {}

    /**
     * Returns the configured MTU or, if there is none, the underlay MTU minus the encapsulation overhead.
     *
     * @throws IllegalArgumentException if the underlay MTU is too small
     */
    static int of(NetworkSpec network, int underlayMtu, boolean isUnderlayIpv4) {
        int max = InnerMtu.of(underlayMtu, isUnderlayIpv4, network.isEncrypted());
        int overhead = underlayMtu - max;
        int min = network.subnets().stream().allMatch(subnet -> subnet.base().isIpv4()) ? InnerMtu.MIN : MIN_IPV6_MTU;
        if (max < min) {
            throw new IllegalArgumentException("network \"" + network.name() + "\" needs an MTU of at least " + min
                    + ", but the maximum is " + max + " (underlay MTU " + underlayMtu + " − " + overhead
                    + " bytes of overhead)" + KeyPolicy.mtuRemedy(network, min, underlayMtu, isUnderlayIpv4));
        }
        // An MTU that was chosen when networks sent clear text by default is an upper limit.
        if (network.encryption() == NetworkSpec.Encryption.DEFAULT
                && network.mtu() > max
                && network.mtu() <= InnerMtu.of(underlayMtu, isUnderlayIpv4, false)) {
            return max;
        }
        if (network.mtu() > max) {
            throw new IllegalArgumentException("network \"" + network.name() + "\": MTU " + network.mtu()
                    + " does not fit: the maximum is " + max + " (underlay MTU " + underlayMtu + " − " + overhead
                    + " bytes of overhead)" + KeyPolicy.mtuRemedy(network, network.mtu(), underlayMtu, isUnderlayIpv4));
        }
        return network.mtu() != 0 ? network.mtu() : max;
    }
}
