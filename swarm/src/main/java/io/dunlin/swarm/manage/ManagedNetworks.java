package io.dunlin.swarm.manage;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.vxlan.InnerMtu;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, creates and removes the networks of a swarm. */
record ManagedNetworks(ClusterMember member, Host host, OverlayNode node) {
    /** The minimum link MTU of IPv6 (RFC 8200 section 5). */
    private static final int MIN_IPV6_MTU = 1280;

    private static final int MAX_MTU = 65_535;

    /** An immutable snapshot of a network. */
    private record NetworkSnapshot(
            String id,
            String name,
            int vni,
            List<Cidr> subnets,
            List<IpAddress> gateways,
            List<Cidr> ranges,
            boolean isEncrypted,
            boolean isInternal,
            boolean isAttachable,
            boolean isIngress,
            int underlayMtu,
            Map<String, String> labels,
            List<SwarmNetwork.Attached> attached)
            implements SwarmNetwork {}

    private record EndpointSnapshot(String node, String endpoint, List<IpAddress> addresses)
            implements SwarmNetwork.Attached {}

    List<SwarmNetwork> all() throws IOException {
        Optional<? extends ClusterStore> manager = member.manager();
        if (manager.isPresent()) {
            manager.get().catchUp();
            return manager.get()
                    .read(state -> state.networks().stream()
                            .map(each -> describe(state, each))
                            .toList());
        }
        return member.assignments().orElseThrow().view().networks().stream()
                .map(each -> describe(each, List.of()))
                .toList();
    }

    SwarmNetwork find(String network) throws IOException {
        Optional<? extends ClusterStore> manager = member.manager();
        Optional<SwarmNetwork> found;
        if (manager.isPresent()) {
            manager.get().catchUp();
            found = manager.get().read(state -> state.network(network).map(each -> describe(state, each)));
        } else {
            found = fetch(network).map(each -> describe(each, List.of()));
        }
        return found.orElseThrow(() -> new SwarmException(
                SwarmException.Reason.NOT_FOUND,
                "network " + network
                        + " not found: run \"overlay-node network ls\" on a manager to list the networks"));
    }

    private Optional<NetworkEntry> fetch(String network) throws IOException {
        try {
            return Optional.of(member.network(network));
        } catch (RejectedException e) {
            if (!String.valueOf(e.getMessage()).contains("not found")) {
                throw e; // The managers reject this node.
            }
            return Optional.empty();
        }
    }

    private static SwarmNetwork describe(ClusterState state, NetworkEntry network) {
        return describe(
                network,
                state.attached(network.id()).stream()
                        .map(each -> describe(state, each))
                        .toList());
    }

    private static SwarmNetwork.Attached describe(ClusterState state, ClusterState.Attached each) {
        return new EndpointSnapshot(
                state.node(each.node()).map(NodeEntry::name).orElse(each.node()),
                each.endpoint(),
                each.addresses().stream().map(ManagedNetworks::ip).toList());
    }

    private static IpAddress ip(Address address) {
        return new IpAddress(address.high(), address.low());
    }

    private static SwarmNetwork describe(NetworkEntry network, List<SwarmNetwork.Attached> attached) {
        return new NetworkSnapshot(
                network.id(),
                network.name(),
                network.vni(),
                network.subnets().stream()
                        .map(plan -> Cidr.parse(plan.subnet().toString()))
                        .toList(),
                network.subnets().stream()
                        .flatMap(plan -> plan.gatewayAddress().stream())
                        .map(ManagedNetworks::ip)
                        .toList(),
                network.subnets().stream()
                        .flatMap(plan -> Stream.ofNullable(plan.range()))
                        .map(range -> Cidr.parse(range.toString()))
                        .toList(),
                network.isEncrypted(),
                network.isInternal(),
                network.isAttachable(),
                network.isIngress(),
                network.mtu(),
                network.labels(),
                attached);
    }

    /** Creates a network that has only an IPv6 subnet so far, with an IPv4 subnet that is free. */
    private SwarmNetwork createWithIpv4(SwarmNetworkSpec spec) throws IOException {
        var candidates = new ArrayDeque<>(member.requireManager().read(FreeSubnets::ipv4));
        if (candidates.isEmpty()) {
            throw new SwarmException(
                    SwarmException.Reason.INVALID,
                    "network " + spec.network().name() + ": the address pools have no free IPv4 subnet: specify one");
        }
        while (true) {
            try {
                return create(spec.subnet(candidates.remove().toString()));
            } catch (IllegalStateException e) {
                if (candidates.isEmpty()) { // Otherwise the subnet may be reserved for a network that is being removed.
                    throw e;
                }
            }
        }
    }

    SwarmNetwork create(SwarmNetworkSpec spec) throws IOException {
        List<Cidr> subnets = spec.network().subnets();
        if (spec.allocatesIpv4()
                && subnets.size() == 1
                && !subnets.getFirst().base().isIpv4()) {
            return createWithIpv4(spec);
        }
        ClusterStore manager = member.requireManager();
        NetworkEntry entry = entry(spec);
        checkMtu(entry, manager.read(state -> hasIpv6(state, entry)));
        Commits.commit(manager, new Command.CreateNetwork(entry));
        return manager.find(state -> state.network(entry.id()).map(each -> describe(state, each)));
    }

