package io.dunlin.swarm.manage;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.Subnet;
import io.dunlin.vxlan.wire.Cidr;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Proposes subnets for a network that specifies some of its subnets. The state machine allocates subnets only for a
 * network that specifies none.
 */
final class FreeSubnets {
    private static final int MAX_CANDIDATES = 16;
    private static final int MAX_EXAMINED = 1 << 16;

    private FreeSubnets() {}

    /** Returns the first few IPv4 subnets of the pools that are not excluded, and that no network has. */
    static List<Subnet> ipv4(ClusterState state) {
        var taken = new ArrayList<>(state.poolConfig().exclusions());
        state.networks().forEach(network -> network.subnets().forEach(plan -> taken.add(plan.subnet())));
        return state.poolConfig().pools().stream()
                .filter(pool -> pool.range().family() == Family.IPV4)
                .flatMap(FreeSubnets::subnets)
                .filter(subnet -> taken.stream().noneMatch(subnet::overlaps))
                .limit(MAX_CANDIDATES)
                .toList();
    }

    private static Stream<Subnet> subnets(AddressPool pool) {
        Cidr range = Cidr.parse(pool.range().toString());
        long count = 1L << (pool.subnetPrefix() - range.prefix());
        int hostBits = Integer.SIZE - pool.subnetPrefix();
        return LongStream.range(0, Math.min(count, MAX_EXAMINED))
                .mapToObj(index -> Subnet.parse(range.address((int) (index << hostBits)) + "/" + pool.subnetPrefix()));
    }
}
