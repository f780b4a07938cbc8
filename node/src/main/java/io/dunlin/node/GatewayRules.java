package io.dunlin.node;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The egress policy of a node's {@linkplain EndpointOptions#gateway gateway}: which addresses outside the overlay
 * workloads may reach. Immutable; each setter returns a modified copy. This class is not a record, so that rules can be
 * added compatibly.
 *
 * <p>Regardless of the rules, workloads cannot reach the host's loopback addresses, the subnets of the node's networks,
 * or the inter-node ports on any host. A datagram sent to another node's data path would come from an address which
 * that node trusts.
 */
public final class GatewayRules {
    /**
     * The link-local ranges, and the other addresses at which cloud providers serve instance metadata and credentials.
     */
    private static final List<Cidr> PROTECTED = Stream.of(
                    "169.254.0.0/16",
                    "fe80::/10",
                    "100.100.100.200/32", // Alibaba Cloud
                    "168.63.129.16/32", // Azure
                    "192.0.0.192/32", // Oracle Cloud
                    "fd00:c1::a9fe:a9fe/128", // Oracle Cloud
                    "fd00:ec2::/32", // AWS
                    "fd20:ce::254/128", // Google Cloud
                    "fd00:a9fe:a9fe::1/128", // Akamai
                    "fd00:42::42/128") // Scaleway
            .map(Cidr::parse)
            .toList();

    /** The default rules, which allow everything except link-local addresses and cloud metadata addresses. */
    public static final GatewayRules DEFAULT = new GatewayRules(
            List.of(Cidr.parse("0.0.0.0/0"), Cidr.parse("::/0")), List.of(), new BitSet(), new BitSet());

    private final List<Cidr> allowed;
    private final List<Cidr> denied;

    /** The allowed ranges that lie within a protected range, and so open it deliberately. */
    private final List<Cidr> exceptions;

    private final BitSet closedPorts; // never modified
    private final BitSet closedHostPorts; // never modified

    private GatewayRules(List<Cidr> allowed, List<Cidr> denied, BitSet closedPorts, BitSet closedHostPorts) {
        this.allowed = List.copyOf(allowed);
        this.denied = List.copyOf(denied);
        this.exceptions = allowed.stream().filter(GatewayRules::isProtected).toList();
        this.closedPorts = closedPorts;
        this.closedHostPorts = closedHostPorts;
    }

    private static boolean isProtected(Cidr range) {
        return PROTECTED.stream().anyMatch(each -> each.contains(range.base()) && each.contains(range.last()));
    }

    /**
     * Allows only the given ranges. A link-local or metadata address is allowed only by a range that contains no other
     * kind of address, such as {@code 169.254.169.254/32}.
     */
    public GatewayRules allow(List<Cidr> ranges) {
        return new GatewayRules(ranges, denied, closedPorts, closedHostPorts);
    }

    /**
     * Denies these ranges in addition to the link-local and metadata addresses, even where they are allowed. Replaces the
     * ranges of an earlier call.
     */
    public GatewayRules deny(List<Cidr> ranges) {
        return new GatewayRules(allowed, ranges, closedPorts, closedHostPorts);
    }

    /** Blocks an additional TCP and UDP port on all hosts. */
    public GatewayRules closePort(int port) {
        return new GatewayRules(allowed, denied, with(closedPorts, port), closedHostPorts);
    }

    /** Blocks a TCP and UDP port on the addresses of the node's own host. The port remains reachable on other hosts. */
    public GatewayRules closeHostPort(int port) {
        return new GatewayRules(allowed, denied, closedPorts, with(closedHostPorts, port));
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
        return isIn(isIn(PROTECTED, high, low) ? exceptions : allowed, high, low) && !isIn(denied, high, low);
    }

    private static boolean isIn(List<Cidr> ranges, long high, long low) {
        for (int i = 0; i < ranges.size(); i++) {
            if (ranges.get(i).contains(high, low)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the port is blocked on all hosts. */
    public boolean isClosed(int port) {
        return closedPorts.get(port);
    }

    /** Returns whether {@link #closeHostPort} has blocked the port on the addresses of the node's own host. */
    public boolean isClosedOnHost(int port) {
        return closedHostPorts.get(port);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GatewayRules that
                && allowed.equals(that.allowed)
                && denied.equals(that.denied)
                && closedPorts.equals(that.closedPorts)
                && closedHostPorts.equals(that.closedHostPorts);
    }

    @Override
    public int hashCode() {
        return allowed.hashCode() * 31 + denied.hashCode();
    }

    @Override
    public String toString() {
        return "to " + allowed + " without " + denied + (closedPorts.isEmpty() ? "" : ", ports " + closedPorts)
                + (closedHostPorts.isEmpty() ? "" : ", host ports " + closedHostPorts);
    }
}
