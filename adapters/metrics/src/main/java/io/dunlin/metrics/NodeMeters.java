package io.dunlin.metrics;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.dunlin.ipam.Usage;
import io.dunlin.lb.Backend;
import io.dunlin.node.ClusterStats;
import io.dunlin.node.KeysStatus;
import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.Problem;
import io.dunlin.node.ServiceStatus;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.packet.Counter;
import io.dunlin.vxlan.packet.DropReason;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Defines all node metrics. Series are labelled by network, service, state or reason, but never by endpoint, so their
 * cardinality depends on the configuration and not on the load. Every state and reason has a series from startup,
 * initialized to 0, so that monitoring systems can detect the first increase.
 */
final class NodeMeters {
    private static final List<String> NONE = List.of();
    private static final List<String> NETWORK = List.of("network");

    /** All metrics, in output order. */
    static final List<Meter<NodeSnapshot>> ALL = Stream.of(
                    node(),
                    tcpMemory(),
                    dataPath(),
                    cluster(),
                    PathMeters.all(),
                    networks(),
                    services(),
                    PolicyMeters.all(),
                    SwarmMeters.all(),
                    keys())
            .flatMap(List::stream)
            .toList();

    private NodeMeters() {}

    private static List<Meter<NodeSnapshot>> node() {
        return List.of(
                new Meter<>(
                        "dunlin_node",
                        Meter.Kind.INFO,
                        "",
                        "The node's name, data-path address and socket implementation.",
                        List.of("node", "address", "socket"),
                        (snapshot, series) -> series.add(
                                1,
                                snapshot.node().name(),
                                snapshot.node().dataPath().toString(),
                                snapshot.node().socketKind())),
                Meter.gauge(
                        "dunlin_underlay_mtu_bytes",
                        "bytes",
                        "The MTU of the underlay.",
                        NONE,
                        (snapshot, series) -> series.add(snapshot.node().underlayMtu())),
                Meter.gauge(
                        "dunlin_awaited",
                        "",
                        "Unmet prerequisites for reaching peers, such as peer state or encryption keys.",
                        NONE,
                        (snapshot, series) ->
                                series.add(snapshot.node().waitsFor().size())),
                Meter.gauge(
                        "dunlin_problems",
                        "",
                        "Problems in the node's health report; 0 means healthy. \"overlay-node status\" lists them.",
                        List.of("kind"),
                        NodeMeters::problems),
                Meter.counter(
                        "dunlin_failures",
                        "",
                        "Failures of devices, sockets and tasks. \"overlay-node stats\" lists them.",
                        NONE,
                        (snapshot, series) -> series.add(snapshot.stats().errors().values().stream()
                                .mapToLong(Long::longValue)
                                .sum())));
    }

    private static void problems(NodeSnapshot snapshot, Meter.Series series) {
        var counts = new LinkedHashMap<String, Long>();
        Problem.KINDS.forEach(kind -> counts.put(kind, 0L));
        snapshot.node().health().problems().forEach(problem -> counts.merge(problem.kind(), 1L, Long::sum));
        counts.forEach((kind, count) -> series.add(count.longValue(), kind));
    }

    private static List<Meter<NodeSnapshot>> tcpMemory() {
        return List.of(
                Meter.gauge(
                        "dunlin_tcp_memory_used_bytes",
                        "bytes",
                        "Memory used by the node's user-space TCP connections.",
                        NONE,
                        (snapshot, series) ->
                                series.add(snapshot.node().bufferBudget().used())),
                Meter.gauge(
                        "dunlin_tcp_memory_limit_bytes",
                        "bytes",
                        "The memory budget for the node's user-space TCP connections.",
                        NONE,
                        (snapshot, series) ->
                                series.add(snapshot.node().bufferBudget().limit())),
                Meter.counter(
                        "dunlin_tcp_refused_connections",
                        "",
                        "Connections and UDP flows that were refused because the memory budget was exhausted.",
                        NONE,
                        (snapshot, series) ->
                                series.add(snapshot.node().bufferBudget().refusedConnections())),
                Meter.counter(
                        "dunlin_tcp_evicted_connections",
                        "",
                        "Stalled connections that were reset to free memory for others.",
                        NONE,
                        (snapshot, series) ->
                                series.add(snapshot.node().bufferBudget().evictedConnections())));
    }

