package io.dunlin.node;

import java.util.Map;

/**
 * A snapshot of the cluster state that a node has learned through gossip.
 *
 * @param members the number of live gossip members, including this node; a member need not be an overlay node
 * @param nodes the number of peer nodes whose VTEP is known
 * @param endpoints the number of endpoints on those peers, counting only networks that this node is attached to
 * @param conflicts the number of address conflicts, that is, claims on an IP address that was already in use on this
 *     node or another node
 * @param refused the number of rejected gossip announcements by reason; reasons that did not occur are absent
 */
public record ClusterStats(int members, int nodes, int endpoints, long conflicts, Map<Refusal, Long> refused) {
    /** The reason for rejecting a peer's gossip announcement. */
    public enum Refusal {
        /** The announced record could not be decoded. */
        MALFORMED,
        /** The key of the gossip table row does not match the record stored in that row. */
        KEY,
        /** The VTEP address has the wrong IP version, is this node's own, is not a valid host address, or was taken over by another node. */
        VTEP,
        /** The other node uses a different data-path port, or a free port that is not valid. */
        PORT,
        /** The announced IP address is not valid for an endpoint or service of the network. */
        ADDRESS
    }

    /**
     * Creates a snapshot.
     *
     * @param refused the counts of rejected announcements, which are copied
     */
    public ClusterStats {
        refused = Map.copyOf(refused);
    }
}
