package io.dunlin.node.state.peers;

import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.Rank;
import io.dunlin.node.state.records.RowKey;
import java.util.Comparator;

/**
 * A remote endpoint announced through gossip. By announcing an endpoint, a node claims the endpoint's addresses.
 *
 * @param isRetained whether the announcing node has failed, and the endpoint is only being retained
 * @param generation the gossip generation of the announcing node
 * @param owner the node that hosts the endpoint
 * @param key the key of the gossip table row
 */
public record Claim(boolean isRetained, long generation, String owner, String key, EndpointRecord endpoint) {
    /**
     * Orders the endpoints that claim one address: those of live nodes first, and then by {@linkplain #rank rank}. The
     * order depends only on announced values, so all nodes agree on it. Arrival order could not be used, because a node
     * that joins later receives all announcements at once.
     */
    public static final Comparator<Claim> BEST_FIRST = Comparator.comparing(Claim::isRetained)
            .thenComparing(Claim::rank)
            .thenComparing(Claim::owner)
            .thenComparing(Claim::key);

    /**
     * Orders the endpoints that have one name: those of live nodes first, and then by {@linkplain #since age}. All nodes agree on
     * it too.
     */
    public static final Comparator<Claim> OLDEST_FIRST = Comparator.comparing(Claim::isRetained)
            .thenComparingLong(Claim::since)
            .thenComparing(Claim::owner)
            .thenComparing(Claim::key);

    /** The age of an endpoint that announces none. It follows every time, but leaves room for the endpoints that knew of it. */
    private static final long UNDATED = 1L << 47;

    /** Returns the endpoint's place among those of its name. A static remote precedes all that are announced. */
    public long since() {
        if (owner.isEmpty()) {
            return 0;
        }
        return endpoint.since() == 0 ? UNDATED : endpoint.since();
    }

    /** Returns the announced rank. An endpoint without one counts from the start of its node. */
    public Rank rank() {
        Rank announced = endpoint.rank();
        return announced != null
                ? announced
                : Rank.of(endpoint.isMovable() ? Rank.Tier.MOVABLE : Rank.Tier.STATIC, generation);
    }

    public Claim retained() {
        return new Claim(true, generation, owner, key, endpoint);
    }

    /** Returns whether this is its node's ingress endpoint, which connects on behalf of clients of published ports. */
    public boolean isIngress() {
        return !owner.isEmpty() && RowKey.name(key).equalsIgnoreCase(EndpointRecord.ingressName(owner));
    }

    /** Returns whether the two endpoints are announced by different nodes, neither of which has failed. */
    boolean conflictsWith(Claim other) {
        return !isRetained && !other.isRetained && !owner.equals(other.owner);
    }
}
