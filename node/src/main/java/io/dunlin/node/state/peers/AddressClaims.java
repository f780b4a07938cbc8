package io.dunlin.node.state.peers;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An index of gossiped endpoints by network and IP address. Several endpoints may claim the same address. Guarded by
 * the node's lock.
 */
final class AddressClaims {
    private final Map<Vni, Map<IpAddress, TreeSet<Claim>>> claims = new HashMap<>();

    /**
     * Records that an endpoint claims the given address. Returns the conflicting claim of another live node, or null if
     * there is no conflict.
     */
    @Nullable
    Claim add(IpAddress address, Claim claim) {
        TreeSet<Claim> claimants = claims.computeIfAbsent(claim.endpoint().vni(), _ -> new HashMap<>())
                .computeIfAbsent(address, _ -> new TreeSet<>(Claim.BEST_FIRST));
        Claim conflicting =
                claimants.stream().filter(claim::conflictsWith).findFirst().orElse(null);
        claimants.add(claim);
        return conflicting;
    }

    void remove(IpAddress address, Claim claim) {
        Vni vni = claim.endpoint().vni();
        Map<IpAddress, TreeSet<Claim>> network = claims.getOrDefault(vni, Map.of());
        TreeSet<Claim> claimants = network.get(address);
        if (claimants == null) {
            return;
        }
        claimants.remove(claim);
        if (claimants.isEmpty()) {
            network.remove(address);
            if (network.isEmpty()) {
                claims.remove(vni);
            }
        }
    }

    /** Returns the highest-priority endpoint among those that claim the address, or null if no endpoint claims it. */
    @Nullable
    Claim best(Vni vni, IpAddress address) {
        TreeSet<Claim> claimants = claims.getOrDefault(vni, Map.of()).get(address);
        return claimants == null ? null : claimants.first();
    }

    /**
     * Returns the endpoints that claim each address in a network, in a map keyed by address. Each set is sorted with
     * the highest-priority endpoint first. The caller must not modify the result.
     */
    Map<IpAddress, ? extends SortedSet<Claim>> of(Vni vni) {
        return claims.getOrDefault(vni, Map.of());
    }
}
