package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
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
 * What {@code stats} answers, as it travels: a node's name, what it carries, and what it counted.
 *
 * @param socket which socket carries the data path, for people
 * @param drops reasons that did not occur are absent
 * @param cluster what it knows through gossip; null if it does not gossip
 * @param keys of encrypted networks, as they turn; null without a cluster that gossips encrypted
 * @param errors failures that ended a device or socket, with how often
 */
public record StatsReply(
        String node,
        String socket,
        List<Network> networks,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ClusterStats cluster,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable KeysReply keys,
        Map<Counter, Long> counters,
        Map<DropReason, Long> drops,
        Map<String, Long> errors) {
    /**
     * A network.
     *
     * @param endpoints the names of those here
     * @param remotes how many are known by hand behind other VTEPs
     * @param traffic what the workloads here have sent and received since the node joined, those that are gone included; null: the node is of a version that does not tell
     * @param workloads the same by endpoint; null likewise
     */
    public record Network(
            String name,
            int vni,
            int mtu,
            List<String> endpoints,
            int remotes,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Traffic traffic,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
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

    /** An endpoint here, and what its workload has sent and received. */
    public record Workload(String endpoint, Traffic traffic) {}

    public static StatsReply of(OverlayNode node) {
        var stats = node.stats();
        List<Network> networks = node.networks().stream().map(Network::of).toList();
        // Enum maps keep the order of a packet's way.
        var counters = new EnumMap<Counter, Long>(Counter.class);
        counters.putAll(stats.counters());
        var drops = new EnumMap<DropReason, Long>(DropReason.class);
        drops.putAll(stats.drops());
        return new StatsReply(
                node.name(),
                node.socketKind(),
                networks,
                node.cluster().orElse(null),
                node.keys().map(KeysReply::of).orElse(null),
                counters,
                drops,
                stats.errors());
    }
}
