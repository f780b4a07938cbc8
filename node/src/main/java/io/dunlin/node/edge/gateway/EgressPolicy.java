package io.dunlin.node.edge.gateway;

import io.dunlin.node.GatewayRules;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which destinations workloads may reach through a node's egress gateways. Data-path workers query the policy
 * for every packet, so an address is passed as its two 64-bit halves, as in {@link IpAddress}. Queries are thread-safe;
 * networks are added and removed under the node's lock.
 */
final class EgressPolicy {
    /** The address ranges that workloads can never reach through a gateway: loopback, unspecified and multicast. */
    private static final Cidr[] ALWAYS_DENIED =
            ranges("127.0.0.0/8", "0.0.0.0/32", "224.0.0.0/4", "::1/128", "::/128", "ff00::/8");

    private static final Duration HOST_REFRESH = Duration.ofSeconds(1);

    private final GatewayRules rules;
    private final Map<Vni, List<Cidr>> networks = new ConcurrentHashMap<>();

    private final Set<Vni> routedOnHost = new HashSet<>();

    /**
     * The overlay subnets into which the host has a route. Egress to them would bypass network isolation. The
     * addresses of the others mean outside hosts to a workload that is not in their network.
     */
    private volatile Cidr[] reachedByHost = {};

    private volatile IntPredicate isClusterPort = _ -> false;

    private final HostAddresses hostAddresses;
    private final LongSupplier nanoClock;
    private volatile @Nullable HostSnapshot host;

    /**
     * A cached list of the host's IP addresses.
     *
     * @param addresses the host's addresses, or null if they could not be listed
     */
    private record HostSnapshot(@Nullable List<IpAddress> addresses, long takenNanos) {}

    interface HostAddresses {
        List<IpAddress> list() throws SocketException;
    }

    /**
     * Creates a policy that periodically refreshes its list of the host's addresses.
     *
     * @param rules the egress rules, including all blocked ports
     */
    EgressPolicy(GatewayRules rules, LongSupplier nanoClock) {
        this(rules, nanoClock, EgressPolicy::interfaceAddresses);
    }

    EgressPolicy(GatewayRules rules, LongSupplier nanoClock, HostAddresses hostAddresses) {
        this.rules = rules;
        this.nanoClock = nanoClock;
        this.hostAddresses = hostAddresses;
    }

    static List<Cidr> alwaysDenied() {
        return List.of(ALWAYS_DENIED);
    }

    private static List<IpAddress> interfaceAddresses() throws SocketException {
        return NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .map(IpAddress::of)
                .toList();
    }

    private static Cidr[] ranges(String... cidrs) {
        return List.of(cidrs).stream().map(Cidr::parse).toArray(Cidr[]::new);
    }

    /** Blocks egress to the ports that match the predicate, in addition to those in the rules. */
    void closePorts(IntPredicate ports) {
        isClusterPort = ports;
    }

    void opened(Vni network, List<Cidr> subnets) {
        networks.put(network, List.copyOf(subnets));
        if (routedOnHost.contains(network)) {
            publish();
        }
    }

    void closed(Vni network) {
        networks.remove(network);
        setRoutedOnHost(network, false);
    }

    void setRoutedOnHost(Vni network, boolean isRouted) {
        if (isRouted ? routedOnHost.add(network) : routedOnHost.remove(network)) {
            publish();
        }
    }

    private void publish() {
        reachedByHost = routedOnHost.stream()
                .flatMap(network -> networks.getOrDefault(network, List.of()).stream())
                .toArray(Cidr[]::new);
    }

    /** Returns whether the address is in an overlay subnet, whether or not it is assigned. Not for the data path. */
    boolean isOverlay(long high, long low) {
        return networks.values().stream().flatMap(List::stream).anyMatch(subnet -> subnet.contains(high, low));
    }

    private static boolean isIn(Cidr[] ranges, long high, long low) {
        for (Cidr range : ranges) {
            if (range.contains(high, low)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the policy allows egress to the given external address. */
    boolean allows(long high, long low) {
        return !isIn(ALWAYS_DENIED, high, low) && !isIn(reachedByHost, high, low) && rules.allows(high, low);
    }

    /** Returns whether the policy allows egress to the given external address and TCP or UDP port. */
    boolean allows(long high, long low, int port) {
        return !isClusterPort.test(port) && allows(high, low) && !isClosed(rules, high, low, port);
    }

    /** Like {@link #allows(long, long)}, for an endpoint whose further rules must all agree. */
    boolean allows(List<GatewayRules> further, long high, long low) {
        for (int i = 0; i < further.size(); i++) {
            if (!further.get(i).allows(high, low)) {
                return false;
            }
        }
        return allows(high, low);
    }

    /** Like {@link #allows(long, long, int)}, for an endpoint whose further rules must all agree. */
    boolean allows(List<GatewayRules> further, long high, long low, int port) {
        for (int i = 0; i < further.size(); i++) {
            GatewayRules each = further.get(i);
            if (!each.allows(high, low) || isClosed(each, high, low, port)) {
                return false;
            }
        }
        return allows(high, low, port);
    }

    private boolean isClosed(GatewayRules by, long high, long low, int port) {
        return by.isClosed(port) || (by.isClosedOnHost(port) && mayBeHost(high, low));
    }

    /**
     * Returns whether the address may belong to this host. Called only for packets to a port that is blocked on the
     * host. The list of host addresses is cached for {@link #HOST_REFRESH}.
     */
    private boolean mayBeHost(long high, long low) {
        long now = nanoClock.getAsLong();
        HostSnapshot known = host;
        if (known == null || now - known.takenNanos() >= HOST_REFRESH.toNanos()) {
            known = snapshot(now);
            host = known;
        }
        List<IpAddress> addresses = known.addresses();
        if (addresses == null) {
            return true;
        }
        for (int i = 0; i < addresses.size(); i++) {
            if (addresses.get(i).high() == high && addresses.get(i).low() == low) {
                return true;
            }
        }
        return false;
    }

    private HostSnapshot snapshot(long nowNanos) {
        try {
            return new HostSnapshot(hostAddresses.list(), nowNanos);
        } catch (SocketException e) {
            // Fail closed: until the next refresh, every address is treated as the host's own, so the port is blocked
            // for all destinations. Each rejected packet is counted.
            return new HostSnapshot(null, nowNanos);
        }
    }
}