    /** Returns the data path metrics: one for each counter, plus the drop counts. */
    private static List<Meter<NodeSnapshot>> dataPath() {
        var meters = new ArrayList<Meter<NodeSnapshot>>();
        for (Counter counter : Counter.values()) {
            String name = "dunlin_" + counter.name().toLowerCase(Locale.ROOT);
            meters.add(Meter.counter(
                    name,
                    name.endsWith("_bytes") ? "bytes" : "",
                    sentence(counter.description()),
                    NONE,
                    (snapshot, series) -> series.add(snapshot.stats().counters().getOrDefault(counter, 0L))));
        }
        meters.add(Meter.counter(
                "dunlin_dropped_packets",
                "",
                "Packets dropped instead of being forwarded, by reason.",
                List.of("reason"),
                (snapshot, series) -> {
                    for (DropReason reason : DropReason.values()) {
                        series.add(snapshot.stats().drops().getOrDefault(reason, 0L), labelValue(reason));
                    }
                }));
        meters.add(Meter.counter(
                "dunlin_underlay_queue_drops",
                "",
                "Datagrams that the kernel dropped because the data path's socket buffers were full.",
                NONE,
                (snapshot, series) -> SocketDrops.of(
                                snapshot.node().dataPath(), snapshot.node().dataPathPort())
                        .ifPresent(series::add)));
        return meters;
    }

    private static List<Meter<NodeSnapshot>> cluster() {
        return List.of(
                Meter.gauge(
                        "dunlin_members",
                        "",
                        "Live members of the gossip cluster, including this node.",
                        NONE,
                        (snapshot, series) ->
                                snapshot.cluster().map(ClusterStats::members).ifPresent(series::add)),
                Meter.gauge(
                        "dunlin_peers",
                        "",
                        "Other nodes, by their gossip membership state.",
                        List.of("state"),
                        (snapshot, series) ->
                                addAll(PeerStatus.State.values(), snapshot.peers(), PeerStatus::state, series)),
                Meter.gauge(
                        "dunlin_peer_paths",
                        "",
                        "Peer nodes, by data path state (whether packets get through in both directions).",
                        List.of("state"),
                        (snapshot, series) -> addAll(
                                PeerPath.State.values(),
                                snapshot.peers(),
                                peer -> peer.path().state(),
                                series)),
                Meter.counter(
                        "dunlin_address_conflicts",
                        "",
                        "Attempts to claim an IP address that was already assigned to another endpoint.",
                        NONE,
                        (snapshot, series) ->
                                snapshot.cluster().map(ClusterStats::conflicts).ifPresent(series::add)),
                Meter.counter(
                        "dunlin_refused_records",
                        "",
                        "Gossip records received from peers and rejected, by reason.",
                        List.of("reason"),
                        (snapshot, series) -> snapshot.cluster().ifPresent(cluster -> {
                            for (ClusterStats.Refusal reason : ClusterStats.Refusal.values()) {
                                series.add(cluster.refused().getOrDefault(reason, 0L), labelValue(reason));
                            }
                        })));
    }

    private static List<Meter<NodeSnapshot>> networks() {
        return List.of(
                Meter.gauge(
                        "dunlin_network_endpoints",
                        "",
                        "Endpoints, by location: local (here), on other nodes (elsewhere) or statically configured (by-hand).",
                        List.of("network", "place"),
                        (snapshot, series) -> snapshot.networks().forEach(network -> {
                            series.add(network.localEndpoints(), network.name(), "here");
                            series.add(network.peerEndpoints(), network.name(), "elsewhere");
                            series.add(network.staticEndpoints(), network.name(), "by-hand");
                        })),
                traffic("sent_packets", "", "Packets sent by this node's workloads.", Traffic::sentPackets),
                traffic("sent_bytes", "bytes", "Bytes sent by this node's workloads.", Traffic::sentBytes),
                traffic("received_packets", "", "Packets received by this node's workloads.", Traffic::receivedPackets),
                traffic("received_bytes", "bytes", "Bytes received by this node's workloads.", Traffic::receivedBytes),
                Meter.gauge(
                        "dunlin_network_addresses",
                        "",
                        "IP addresses in the subnets that this node allocates from, by state.",
                        List.of("network", "subnet", "state"),
                        (snapshot, series) ->
                                snapshot.pools().networks().forEach(network -> addresses(network, series))),
                Meter.counter(
                        "dunlin_collected_allocations",
                        "",
                        "Address allocations in a swarm that this node has released because they had no owner.",
                        NONE,
                        (snapshot, series) -> series.add(snapshot.node().collectedAllocations())),
                Meter.counter(
                        "dunlin_address_takeovers",
                        "",
                        "Times that this node has taken addresses without an answer from every host.",
                        NONE,
                        (snapshot, series) -> series.add(snapshot.node().addressTakeovers())));
    }

