package io.dunlin.node.peers;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An index of the claims to each address of each network. Guarded by the node's lock. */
final class AddressClaims {
    private final Map<Vni, Map<IpAddress, TreeSet<Claim>>> claims = new HashMap<>();

    /** Adds a claim to one of its endpoint's addresses. Returns a conflicting claim, or null if there is none. */
    @Nullable
    Claim add(IpAddress address, Claim claim) {
        TreeSet<Claim> claimants = claims.computeIfAbsent(claim.endpoint().vni(), _ -> new HashMap<>())
                .computeIfAbsent(address, _ -> new TreeSet<>(Claim.BEST_FIRST));
        Claim rival = null;
        for (Claim other : claimants) {
            if (claim.conflictsWith(other)) {
                rival = other;
                break;
            }
        }
        claimants.add(claim);
        return rival;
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

    /** Returns the winning claim to the address, or null if there is none. */
    @Nullable
    Claim best(Vni vni, IpAddress address) {
        TreeSet<Claim> claimants = claims.getOrDefault(vni, Map.of()).get(address);
        return claimants == null ? null : claimants.first();
    }

    /**
     * Returns all claims in a network by address, each set with the winner first. The caller must not modify the
     * result.
     */
    Map<IpAddress, ? extends SortedSet<Claim>> of(Vni vni) {
        return claims.getOrDefault(vni, Map.of());
    }
}
