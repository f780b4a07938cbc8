package io.dunlin.swarm.manage;

import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.Subnet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Creates networks with subnets in the pools' order, but skips those that the manager's host has routes to, because
 * they would hide those hosts from tasks. The state machine cannot know a host's routes, so the request names the choice.
 */
final class SubnetChoice {
    /** The number of subnets in the default pool. It bounds the search in larger ones. */
    private static final int MAX_SKIPPED = 1 << 16;

    private SubnetChoice() {}

    /** Creates a network, and chooses again if a concurrent request has taken the chosen subnet. */
    static void create(ClusterStore manager, NetworkEntry requested, Collection<Subnet> avoided) throws IOException {
        NetworkEntry chosen = manager.read(state -> choose(state, requested, avoided));
        while (Commits.propose(manager, new Command.CreateNetwork(chosen)) instanceof Outcome.Rejected refused) {
            if (chosen.equals(requested) || !isTaken(manager, chosen, requested)) {
                throw Rejections.of(refused);
            }
            chosen = manager.read(state -> choose(state, requested, avoided));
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
    private static NetworkEntry choose(ClusterState state, NetworkEntry requested, Collection<Subnet> avoided) {
        var named = new ArrayList<>(requested.subnets());
        List<Family> families = named.isEmpty()
                ? state.poolConfig().pools().stream()
                        .map(pool -> pool.range().family())
                        .distinct()
                        .sorted()
                        .toList()
                : named.remove(NetworkEntry.ANY_IPV4) ? List.of(Family.IPV4) : List.of();
        if (families.stream()
                .allMatch(family -> state.nextSubnets(family).limit(1).allMatch(next -> isClear(next, avoided)))) {
            return requested;
        }
        var plans = new ArrayList<AddressPlan>();
        for (Family family : families) {
            Optional<Subnet> clear = state.nextSubnets(family)
                    .limit(MAX_SKIPPED)
                    .filter(next -> isClear(next, avoided))
                    .findFirst();
            if (clear.isEmpty()) {
                return requested;
            }
            plans.add(AddressPlan.of(clear.get()));
        }
        plans.addAll(named);
        return requested.withAllocation(requested.vni(), plans);
    }

    private static boolean isClear(Subnet subnet, Collection<Subnet> avoided) {
        return avoided.stream().noneMatch(subnet::overlaps);
    }
}
