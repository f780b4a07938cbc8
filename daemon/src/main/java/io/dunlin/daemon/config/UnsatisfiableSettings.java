package io.dunlin.daemon.config;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Subnet;
import io.dunlin.lb.Service;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpProtocol;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/**
 * Finds settings that can never take effect. They are refused, because the affected resources would stay pending forever.
 */
public final class UnsatisfiableSettings {
    /**
     * The number of reserved addresses in an IPv4 subnet: the network address, the gateway and the broadcast address.
     */
    private static final int RESERVED_IPV4 = 3;

    private final NodePlan plan;
    private final List<String> found = new ArrayList<>();

    private UnsatisfiableSettings(NodePlan plan) {
        this.plan = plan;
    }

    /**
     * Checks a configuration file.
     *
     * @throws BadInput for its first unsatisfiable setting
     */
    public static void check(NodePlan plan) {
        var check = new UnsatisfiableSettings(plan);
        check.gossip();
        plan.networks().forEach(check::network);
        plan.networks().forEach(check::capacity);
        if (!check.found.isEmpty()) {
            throw new BadInput(check.found.getFirst());
        }
    }

    /**
     * Returns one message for each unsatisfiable setting in a running node's networks. An exhausted subnet is not
     * reported, because a later command can release an address.
     */
    public static List<String> ofNetworks(NodePlan plan) {
        var check = new UnsatisfiableSettings(plan);
        plan.networks().forEach(check::network);
        return check.found;
    }

    private void gossip() {
        GossipConfig gossip = plan.node().gossip();
        if (gossip == null) {
            return;
        }
        HostPort advertise = gossip.advertise();
        InetAddress advertised = advertise == null ? null : advertise.address().getAddress();
        if (advertised != null && (advertised.isAnyLocalAddress() || advertised.isMulticastAddress())) {
            found.add(plan.location() + "gossip cannot be reached at " + advertise + ": advertise a unicast address");
        }
        InetAddress listens = gossip.listen().address().getAddress();
        if (listens != null && listens.isMulticastAddress()) {
            found.add(plan.location() + "gossip cannot be reached at " + gossip.listen()
                    + ": listen on an address of this host");
        }
        gossip.seeds().stream()
                .filter(seed -> seed.port() == 0)
                .forEach(seed -> found.add(
                        plan.location() + "gossip cannot join " + seed + ": expected a port from 1 to 65535"));
    }

    private void network(DesiredNetwork network) {
        network.spec().subnets().forEach(subnet -> subnet(network, subnet));
        network.endpoints().forEach(endpoint -> endpoint(network, endpoint));
        network.ports().forEach(this::port);
    }

    /**
     * Checks that a subnet is usable. Some subnets that the address allocator rejects, such as link-local subnets,
     * still work with static addresses. Multicast and loopback ranges never work.
     */
    private void subnet(DesiredNetwork network, Cidr subnet) {
        InetAddress base = subnet.base().toInetAddress();
        boolean needsAllocator = network.endpoints().stream()
                        .anyMatch(each -> each.spec().addresses().isEmpty())
                || network.services().stream()
                        .anyMatch(each -> hasVip(each) && each.spec().vips().isEmpty());
        if (needsAllocator || base.isMulticastAddress() || base.isLoopbackAddress()) {
            new AddressPlan(Subnet.parse(subnet.toString()), null, null)
                    .refusal()
                    .ifPresent(refusal -> found.add(network.errorPrefix() + "network \"" + network.name() + "\": "
                            + refusal.message() + ": choose another subnet"));
        }
    }

    private void endpoint(DesiredNetwork network, DesiredNetwork.Endpoint endpoint) {
        String prefix = endpoint.errorPrefix() + "endpoint \"" + endpoint.name() + "\": ";
        if (endpoint.spec().device().equals("lo")) {
            found.add(prefix + "device lo already exists in every namespace: choose another name");
        }
        var routes = new HashSet<Cidr>();
        for (Cidr route : endpoint.spec().routes()) {
            boolean hasAddressThere = endpoint.spec().addresses().isEmpty()
                    || endpoint.spec().addresses().stream().anyMatch(route::contains);
            if (route.base().isIpv4() && network.spec().subnets().contains(route) && hasAddressThere) {
                found.add(
                        prefix + "route " + route + " is the network's own subnet, which is always routed: remove it");
            } else if (!routes.add(route)) {
                found.add(prefix + "route " + route + " is specified twice: remove one");
            }
        }
    }

    private void port(DesiredNetwork.Port port) {
        PublishedPort requested = port.spec().port();
        boolean isOnDataPath = requested.address() == null
                || requested.address().equals(plan.node().dataPath());
        if (requested.protocol() == IpProtocol.UDP
                && requested.published() == plan.node().port()
                && isOnDataPath) {
            found.add(port.errorPrefix() + "published port " + port.name()
                    + " is this node's data-path port: choose another one");
        }
    }

    private void capacity(DesiredNetwork network) {
        long needed = network.endpoints().stream()
                        .filter(each -> each.spec().addresses().isEmpty())
                        .count()
                + network.services().stream()
                        .filter(each -> hasVip(each) && each.spec().vips().isEmpty())
                        .count();
        for (Cidr subnet : network.spec().subnets()) {
            if (subnet.base().isIpv4()) {
                long usable = (1L << (subnet.base().bits() - subnet.prefix())) - RESERVED_IPV4;
                if (needed > usable) {
                    found.add(network.errorPrefix() + "network \"" + network.name() + "\" needs " + needed
                            + " addresses, but subnet " + subnet + " has " + usable + ": choose a larger one");
                }
            }
        }
    }

    private static boolean hasVip(DesiredNetwork.Service service) {
        return service.spec().mode() == Service.Mode.VIP;
    }
}
