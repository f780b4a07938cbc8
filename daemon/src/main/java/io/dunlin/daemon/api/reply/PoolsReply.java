package io.dunlin.daemon.api.reply;

import io.dunlin.ipam.Usage;
import io.dunlin.node.PoolsStatus;
import java.util.List;

/**
 * The utilization of the address pools, and of each network's subnets.
 *
 * @param pools the subnet and VNI pools, from this node's point of view
 * @param networks the networks known to this node
 */
public record PoolsReply(List<PoolUsage> pools, List<Network> networks) {
    /**
     * The utilization of one address or VNI pool. The counts are encoded as strings, because IPv6 address counts can be
     * too large for JSON parsers to represent exactly.
     */
    public record PoolUsage(String pool, String size, String granted, String quarantined, String longestFreeRun) {
        static PoolUsage of(Usage usage) {
            return new PoolUsage(
                    usage.pool(),
                    Long.toUnsignedString(usage.size()),
                    Long.toUnsignedString(usage.granted()),
                    Long.toUnsignedString(usage.inQuarantine()),
                    Long.toUnsignedString(usage.longestFreeRun()));
        }
    }

    /**
     * A network and its address usage.
     *
     * @param usage the usage of each subnet if this node allocates the network's addresses; otherwise empty
     * @param shares without managers, the number of free addresses in this node's share of each of those subnets
     */
    public record Network(
            String name,
            int vni,
            List<String> subnets,
            boolean encrypted,
            boolean internal,
            String owner,
            List<PoolUsage> usage,
            List<Long> shares) {}

    public static PoolsReply of(PoolsStatus status) {
        return new PoolsReply(
                status.pools().stream().map(PoolUsage::of).toList(),
                status.networks().stream()
                        .map(network -> new Network(
                                network.name(),
                                network.vni(),
                                network.subnets(),
                                network.isEncrypted(),
                                network.isInternal(),
                                network.owner(),
                                network.usage().stream().map(PoolUsage::of).toList(),
                                network.shares()))
                        .toList());
    }

    /** The number of endpoints whose addresses were reclaimed. */
    public record Reclaimed(int endpoints) {}
}
