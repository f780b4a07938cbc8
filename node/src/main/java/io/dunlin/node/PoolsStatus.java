package io.dunlin.node;

import io.dunlin.ipam.Usage;
import java.util.List;

/**
 * A snapshot of the address pools and networks that are known to a node.
 *
 * @param pools the usage of the subnet and VNI pools, as seen by this node
 * @param networks the known networks, sorted by name
 */
public record PoolsStatus(List<Usage> pools, List<Network> networks) {
    /** Creates a snapshot with copies of the lists. */
    public PoolsStatus {
        pools = List.copyOf(pools);
        networks = List.copyOf(networks);
    }

    /**
     * A known network.
     *
     * @param owner the node that has created the network, or the managers in a swarm
     * @param usage the usage of each subnet if this node allocates addresses in the network, and otherwise empty
     * @param shares without managers, the number of free addresses in this node's share of each of those subnets
     */
    public record Network(
            String name,
            int vni,
            List<String> subnets,
            boolean isEncrypted,
            boolean isInternal,
            String owner,
            List<Usage> usage,
            List<Long> shares) {
        /** Creates a snapshot with copies of the lists. */
        public Network {
            subnets = List.copyOf(subnets);
            usage = List.copyOf(usage);
            shares = List.copyOf(shares);
        }
    }
}
