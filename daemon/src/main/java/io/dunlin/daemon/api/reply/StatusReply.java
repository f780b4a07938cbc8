package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.ipsec.rotation.internal.KeyProtection;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.Problem;
import io.dunlin.node.Reachability;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node: its peers, networks, endpoints, services and problems.
 *
 * @param node the node's name
 * @param dataPath the address and port on which the data path listens
 * @param socket the socket implementation, with the reason for any fallback
 * @param bottlenecks the settings of the host that have slowed the node down, each with its remedy
 * @param cipher the AES-GCM engine, or null if the node has not needed one
 * @param gossip the address and port through which other nodes can join, or null if the node does not use gossip or is
 *     outbound-only
 * @param reachability whether other nodes can dial this one, or null if the node does not use gossip
 * @param peers the other nodes that are known through gossip
 * @param networks the networks that the node is attached to
 * @param services the services in those networks
 * @param keys the state of key rotation, or null unless the node uses encrypted gossip
 * @param waiting the parts of the desired state that are not up yet
 * @param problems the node's health report, which includes {@code waiting}
 */
public record StatusReply(
        String node,
        String dataPath,
        String socket,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> bottlenecks,
        @Nullable String cipher,
        @Nullable String gossip,
        @Nullable ReachabilityReply reachability,
        List<Peer> peers,
        List<Network> networks,
        List<ServicesReply.Service> services,
        @Nullable KeysReply keys,
        List<Waiting> waiting,
        List<Problem> problems) {
    /**
     * The status of a peer node.
     *
     * @param state {@code alive}, {@code suspect} or {@code failed}
     * @param dataPath the peer's address, followed by its port if that is not the cluster's port; empty if the peer is
     *     outbound-only
     * @param packets the round-trip reachability of the peer's data path: {@code open}, {@code blocked} or
     *     {@code unknown}
     * @param lastContact the time at which the peer's data path last responded (RFC 3339), or null if it never has
     * @param endpoints the number of endpoints that the peer has in this node's networks
     * @param path the path to the peer
     * @param keys how the keys for the peer are protected: {@code pairwise} or {@code signed}; null if
     *     there are none
     */
    public record Peer(
            String name,
            String state,
            String dataPath,
            String packets,

            @Nullable String lastContact,

            int endpoints,
            PathReply path,

            @Nullable String keys) {
        static Peer of(PeerStatus peer, OptionalInt freePort, PathReply path, @Nullable KeyProtection keys) {
            IpAddress vtep = peer.path().vtep();
            return new Peer(
                    peer.name(),
                    peer.state().name().toLowerCase(Locale.ROOT),
                    StandInAddress.is(vtep.high())
                            ? ""
                            : vtep + (freePort.isPresent() ? " port " + freePort.getAsInt() : ""),
                    peer.path().state().name().toLowerCase(Locale.ROOT),
                    time(peer.path().lastContact()),
                    peer.endpoints(),
                    path,
                    keys == null ? null : KeysReply.text(keys));
        }

        private static @Nullable String time(@Nullable Instant instant) {
            return instant == null
                    ? null
                    : instant.truncatedTo(ChronoUnit.SECONDS).toString();
        }
    }

    /** A network and its known endpoints, with the local ones first. */
    public record Network(
            String name,
            int vni,
            List<String> subnets,
            int mtu,
            boolean encrypted,
            boolean internal,
            List<EndpointLocation> endpoints) {
        static Network of(String node, OverlayNetwork network) {
            var spec = network.spec();
            Stream<EndpointLocation> local = network.endpoints().stream().map(each -> EndpointLocation.of(node, each));
            Stream<EndpointLocation> gossiped = network.peers().all().stream()
                    .map(each -> new EndpointLocation(each.name(), each.node(), toStrings(each.addresses()), ""));
            Stream<EndpointLocation> configured = network.remotes().stream()
                    .map(each -> new EndpointLocation(
                            each.spec().name(),
                            "",
                            toStrings(each.spec().addresses()),
                            "behind " + each.spec().vtep()));
            return new Network(
                    spec.name(),
                    network.vni().value(),
                    spec.subnets().stream().map(Object::toString).toList(),
                    network.mtu(),
                    spec.isEncrypted(),
                    spec.isInternal(),
                    Stream.of(local, gossiped, configured).flatMap(each -> each).toList());
        }
    }

    /**
     * An endpoint and its location.
     *
     * @param node the node that hosts the endpoint, or empty for a statically configured remote endpoint
     * @param where the device of a local endpoint, or the VTEP of a statically configured one; otherwise empty
     */
    public record EndpointLocation(String name, String node, List<String> addresses, String where) {
        static EndpointLocation of(String node, Endpoint endpoint) {
            var spec = endpoint.spec();
            String where = switch (spec.place()) {
                case EndpointSpec.Place.NamespacePath(var path) -> spec.device() + " in " + path;
                case EndpointSpec.Place.NamespacePid(long pid) -> spec.device() + " of process " + pid;
                case EndpointSpec.Place.OwnNamespace() -> spec.device();
                case EndpointSpec.Place.InMemory _ -> "in memory";
            };
            return new EndpointLocation(spec.name(), node, toStrings(spec.addresses()), where);
        }
    }

    /**
     * A pending resource, such as an endpoint or a service, and the reason why it has not reached its desired state.
     */
    public record Waiting(String what, String why) {}

    private static List<String> toStrings(List<IpAddress> addresses) {
        return addresses.stream().map(IpAddress::toString).toList();
    }

    public static StatusReply of(OverlayNode node, List<ServicesReply.Service> services, List<Waiting> waiting) {
        List<OverlayNetwork> networks = node.networks();
        var paths = new HashMap<String, PathReply>();
        node.paths().all().forEach(path -> paths.put(path.peer(), PathReply.of(path)));
        Map<String, KeyProtection> keys = node.keyProtection();
        Reachability reachability = node.paths().reachability();
        return new StatusReply(
                node.name(),
                node.paths().localAddress() + " port " + node.dataPathPort(),
                node.socketKind(),
                node.bottlenecks(),
                node.cipherEngine().orElse(null),
                node.gossipAddress()
                        .filter(_ -> reachability.state() != Reachability.State.OUTBOUND_ONLY)
                        .map(Object::toString)
                        .orElse(null),
                node.gossipAddress().isPresent() ? ReachabilityReply.of(reachability) : null,
                node.peers().all().stream()
                        .map(each -> Peer.of(
                                each,
                                node.peers().freePort(each.name()),
                                paths.getOrDefault(each.name(), PathReply.NONE),
                                keys.get(each.name())))
                        .toList(),
                networks.stream().map(each -> Network.of(node.name(), each)).toList(),
                services,
                KeysReply.of(node).orElse(null),
                waiting,
                node.health().problems());
    }
}
