package io.dunlin.node.nat;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.Link;
import io.dunlin.links.routing.Routing;
import io.dunlin.node.PathStatus;
import io.dunlin.node.Reachability;
import io.dunlin.node.nat.traversal.NatReport;
import io.dunlin.node.nat.traversal.PathFinder;
import io.dunlin.node.packet.routes.NextHop;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts the state of paths and links to the types of the public API, and to text for the log. */
public final class PathReports {
    private PathReports() {}

    /**
     * Converts a path.
     *
     * @param links returns the open link with a member, or null
     */
    static PathStatus status(PathFinder.Report path, Function<String, @Nullable Link> links) {
        PathStatus.Kind kind = switch (path.kind()) {
            case DIRECT -> PathStatus.Kind.DIRECT;
            case PUNCHED -> PathStatus.Kind.PUNCHED;
            case RELAYED -> PathStatus.Kind.RELAYED;
            case LINK -> PathStatus.Kind.LINK;
            case NONE -> PathStatus.Kind.NONE;
        };
        String relay = path.relay();
        NextHop.Udp udp = path.address();
        Link link = kind == PathStatus.Kind.NONE ? null : links.apply(relay == null ? path.peer() : relay);
        InetSocketAddress overLink = link == null ? null : link.remoteAddress();
        return new PathStatus(path.peer(), kind, relay, udp == null ? overLink : address(udp), path.roundTrip());
    }

    private static InetSocketAddress address(NextHop.Udp udp) {
        return new InetSocketAddress(udp.address().toInetAddress(), udp.port());
    }

    /** Describes a path, to complete "the path to node b is". */
    static String describe(PathStatus path) {
        InetSocketAddress address = path.address();
        String at = address == null ? "" : " (" + HostPort.text(address) + ")";
        return switch (path.kind()) {
            case DIRECT -> "direct";
            case PUNCHED -> "punched" + at;
            case RELAYED -> "relayed by " + path.relay();
            case LINK -> "a TCP link" + at;
            case NONE -> "lost: no relay or link reaches it";
        };
    }

    /**
     * Combines the dial-back check with the current links and what members see of the data-path port.
     *
     * @param gossipPort the advertised gossip port
     * @param dataPathPort the advertised data-path port
     */
    public static Reachability reachability(
            String name, Routing routing, NatReport nat, int gossipPort, int dataPathPort) {
        var check = routing.reachability();
        List<Link> links = routing.links();
        var ports = new ArrayList<Reachability.Port>();
        addPort(ports, "gossip", "tcp", gossipPort, check.gossipTcp());
        addPort(ports, "gossip", "udp", gossipPort, check.gossipUdp());
        addPort(ports, "data path", "udp", dataPathPort, check.dataPath());
        Reachability.State state = switch (check.state()) {
            case UNKNOWN -> Reachability.State.UNKNOWN;
            case REACHABLE -> Reachability.State.REACHABLE;
            case OUTBOUND_ONLY -> Reachability.State.OUTBOUND_ONLY;
            case UNREACHABLE -> Reachability.State.UNREACHABLE;
        };
        return new Reachability(
                state,
                check.reason(),
                check.observed(),
                ports,
                nat(nat.type()),
                nat.observed().stream().map(PathReports::address).toList(),
                routing.homesOf(name).stream()
                        .filter(home ->
                                links.stream().anyMatch(link -> link.peer().equals(home)))
                        .toList(),
                links.stream()
                        .sorted(Comparator.comparing(Link::peer))
                        .map(link -> new Reachability.Link(
                                link.peer(),
                                link.remoteAddress(),
                                link.kind().name().toLowerCase(Locale.ROOT)))
                        .toList(),
                check.membersWithoutSupport());
    }

    private static void addPort(
            List<Reachability.Port> ports,
            String purpose,
            String protocol,
            int number,
            io.dunlin.links.routing.Reachability.Port result) {
        if (result != io.dunlin.links.routing.Reachability.Port.UNTESTED) {
            ports.add(new Reachability.Port(
                    purpose, protocol, number, result == io.dunlin.links.routing.Reachability.Port.OPEN));
        }
    }

    private static Reachability.Nat nat(NatReport.Type type) {
        return switch (type) {
            case UNKNOWN, TRANSLATED -> Reachability.Nat.UNKNOWN;
            case UDP_BLOCKED -> Reachability.Nat.NO_UDP;
            case NONE -> Reachability.Nat.NONE;
            case ENDPOINT_INDEPENDENT -> Reachability.Nat.ENDPOINT_INDEPENDENT;
            case ENDPOINT_DEPENDENT -> Reachability.Nat.ENDPOINT_DEPENDENT;
        };
    }
}
