package io.dunlin.metrics;

import io.dunlin.node.PathStatus;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.Reachability;
import io.dunlin.node.RelayOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Defines the metrics for paths, links and relaying. No series is labelled by peer, because a cluster's number of
 * series would then grow with the square of its size. Relayed packets and bytes are counters of the data path.
 */
final class PathMeters {
    private static final List<String> NONE = List.of();
    private static final List<String> KIND = List.of("kind");
    private static final List<String> TRANSPORTS = List.of("tcp", "tls", "proxy");

    private PathMeters() {}

    static List<Meter<NodeSnapshot>> all() {
        return List.of(
                Meter.gauge(
                        "dunlin_paths",
                        "",
                        "Peers that have not failed, by the kind of path on which this node sends to them.",
                        KIND,
                        (snapshot, series) -> NodeMeters.addAll(
                                PathStatus.Kind.values(), livePaths(snapshot), PathStatus::kind, series)),
                Meter.gauge(
                        "dunlin_path_max_round_trip_seconds",
                        "seconds",
                        "The longest round-trip time among the measured paths of each kind.",
                        KIND,
                        PathMeters::roundTrips),
                Meter.counter(
                        "dunlin_path_changes",
                        "",
                        "Moves of the traffic for a peer to another path.",
                        NONE,
                        (snapshot, series) -> series.add(snapshot.node().paths().changes())),
                Meter.gauge(
                        "dunlin_reachability",
                        "",
                        "Whether other nodes can dial this node: 1 for the current state, and 0 for the others.",
                        List.of("state"),
                        (snapshot, series) -> NodeMeters.addAll(
                                Reachability.State.values(),
                                List.of(snapshot.reachability()),
                                Reachability::state,
                                series)),
                Meter.gauge(
                        "dunlin_home_nodes",
                        "",
                        "The members through which this node is reached if it is outbound-only.",
                        NONE,
                        (snapshot, series) ->
                                series.add(snapshot.reachability().homes().size())),
                Meter.gauge(
                        "dunlin_links",
                        "",
                        "Open TCP links with other members, in either direction.",
                        List.of("transport"),
                        PathMeters::links),
                Meter.gauge(
                        "dunlin_relay_pairs",
                        "",
                        "Pairs of members for which this node currently relays.",
                        NONE,
                        (snapshot, series) -> series.add(snapshot.node().paths().relayedPairs())),
                Meter.gauge(
                        "dunlin_relay_max_pairs",
                        "",
                        "The limit on relayed pairs, or 0 if relaying is turned off.",
                        NONE,
                        (snapshot, series) -> {
                            RelayOptions relay = snapshot.node().options().relay();
                            series.add(relay.isEnabled() ? relay.maxPairs() : 0);
                        }));
    }

    private static List<PathStatus> livePaths(NodeSnapshot snapshot) {
        Set<String> live = snapshot.peers().stream()
                .filter(peer -> peer.state() != PeerStatus.State.FAILED)
                .map(PeerStatus::name)
                .collect(Collectors.toSet());
        return snapshot.paths().stream()
                .filter(path -> live.contains(path.peer()))
                .toList();
    }

    private static void roundTrips(NodeSnapshot snapshot, Meter.Series series) {
        List<PathStatus> paths = livePaths(snapshot);
        for (PathStatus.Kind kind : PathStatus.Kind.values()) {
            paths.stream()
                    .filter(path -> path.kind() == kind)
                    .map(PathStatus::roundTrip)
                    .filter(Objects::nonNull)
                    .max(Duration::compareTo)
                    .ifPresent(longest -> series.add(longest.toNanos() / 1e9, NodeMeters.labelValue(kind)));
        }
    }

    private static void links(NodeSnapshot snapshot, Meter.Series series) {
        for (String transport : TRANSPORTS) {
            series.add(
                    snapshot.reachability().links().stream()
                            .filter(link -> link.transport().equals(transport))
                            .count(),
                    transport);
        }
    }
}
