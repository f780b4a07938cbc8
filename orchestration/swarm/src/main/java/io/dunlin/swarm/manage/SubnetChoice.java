package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.vxlan.wire.Cidr;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates networks with subnets that hide no real hosts from tasks. If the manager's host uses the default pool, the
 * search starts in the ranges of {@code DefaultPools}. In any pool, it skips the subnets that the host uses. The state
 * machine cannot know a host's routes, so the request names the choice.
 */
final class SubnetChoice {
    /** The number of subnets in the default pool. It bounds the search in larger ones. */
    private static final int MAX_SKIPPED = 1 << 16;

    private SubnetChoice() {}

    /** Creates a network, and chooses again if a concurrent request has taken the chosen subnet. */
    static void create(ClusterStore manager, NetworkEntry requested, Host.Routes routes) throws IOException {
        Host.PoolSearch search =
                routes.search(manager.read(state -> state.poolConfig().pools()));
        NetworkEntry chosen = manager.read(state -> choose(state, requested, search));
        while (Commits.propose(manager, new Command.CreateNetwork(chosen)) instanceof Outcome.Rejected refused) {
            if (chosen.equals(requested) || !isTaken(manager, chosen, requested)) {
                throw Rejections.of(refused);
            }
            chosen = manager.read(state -> choose(state, requested, search));
        }
    }

    private static boolean isTaken(ClusterStore manager, NetworkEntry chosen, NetworkEntry requested)
            throws IOException {
        manager.catchUp();
        return manager.read(state -> state.networks().stream()
                .flatMap(other -> other.subnets().stream())
                .anyMatch(plan ->
                        chosen.subnets().contains(plan) && !requested.subnets().contains(plan)));
    }

    /** Returns the request unchanged if nothing has to be skipped, or if skipping leaves no subnet. */
    private static NetworkEntry choose(ClusterState state, NetworkEntry requested, Host.PoolSearch search) {
        var named = new ArrayList<>(requested.subnets());
        List<Family> families = named.isEmpty()
                ? state.poolConfig().pools().stream()
                        .map(pool -> pool.range().family())
                        .distinct()
                        .sorted()
                        .toList()
                : named.remove(NetworkEntry.ANY_IPV4) ? List.of(Family.IPV4) : List.of();
        List<AddressPool> preferred = search.pools().stream()
                .filter(pool -> !state.poolConfig().pools().contains(pool))
                .toList();
        List<Subnet> avoided = search.avoided();
        if (preferred.isEmpty()
                && families.stream()
                        .allMatch(family ->
                                state.nextSubnets(family).limit(1).allMatch(next -> isClear(next, avoided)))) {
            return requested;
        }
        var plans = new ArrayList<AddressPlan>();
        for (Family family : families) {
            Stream<Subnet> candidates = preferred.stream()
                    .filter(pool -> pool.range().family() == family)
                    .flatMap(SubnetChoice::subnets)
                    .filter(next -> isClear(next, avoided));
            Optional<Subnet> clear = state.firstFree(candidates)
                    .or(() -> state.nextSubnets(family)
                            .limit(MAX_SKIPPED)
                            .filter(next -> isClear(next, avoided))
                            .findFirst());
            if (clear.isEmpty()) {
                return requested;
            }
            plans.add(AddressPlan.of(clear.get()));
        }
        plans.addAll(named);
        return requested.withAllocation(requested.vni(), plans);
    }

    /** Lists the subnets of a preferred range, which is a small IPv4 range. */
    private static Stream<Subnet> subnets(AddressPool pool) {
        Cidr range = IpamAddresses.cidr(pool.range());
        int hostBits = range.base().bits() - pool.subnetPrefix();
        return IntStream.range(0, 1 << (pool.subnetPrefix() - range.prefix()))
                .mapToObj(i -> IpamAddresses.subnet(new Cidr(range.address(i << hostBits), pool.subnetPrefix())));
    }

    private static boolean isClear(Subnet subnet, Collection<Subnet> avoided) {
        return avoided.stream().noneMatch(subnet::overlaps);
    }
}
