package io.dunlin.metrics;

import io.dunlin.node.ClusterStats;
import io.dunlin.node.KeysStatus;
import io.dunlin.node.NodeStats;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PathStatus;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.Reachability;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.managers.SwarmSummary;
import io.dunlin.vxlan.io.Traffic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of the node's state, taken once per scrape to compute the metrics. A node may know thousands of endpoints,
 * so per-endpoint data is aggregated here in a single pass.
 *
 * @param nowMillis the time of the snapshot, in milliseconds since the epoch
 */
record NodeSnapshot(
        OverlayNode node,
        NodeStats stats,
        Optional<ClusterStats> cluster,
        List<PeerStatus> peers,
        List<PathStatus> paths,
        Reachability reachability,
        List<Network> networks,
        Optional<KeysStatus> keys,
        PoolsStatus pools,
        Optional<SwarmSummary> swarm,
        long nowMillis) {
    /**
     * The snapshot of one network.
     *
     * @param localEndpoints the number of endpoints on this node
     * @param peerEndpoints the number of endpoints on other nodes
     * @param staticEndpoints the number of statically configured endpoints behind other VTEPs
     * @param avoided the number of backends that this node avoids, by service
     */
    record Network(
            String name,
            int localEndpoints,
            int peerEndpoints,
            int staticEndpoints,
            Traffic traffic,
            List<ServiceStatus> services,
            Map<String, Long> avoided,
            List<PolicyMeters.Policy> policies) {
        static Network of(OverlayNetwork network) {
            List<ServiceStatus> services = network.services().all();
            var avoided = new LinkedHashMap<String, Long>();
            for (ServiceStatus service : services) {
                String name = service.spec().name();
                avoided.put(
                        name,
                        service.backends().stream()
                                .map(network.services().avoided(name))
                                .filter(ports -> !ports.isEmpty())
                                .count());
            }
            return new Network(
                    network.spec().name(),
                    network.endpoints().size(),
                    network.peers().count(),
                    network.remotes().size(),
                    network.traffic(),
                    services,
                    avoided,
                    PolicyMeters.Policy.allOf(network.policies()));
        }
    }

    static NodeSnapshot of(OverlayNode node, long nowMillis) {
        return new NodeSnapshot(
                node,
                node.stats(),
                node.cluster(),
                node.peers().all(),
                node.paths().all(),
                node.paths().reachability(),
                node.networks().stream().map(Network::of).toList(),
                node.keys(),
                node.pools(),
                node.health().swarm(),
                nowMillis);
    }
}
