package io.dunlin.daemon.api.reply;

import io.dunlin.node.ClusterStats;
import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The counters of a node and of its networks.
 *
 * @param socket a human-readable description of the data path's socket
 * @param drops the number of dropped packets by reason; reasons that have not occurred are absent
 * @param cluster the gossip statistics, or null if the node does not gossip
 * @param keys the state of key rotation, or null unless the node uses encrypted gossip
 * @param errors the failures that closed a device or socket, with the number of times each occurred
 */
public record StatsReply(
        String node,
        String socket,
        List<Network> networks,
        @Nullable ClusterStats cluster,
        @Nullable KeysReply keys,
        Map<Counter, Long> counters,
        Map<DropReason, Long> drops,
        Map<String, Long> errors) {
    /**
     * The traffic statistics for one network.
     *
     * @param endpoints the names of the local endpoints
     * @param remotes the number of statically configured remote endpoints, which are behind other VTEPs
     * @param traffic the total traffic of all local workloads, including detached ones, since the node joined the
     *     network
     * @param workloads the per-endpoint traffic
     */
    public record Network(
            String name,
            int vni,
            int mtu,
            List<String> endpoints,
            int remotes,
            Traffic traffic,
            List<Workload> workloads) {
        static Network of(OverlayNetwork network) {
            List<Endpoint> endpoints = network.endpoints();
            return new Network(
                    network.spec().name(),
                    network.vni().value(),
                    network.mtu(),
                    endpoints.stream().map(endpoint -> endpoint.spec().name()).toList(),
                    network.remotes().size(),
                    network.traffic(),
                    endpoints.stream()
                            .map(endpoint -> new Workload(endpoint.spec().name(), endpoint.traffic()))
                            .toList());
        }
    }

    public record Workload(String endpoint, Traffic traffic) {}

    public static StatsReply of(OverlayNode node) {
        var stats = node.stats();
        List<Network> networks = node.networks().stream().map(Network::of).toList();
        // An EnumMap keeps the counters in declaration order, which is the order of the packet processing stages.
        var counters = new EnumMap<Counter, Long>(Counter.class);
        counters.putAll(stats.counters());
        var drops = new EnumMap<DropReason, Long>(DropReason.class);
        drops.putAll(stats.drops());
        return new StatsReply(
                node.name(),
                node.socketKind(),
                networks,
                node.cluster().orElse(null),
                KeysReply.of(node).orElse(null),
                counters,
                drops,
                stats.errors());
    }
}
