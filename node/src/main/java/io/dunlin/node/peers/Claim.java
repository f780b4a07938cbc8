package io.dunlin.node.peers;

import io.dunlin.node.records.EndpointRecord;
import java.util.Comparator;

/**
 * An endpoint as announced by its node.
 *
 * @param isHeld whether the claim is only retained because its owner has failed
 * @param generation the generation of the owner that made the announcement
 * @param owner the node that hosts the endpoint
 * @param key the key of the gossip row
 */
public record Claim(boolean isHeld, long generation, String owner, String key, EndpointRecord endpoint) {
    /**
     * Orders the claims to an address so that the oldest live claimant wins. All nodes agree, because the order depends
     * only on announced values. Arrival time would not work, because a node that joins later receives all claims at
     * once.
     */
    public static final Comparator<Claim> BEST_FIRST = Comparator.comparing(Claim::isHeld)
            .thenComparingLong(Claim::generation)
            .thenComparing(Claim::owner)
            .thenComparing(Claim::key);

    public Claim held() {
        return new Claim(true, generation, owner, key, endpoint);
    }

    /** Returns whether both claims are live and have different owners. */
    boolean conflictsWith(Claim other) {
        return !isHeld && !other.isHeld && !owner.equals(other.owner);
    }
}
