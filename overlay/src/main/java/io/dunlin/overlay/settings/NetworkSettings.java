package io.dunlin.overlay.settings;

import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import java.util.List;
import java.util.Optional;

/**
 * What a program requires of its network, which is also how the network is created if it does not exist.
 *
 * @param name the network, or empty for the only one
 * @param subnets the subnets, or none to accept any
 */
public record NetworkSettings(Optional<String> name, List<Cidr> subnets, boolean isEncrypted, boolean hasMulticast) {
    public NetworkSpec spec(String networkName) {
        return new NetworkSpec(networkName, null, subnets, isEncrypted, false, 0);
    }

    public NetworkOptions options() {
        return hasMulticast ? NetworkOptions.DEFAULT.multicast() : NetworkOptions.DEFAULT;
    }
}
