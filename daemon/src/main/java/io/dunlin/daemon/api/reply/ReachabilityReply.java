package io.dunlin.daemon.api.reply;

import io.dunlin.node.Reachability;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Whether other nodes can dial a node. {@link Reachability} describes the components.
 *
 * @param state {@code unknown}, {@code reachable}, {@code outbound-only} or {@code unreachable}
 * @param observedAddress the IP address that the checking member saw, or null before the first check
 * @param nat {@code unknown}, {@code none}, {@code endpoint-independent}, {@code endpoint-dependent} or {@code no-udp}
 */
public record ReachabilityReply(
        String state,
        String reason,
        @Nullable String observedAddress,
        List<Port> ports,
        String nat,
        List<String> mappedAddresses,
        List<String> homes,
        List<Link> links,
        List<String> membersWithoutSupport) {
    /** The result of dialing one port. */
    public record Port(String purpose, String protocol, int port, boolean open) {}

    /** An open link, whose transport is {@code tcp}, {@code tls} or {@code proxy}. */
    public record Link(String peer, String address, String transport) {}

    public static ReachabilityReply of(Reachability reachability) {
        InetSocketAddress observed = reachability.observedAddress();
        return new ReachabilityReply(
                text(reachability.state()),
                reachability.reason(),
                observed == null ? null : host(observed),
                reachability.ports().stream()
                        .map(each -> new Port(each.purpose(), each.protocol(), each.port(), each.isOpen()))
                        .toList(),
                text(reachability.nat()),
                reachability.mappedAddresses().stream()
                        .map(PathReply::underlay)
                        .filter(Objects::nonNull)
                        .toList(),
                reachability.homes(),
                reachability.links().stream()
                        .map(each -> new Link(
                                each.peer(),
                                Objects.requireNonNullElse(PathReply.underlay(each.address()), ""),
                                each.transport()))
                        .toList(),
                reachability.membersWithoutSupport());
    }

    /** Omits the port, which is the ephemeral port of one TCP connection. */
    private static String host(InetSocketAddress address) {
        return address.isUnresolved()
                ? address.getHostString()
                : IpAddress.of(address.getAddress()).toString();
    }

    private static String text(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
