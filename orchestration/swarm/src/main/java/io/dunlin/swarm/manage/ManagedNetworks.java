package io.dunlin.swarm.manage;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Revisions;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.swarm.Revision;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.vxlan.internal.InnerMtu;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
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

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** How often a removal is tried while endpoints may be on their way out. */
    private static final int MAX_REMOVAL_ATTEMPTS = 20;

    /** How often a creation checks for a removed network that has its subnet. Tasks usually stop within 10 seconds. */
    private static final int MAX_RELEASE_CHECKS = 300;

    private record NetworkSnapshot(
            String id,
            String name,
            int vni,
            List<Cidr> subnets,
            List<IpAddress> gateways,
            boolean isEncrypted,
            boolean isEncryptedByDefault,
            boolean isPlaintext,
            boolean isInternal,
            boolean isAttachable,
            boolean isIngress,
            int underlayMtu,
            Map<String, String> labels,
            List<SwarmNetwork.Attached> attached,
            List<Cidr> ranges,
            Revision revision,
            boolean hasMulticast)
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
                .map(each -> describe(each, List.of(), RevisionCheck.UNKNOWN))
                .toList();
    }

    SwarmNetwork find(String name) throws IOException {
        Optional<? extends ClusterStore> manager = member.manager();
        if (manager.isPresent()) {
            manager.get().catchUp();
            return manager.get()
                    .read(state -> state.network(name).map(each -> describe(state, each)))
                    .orElseThrow(() -> notFound(name));
        }
        try {
            return describe(member.network(name), List.of(), RevisionCheck.UNKNOWN);
        } catch (RejectedException e) {
            if (e.code() == RejectionCode.UNKNOWN_NETWORK) {
                throw notFound(name);
            }
            throw e;
        }
    }

    private static SwarmException notFound(String name) {
        return Rejections.notFound(
                "network " + name + " not found: run \"overlay-node network ls\" on a manager to list the networks");
    }

    private static SwarmNetwork describe(ClusterState state, NetworkEntry network) {
        return describe(
                network,
                state.attached(network.id()).stream()
                        .map(each -> describe(state, each))
                        .toList(),
                state.revisions().of(network));
    }

    private static SwarmNetwork.Attached describe(ClusterState state, ClusterState.Attached each) {
        return new EndpointSnapshot(
                state.node(each.node()).map(NodeEntry::name).orElse(each.node()),
                each.endpoint(),
                each.addresses().stream().map(IpamAddresses::ip).toList());
    }

    private static SwarmNetwork describe(
            NetworkEntry network, List<SwarmNetwork.Attached> attached, Revisions.Entry revision) {
        return new NetworkSnapshot(
                network.id(),
                network.name(),
                network.vni(),
                network.subnets().stream()
                        .map(plan -> Cidr.parse(plan.subnet().toString()))
                        .toList(),
                network.subnets().stream()
                        .flatMap(plan -> plan.gatewayAddress().stream())
                        .map(IpamAddresses::ip)
                        .toList(),
                !network.isPlaintext(), // Nodes also encrypt a stored network that awaits encryption.
                network.isEncryptedByDefault() || network.awaitsEncryption(),
                network.isPlaintext(),
                network.isInternal(),
                network.isAttachable(),
                network.isIngress(),
                network.mtu(),
                network.ownLabels(),
                attached,
                network.subnets().stream()
                        .flatMap(plan -> Stream.ofNullable(plan.range()))
                        .map(range -> Cidr.parse(range.toString()))
                        .toList(),
                RevisionCheck.describe(revision),
                network.hasMulticast());
    }

    SwarmNetwork create(SwarmNetworkSpec spec) throws IOException {
        ClusterStore manager = member.requireManager();
        NetworkEntry entry = entry(spec);
        checkMtu(entry, manager.read(state -> hasIpv6(state, entry)));
        for (int check = 0; check < MAX_RELEASE_CHECKS && manager.read(state -> isHeldBack(state, entry)); check++) {
            host.pause(RETRY_DELAY);
        }
        SubnetChoice.create(manager, entry, host.routes());
        return Commits.readBack(
                manager,
                "network " + entry.name(),
                state -> state.network(entry.id()).map(each -> describe(state, each)));
    }

    private static boolean isHeldBack(ClusterState state, NetworkEntry network) {
        return state.retiredNetworks().stream().anyMatch(retired -> retired.conflictsWith(network));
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
        int minInner = hasIpv6 ? MIN_IPV6_MTU : InnerMtu.MIN;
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
        List<AddressPlan> plans = plans(network.subnets(), spec.ranges(), spec.gateways());
        if (plans.contains(NetworkEntry.ANY_IPV4)) {
            throw new IllegalArgumentException(
                    "network " + network.name() + ": the subnet 0.0.0.0/0 covers all addresses: choose a smaller one");
        }
        if (spec.allocatesIpv4()
                && !plans.isEmpty()
                && plans.stream().noneMatch(plan -> plan.subnet().family() == Family.IPV4)) {
            plans.addFirst(NetworkEntry.ANY_IPV4);
        }
        var entry = new NetworkEntry(
                Identifiers.next(host.random()),
                network.name(),
                network.vni() == null ? 0 : network.vni().value(),
                plans,
                network.isEncrypted(),
                network.isInternal(),
                spec.isAttachable(),
                spec.isIngress(),
                spec.underlayMtu(),
                new TreeMap<>(spec.labels()),
                spec.hasMulticast(),
                !network.isEncrypted());
        return network.encryption() == NetworkSpec.Encryption.DEFAULT ? entry.encryptedByDefault() : entry;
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
        return IpamAddresses.address(gateway);
    }

    SwarmNetwork remove(String name, boolean isForced) throws IOException {
        ClusterStore manager = member.requireManager();
        SwarmNetwork before = find(name);
        Optional<String> publisher =
                before.isIngress() ? manager.read(ManagedNetworks::firstPublisher) : Optional.empty();
        if (publisher.isPresent()) {
            throw Rejections.inUse("ingress network " + before.name() + " is in use by service " + publisher.get()
                    + ", which publishes ports: remove the service or its published ports first");
        }
        var command = new Command.RemoveNetwork(before.id(), isForced);
        Outcome outcome = manager.change(command);
        for (int attempt = 1; attempt < MAX_REMOVAL_ATTEMPTS && isInUse(outcome); attempt++) {
            // The endpoint of a container is not known to be a task's just before it starts and just after it ends.
            if (attempt > 1 && !manager.read(state -> hasOnlyStoppingTasks(state, before.id()))) {
                break;
            }
            host.pause(RETRY_DELAY);
            outcome = manager.change(command);
        }
        if (outcome instanceof Outcome.Rejected rejected && isInUse(rejected)) {
            throw Rejections.inUse(withNames(manager, before, rejected.message()));
        }
        Commits.requireAccepted(outcome);
        return before;
    }

    /** Returns the rejection with the names of the endpoint that it refers to, if any, and of that endpoint's node. */
    private String withNames(ClusterStore manager, SwarmNetwork network, String rejection) throws IOException {
        return manager.read(state -> state.attached(network.id()).stream()
                        .filter(each -> rejection.contains(NetworkUsers.reference(each)))
                        .findFirst()
                        .map(each -> Map.entry(NetworkUsers.reference(each), describe(state, each))))
                .map(user ->
                        new NetworkUsers(node, network.name()).withNames(rejection, user.getKey(), user.getValue()))
                .orElse(rejection);
    }

    private static boolean isInUse(Outcome outcome) {
        return outcome instanceof Outcome.Rejected rejected && rejected.reason() == Outcome.Reason.IN_USE;
    }

    private static boolean hasOnlyStoppingTasks(ClusterState state, String network) {
        return state.services().stream().noneMatch(service -> service.isIn(network))
                && state.tasks().stream().anyMatch(task -> task.networks().contains(network));
    }

    /** Returns the name of a service that publishes a port on the ingress routing mesh. */
    private static Optional<String> firstPublisher(ClusterState state) {
        return state.services().stream()
                .filter(service -> service.ports().stream().anyMatch(port -> !port.isHostMode()))
                .map(ServiceEntry::name)
                .findFirst();
    }
}
