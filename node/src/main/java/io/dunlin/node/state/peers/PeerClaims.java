package io.dunlin.node.state.peers;

import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.Vni;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints that one node has announced. They are counted as they change, because metrics and health checks read
 * the counts under the node's lock. Not thread-safe.
 */
final class PeerClaims {
    private final SortedMap<String, Claim> byKey = new TreeMap<>();
    private final Map<Vni, Integer> counts = new HashMap<>();

    @Nullable
    Claim get(String key) {
        return byKey.get(key);
    }

    Collection<Claim> values() {
        return byKey.values();
    }

    Collection<Claim> valuesIn(Vni network) {
        return byKey.subMap(RowKey.first(network), RowKey.end(network)).values();
    }

    Set<Vni> networks() {
        return counts.keySet();
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    /** Sets the claim of a row, or removes it if it is null, and returns the previous one. */
    @Nullable
    Claim replace(String key, @Nullable Claim claim) {
        Claim before = claim == null ? byKey.remove(key) : byKey.put(key, claim);
        if (claim != null) {
            counts.merge(claim.endpoint().vni(), 1, Integer::sum);
        }
        if (before != null) {
            counts.computeIfPresent(before.endpoint().vni(), (_, count) -> count == 1 ? null : count - 1);
        }
        return before;
    }

    int countIn(Vni network) {
        return counts.getOrDefault(network, 0);
    }
}
