package io.dunlin.node.state.services;

import io.dunlin.common.crypto.Sha256;
import io.dunlin.node.state.addresses.HolderNames;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Derives addresses from names, as self-assigning nodes do (docs/adr/0020). The result must be the same in all versions. */
final class DerivedAddresses {
    /** The number of addresses that are derived from a name, before the subnet is searched in order. */
    private static final int DERIVED = 8;

    /** In a larger subnet, only this many bits of the address vary. */
    private static final int MAX_HOST_BITS = 30;

    private DerivedAddresses() {}

    /**
     * Returns all addresses of a subnet, in the order in which a node tries them for a holder. Nodes that cannot see each
     * other choose alike for a service, and differently for endpoints of the same name.
     */
    static Stream<IpAddress> candidates(Cidr subnet, String node, String holder) {
        String seed = (HolderNames.isVips(holder) ? holder : holder + "/" + node).toLowerCase(Locale.ROOT);
        int size = 1 << Math.min(subnet.base().bits() - subnet.prefix(), MAX_HOST_BITS);
        var digest = ByteBuffer.wrap(Sha256.of(seed.getBytes(StandardCharsets.UTF_8)))
                .asIntBuffer();
        return IntStream.range(0, DERIVED + size)
                .map(i -> i < DERIVED ? digest.get(i) : digest.get(0) + i)
                .mapToObj(number -> subnet.address(Math.floorMod(number, size)));
    }

    static boolean isDerived(IpAddress vip, String service, List<Cidr> subnets) {
        return subnets.stream()
                .flatMap(subnet ->
                        candidates(subnet, "", HolderNames.ofVips(service)).limit(DERIVED))
                .anyMatch(vip::equals);
    }
}