    /**
     * Returns whether the network has an IPv6 subnet. A network without explicit subnets is allocated one subnet for
     * each address family in the address pools.
     */
    private static boolean hasIpv6(ClusterState state, NetworkEntry network) {
        return network.subnets().isEmpty()
                ? state.poolConfig().pools().stream()
                        .anyMatch(pool -> pool.range().family() == Family.IPV6)
                : network.subnets().stream().anyMatch(plan -> plan.subnet().family() == Family.IPV6);
    }

    /** Rejects an underlay MTU that is out of range, because no node could join such a network. */
    private void checkMtu(NetworkEntry network, boolean hasIpv6) {
        IpAddress dataPath = node.config().dataPath();
        boolean isUnderlayIpv4 = dataPath == null || dataPath.isIpv4();
        int minInner = hasIpv6 ? MIN_IPV6_MTU : InnerMtu.LEAST;
        int min = minInner;
        while (InnerMtu.of(min, isUnderlayIpv4, network.isEncrypted()) < minInner) {
            min++; // the encryption overhead depends on the packet size, because of padding
        }
        if (network.mtu() != 0 && (network.mtu() < min || network.mtu() > MAX_MTU)) {
            throw new IllegalArgumentException("network " + network.name() + ": the underlay MTU must be between " + min
                    + " and " + MAX_MTU + ", not " + network.mtu() + " (" + (hasIpv6 ? "IPv6" : "IPv4") + " needs "
                    + minInner + " bytes, and encapsulation takes " + (min - minInner) + ")");
        }
    }

    private NetworkEntry entry(SwarmNetworkSpec spec) {
        NetworkSpec network = spec.network();
        return new NetworkEntry(
                Identifiers.next(host.random()),
                network.name(),
                network.vni() == null ? 0 : network.vni().value(),
                plans(network.subnets(), spec.ranges(), spec.gateways()),
                network.isEncrypted(),
                network.isInternal(),
                spec.isAttachable(),
                spec.isIngress(),
                spec.underlayMtu(),
                new TreeMap<>(spec.labels()));
    }

    /** Assigns each IP range and gateway to the subnet that contains it. */
    private static List<AddressPlan> plans(List<Cidr> subnets, List<Cidr> ranges, List<IpAddress> gateways) {
        for (IpAddress gateway : gateways) {
            if (subnets.stream().noneMatch(subnet -> subnet.contains(gateway))) {
                throw new IllegalArgumentException(
                        "no matching subnet for gateway " + gateway + ": specify the subnet that contains it");
            }
        }
        List<Subnet> left = new ArrayList<>(
                ranges.stream().map(range -> Subnet.parse(range.toString())).toList());
        var plans = new ArrayList<AddressPlan>();
        for (Cidr each : subnets) {
            Subnet subnet = Subnet.parse(each.toString());
            Optional<Subnet> range = left.stream().filter(subnet::contains).findFirst();
            range.ifPresent(left::remove);
            plans.add(new AddressPlan(subnet, customGateway(each, gateways), range.orElse(null)));
        }
        if (!left.isEmpty()) {
            throw new IllegalArgumentException("no matching subnet for range " + left.getFirst());
        }
        return plans;
    }

    /**
     * Returns the gateway in a subnet, or null if it is the first address. The default is not stored, so that such a
     * network also works on nodes that support no other gateway.
     */
    private static @Nullable Address customGateway(Cidr subnet, List<IpAddress> gateways) {
        List<IpAddress> inSubnet =
                gateways.stream().filter(subnet::contains).distinct().toList();
        if (inSubnet.size() > 1) {
            throw new IllegalArgumentException(
                    "subnet " + subnet + " has the gateways " + inSubnet + ": expected at most one");
        }
        if (inSubnet.isEmpty() || inSubnet.getFirst().equals(subnet.address(1))) {
            return null;
        }
        IpAddress gateway = inSubnet.getFirst();
        if (gateway.equals(subnet.base()) || gateway.isIpv4() && gateway.equals(subnet.last())) {
            throw new IllegalArgumentException("invalid gateway " + gateway + " for subnet " + subnet
                    + ": expected a host address, not the network or broadcast address");
        }
        return new Address(gateway.high(), gateway.low());
    }

    SwarmNetwork remove(String name, boolean isForced) throws IOException {
        ClusterStore manager = member.requireManager();
        SwarmNetwork before = manager.read(state -> state.network(name).map(each -> describe(state, each)))
                .orElseThrow(() -> new IllegalStateException(
                        "network " + name + " not found: run \"overlay-node network ls\" to list the networks"));
        Optional<String> publisher =
                before.isIngress() ? manager.read(ManagedNetworks::firstPublisher) : Optional.empty();
        if (publisher.isPresent()) {
            throw new IllegalStateException("ingress network " + before.name() + " is in use by service "
                    + publisher.get() + ", which publishes ports: remove the service or its published ports first");
        }
        Commits.requireAccepted(manager.change(new Command.RemoveNetwork(before.id(), isForced)));
        return before;
    }

    /** Returns the name of a service that publishes a port on the ingress routing mesh. */
    private static Optional<String> firstPublisher(ClusterState state) {
        return state.services().stream()
                .filter(service -> service.ports().stream().anyMatch(port -> !port.isHostMode()))
                .map(ServiceEntry::name)
                .findFirst();
    }
}
