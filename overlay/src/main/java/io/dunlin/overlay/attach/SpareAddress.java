package io.dunlin.overlay.attach;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Picks an address without the network's owner. The address is in the upper half of the subnet, because the owner
 * allocates from the bottom and may only be cut off. It is derived from a name, so that two JVMs rarely pick the same
 * one, and a JVM that restarts gets its own again.
 */
final class SpareAddress {
    /** In a larger subnet, only this many bits of the address vary. */
    private static final int MAX_HOST_BITS = 30;

    private SpareAddress() {}

    /** Returns a free address, or empty if the upper half of the subnet is full. */
    static Optional<IpAddress> choose(Cidr subnet, String name, Set<IpAddress> taken) {
        int half = 1 << Math.min(subnet.base().bits() - subnet.prefix(), MAX_HOST_BITS) - 1;
        int candidates = half - 1; // The last address is the broadcast address.
        var hash = new CRC32C();
        hash.update(name.getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < candidates; i++) {
            IpAddress address = subnet.address(half + (int) ((hash.getValue() + i) % candidates));
            if (!taken.contains(address)) {
                return Optional.of(address);
            }
        }
        return Optional.empty();
    }
}