    private static Meter<NodeSnapshot> traffic(
            String suffix, String unit, String help, ToLongFunction<Traffic> valueOf) {
        return Meter.counter(
                "dunlin_network_" + suffix,
                unit,
                help,
                NETWORK,
                (snapshot, series) -> snapshot.networks()
                        .forEach(network -> series.add(valueOf.applyAsLong(network.traffic()), network.name())));
    }

    private static void addresses(PoolsStatus.Network network, Meter.Series series) {
        for (Usage subnet : network.usage()) {
            series.add(unsigned(subnet.granted()), network.name(), subnet.pool(), "granted");
            series.add(unsigned(subnet.inQuarantine()), network.name(), subnet.pool(), "quarantined");
            series.add(unsigned(subnet.free()), network.name(), subnet.pool(), "free");
        }
    }

    /**
     * Converts an unsigned 64-bit count to a double. The address count of an IPv6 subnet can overflow a signed long.
     */
    private static double unsigned(long count) {
        return count >= 0 ? count : 0x1p64 + count;
    }

    private static List<Meter<NodeSnapshot>> services() {
        return List.of(
                Meter.gauge(
                        "dunlin_service_backends",
                        "",
                        "Service backends on all nodes.",
                        List.of("network", "service", "state"),
                        (snapshot, series) -> eachService(
                                snapshot,
                                (network, service) -> addAll(
                                        Backend.State.values(),
                                        service.backends(),
                                        ServiceStatus.BackendStatus::state,
                                        (count, state) -> series.add(
                                                count, network, service.spec().name(), state[0])))),
                Meter.gauge(
                        "dunlin_service_avoided_backends",
                        "",
                        "Healthy backends that this node avoids, because they fail connections.",
                        List.of("network", "service"),
                        (snapshot, series) -> snapshot.networks()
                                .forEach(network -> network.avoided()
                                        .forEach((service, count) -> series.add(count, network.name(), service)))),
                Meter.gauge(
                        "dunlin_service_connections",
                        "",
                        "Connections from this node's clients to services.",
                        List.of("network", "service"),
                        (snapshot, series) -> eachService(
                                snapshot,
                                (network, service) -> series.add(
                                        service.backends().stream()
                                                .mapToInt(ServiceStatus.BackendStatus::flows)
                                                .sum(),
                                        network,
                                        service.spec().name()))));
    }

    private interface ServiceReader {
        void read(String network, ServiceStatus service);
    }

    private static void eachService(NodeSnapshot snapshot, ServiceReader reader) {
        snapshot.networks()
                .forEach(network -> network.services().forEach(service -> reader.read(network.name(), service)));
    }

    private static List<Meter<NodeSnapshot>> keys() {
        return List.of(
                Meter.gauge(
                        "dunlin_key_epoch",
                        "",
                        "The epoch of the newest key for encrypted networks, or 0 if there is no key yet.",
                        NONE,
                        (snapshot, series) ->
                                snapshot.keys().map(KeysStatus::epoch).ifPresent(series::add)),
                Meter.gauge(
                        "dunlin_key_age_seconds",
                        "seconds",
                        "The age of the newest key, assuming that all nodes use this node's key rotation interval.",
                        NONE,
                        (snapshot, series) -> snapshot.keys()
                                .filter(keys -> keys.epoch() > 0)
                                .ifPresent(keys -> series.add(age(snapshot, keys)))),
                Meter.gauge(
                        "dunlin_key_waits",
                        "",
                        "Nodes that have not switched to the newest key yet.",
                        NONE,
                        (snapshot, series) -> snapshot.keys()
                                .ifPresent(keys -> series.add(keys.waitingFor().size()))));
    }

    private static double age(NodeSnapshot snapshot, KeysStatus keys) {
        long createdMillis = keys.due()
                .minus(snapshot.node().config().keys().rotation().interval())
                .toEpochMilli();
        return Math.max(0, snapshot.nowMillis() - createdMillis) / 1e3;
    }

    /**
     * Counts the list elements by state, and adds one time series per state. States that do not occur are reported as
     * 0.
     */
    static <S extends Enum<S>, T> void addAll(S[] states, List<T> items, Function<T, S> stateOf, Meter.Series series) {
        Map<S, Long> counts = items.stream().collect(groupingBy(stateOf, counting()));
        for (S state : states) {
            series.add(counts.getOrDefault(state, 0L), labelValue(state));
        }
    }

    /** Converts an enum constant to a lowercase, hyphenated label value, which matches the CLI output. */
    static String labelValue(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String sentence(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1) + ".";
    }
}
