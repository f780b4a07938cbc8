package io.dunlin.node;

import io.dunlin.common.text.Excerpt;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The policy of a node's {@linkplain EndpointOptions#gateway() egress gateway}, which controls the external addresses
 * that workloads may reach. Immutable; each setter returns a modified copy. This class is not a record, so that rules
 * can be added without breaking compatibility.
 *
 * <p>A {@linkplain NetworkOptions#egress(GatewayRules) network} and an {@linkplain EndpointOptions#egress(GatewayRules)
 * endpoint} can have rules too. They only narrow the node's: whatever one of the three blocks is blocked.
 *
 * <p>Some destinations are blocked regardless of the rules: the host's loopback addresses, the subnets of the overlay networks in which the host itself has an endpoint,
 * and the inter-node ports on any host. Those ports are blocked because a proxied datagram has this node's source
 * address, which other nodes trust on their data path. On the local host, workloads reach only published ports, DNS and
 * the ports that {@link #openHostPort} opens, unless {@linkplain EndpointOptions#reachingHost() its firewall decides}.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class GatewayRules {
    /**
     * The address ranges that are blocked by default: link-local addresses, and the cloud metadata endpoints that serve
     * instance metadata and credentials.
     */
    private static final List<Cidr> PROTECTED = Stream.of(
                    "169.254.0.0/16",
                    "fe80::/10",
                    "100.100.100.200/32", // Alibaba Cloud metadata service
                    "168.63.129.16/32", // Azure platform endpoint (WireServer)
                    "192.0.0.192/32", // Oracle Cloud metadata service
                    "fd00:c1::a9fe:a9fe/128", // Oracle Cloud metadata service (IPv6)
                    "fd00:ec2::/32", // AWS metadata service (IPv6)
                    "fd20:ce::254/128", // Google Cloud metadata service (IPv6)
                    "fd00:a9fe:a9fe::1/128", // Akamai metadata service (IPv6)
                    "fd00:42::42/128") // Scaleway metadata service (IPv6)
            .map(Cidr::parse)
            .toList();

    /** The default rules, which allow everything except link-local addresses and cloud metadata addresses. */
    public static final GatewayRules DEFAULT = new GatewayRules(
            List.of(Cidr.parse("0.0.0.0/0"), Cidr.parse("::/0")), List.of(), new BitSet(), new BitSet(), new BitSet());

    private final List<Cidr> allowed;
    private final List<Cidr> denied;

    /**
     * The allowed ranges that lie entirely within a link-local or cloud metadata range. They explicitly override the
     * default block on those addresses.
     */
    private final List<Cidr> exceptions;

    private final BitSet closedPorts; // not modified after construction
    private final BitSet closedHostPorts; // not modified after construction
    private final BitSet openHostPorts; // not modified after construction

    private GatewayRules(
            List<Cidr> allowed, List<Cidr> denied, BitSet closedPorts, BitSet closedHostPorts, BitSet openHostPorts) {
        this.allowed = List.copyOf(allowed);
        this.denied = List.copyOf(denied);
        this.exceptions = allowed.stream().filter(GatewayRules::isProtected).toList();
        this.closedPorts = closedPorts;
        this.closedHostPorts = closedHostPorts;
        this.openHostPorts = openHostPorts;
    }

    private static boolean isProtected(Cidr range) {
        return PROTECTED.stream().anyMatch(each -> each.contains(range.base()) && each.contains(range.last()));
    }

    /**
     * Restricts egress to the given address ranges. Link-local and cloud metadata addresses remain blocked even if a
     * broader range includes them. To allow them, list a range that contains only such addresses, for example
     * {@code 169.254.169.254/32}. The same holds for the containers and virtual machines behind the host's bridges.
     */
    public GatewayRules allow(List<Cidr> ranges) {
        return new GatewayRules(ranges, denied, closedPorts, closedHostPorts, openHostPorts);
    }

    /**
     * Blocks the given address ranges, in addition to the link-local and cloud metadata addresses. Denied ranges take
     * precedence over allowed ranges. The ranges of earlier calls stay blocked.
     */
    public GatewayRules deny(List<Cidr> ranges) {
        List<Cidr> all =
                Stream.concat(denied.stream(), ranges.stream()).distinct().toList();
        return new GatewayRules(allowed, all, closedPorts, closedHostPorts, openHostPorts);
    }

    /** Blocks egress to the given TCP and UDP port, regardless of the destination address. */
    public GatewayRules closePort(int port) {
        return new GatewayRules(allowed, denied, with(closedPorts, port), closedHostPorts, openHostPorts);
    }

    /** Blocks egress to the given TCP and UDP port on the local host. The port remains reachable on other hosts. */
    public GatewayRules closeHostPort(int port) {
        return new GatewayRules(allowed, denied, closedPorts, with(closedHostPorts, port), openHostPorts);
    }

    /**
     * Lets workloads reach the given TCP and UDP port on the local host, through loopback. Whatever the other rules block stays
     * blocked. For a workload that {@linkplain EndpointOptions#reachingHost() reaches its host}, the firewall decides instead.
     *
     * @throws IllegalArgumentException if the port is not between 1 and 65535
     * @since 0.8.0
     */
    public GatewayRules openHostPort(int port) {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("invalid port " + port + ": expected 1 to 65535");
        }
        return new GatewayRules(allowed, denied, closedPorts, closedHostPorts, with(openHostPorts, port));
    }

    private static BitSet with(BitSet ports, int port) {
        var all = (BitSet) ports.clone();
        all.set(port);
        return all;
    }

    /** Returns whether workloads may reach the given address. */
    public boolean allows(IpAddress address) {
        return allows(address.high(), address.low());
    }

    /** Like {@link #allows(IpAddress)}, but takes the upper and lower 64 bits of the address and does not allocate. */
    public boolean allows(long high, long low) {
        return containsAddress(containsAddress(PROTECTED, high, low) ? exceptions : allowed, high, low)
                && !containsAddress(denied, high, low);
    }

    private static boolean containsAddress(List<Cidr> ranges, long high, long low) {
        for (int i = 0; i < ranges.size(); i++) {
            if (ranges.get(i).contains(high, low)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether egress to the port is blocked for all destination addresses. */
    public boolean isClosed(int port) {
        return closedPorts.get(port);
    }

    /** Returns whether egress to the port on the local host has been blocked with {@link #closeHostPort}. */
    public boolean isClosedOnHost(int port) {
        return closedHostPorts.get(port);
    }

    /**
     * Returns whether the port on the local host has been opened with {@link #openHostPort}.
     *
     * @since 0.8.0
     */
    public boolean isOpenOnHost(int port) {
        return openHostPorts.get(port);
    }

    /**
     * Returns the ranges that {@link #allow} has set.
     *
     * @since 0.8.0
     */
    public List<Cidr> allowed() {
        return allowed;
    }

    /**
     * Returns the ranges that {@link #deny} has added.
     *
     * @since 0.8.0
     */
    public List<Cidr> denied() {
        return denied;
    }

    /**
     * Returns the ports that {@link #openHostPort} has opened, in ascending order.
     *
     * @since 0.8.0
     */
    public List<Integer> openHostPorts() {
        return openHostPorts.stream().boxed().toList();
    }

    /**
     * Returns the rules as text for a state file: five lists, separated by semicolons.
     *
     * @hidden
     * @since 0.8.0
     */
    public String encode() {
        return Stream.<Stream<?>>of(
                        allowed.stream(),
                        denied.stream(),
                        closedPorts.stream().boxed(),
                        closedHostPorts.stream().boxed(),
                        openHostPorts.stream().boxed())
                .map(list -> list.map(Object::toString).collect(Collectors.joining(",")))
                .collect(Collectors.joining(";"));
    }

    /**
     * Parses the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the text is malformed
     * @hidden
     * @since 0.8.0
     */
    public static GatewayRules decode(String text) {
        String[] lists = text.split(";", -1);
        if (lists.length != 5) {
            throw new IllegalArgumentException(
                    "invalid egress rules \"" + Excerpt.of(text) + "\": expected five lists");
        }
        return new GatewayRules(
                items(lists[0]).map(Cidr::parse).toList(),
                items(lists[1]).map(Cidr::parse).toList(),
                ports(lists[2]),
                ports(lists[3]),
                ports(lists[4]));
    }

    private static Stream<String> items(String list) {
        return list.isEmpty() ? Stream.empty() : Stream.of(list.split(",", -1));
    }

    private static BitSet ports(String list) {
        var ports = new BitSet();
        items(list).mapToInt(Integer::parseUnsignedInt).forEach(ports::set);
        return ports;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GatewayRules that
                && allowed.equals(that.allowed)
                && denied.equals(that.denied)
                && closedPorts.equals(that.closedPorts)
                && closedHostPorts.equals(that.closedHostPorts)
                && openHostPorts.equals(that.openHostPorts);
    }

    @Override
    public int hashCode() {
        return allowed.hashCode() * 31 + denied.hashCode();
    }

    @Override
    public String toString() {
        return "to " + allowed + " without " + denied + (closedPorts.isEmpty() ? "" : ", ports " + closedPorts)
                + (closedHostPorts.isEmpty() ? "" : ", host ports " + closedHostPorts)
                + (openHostPorts.isEmpty() ? "" : ", with host ports " + openHostPorts);
    }
}
