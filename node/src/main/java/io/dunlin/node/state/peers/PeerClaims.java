package io.dunlin.node.state.peers;

import io.dunlin.vxlan.wire.Vni;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints that one node has announced. They are indexed by network, because metrics and health checks read
 * the counts under the node's lock. Not thread-safe.
 */
final class PeerClaims {
    private final Map<String, Claim> byKey = new HashMap<>();
    private final Map<Vni, Set<String>> keysByNetwork = new HashMap<>();

    @Nullable
    Claim get(String key) {
        return byKey.get(key);
    }

    Collection<Claim> values() {
        return byKey.values();
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    /** Sets the claim of a row, or removes it if it is null. */
    void replace(String key, @Nullable Claim claim) {
        Claim before = byKey.get(key);
        if (before != null) {
            keysByNetwork.computeIfPresent(
                    before.endpoint().vni(), (_, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
        }
        if (claim == null) {
            byKey.remove(key);
        } else {
            byKey.put(key, claim);
            keysByNetwork
                    .computeIfAbsent(claim.endpoint().vni(), _ -> new HashSet<>())
                    .add(key);
        }
    }

    int countIn(Vni network) {
        return keysByNetwork.getOrDefault(network, Set.of()).size();
    }

    int countIn(Set<Vni> networks) {
        return keysByNetwork.keySet().stream()
                .filter(networks::contains)
                .mapToInt(this::countIn)
                .sum();
    }
}
