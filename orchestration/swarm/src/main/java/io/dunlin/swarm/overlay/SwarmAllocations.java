package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.NetworkAllocations;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.ipam.Address;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.addresses.IpamAddresses;
import io.dunlin.node.managers.Allocations;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates the gossip announcements of other nodes against the latest address and service allocations received from
 * the managers. Immutable.
 */
final class SwarmAllocations implements Allocations {
    private final Map<Integer, Network> byVni = new HashMap<>();

    /** One node's allocations in a network. Service names are in lower case. */
    private record Node(NetworkAllocations.Entry source, Set<Address> addresses, Set<String> services) {
        static Node of(NetworkAllocations.Entry entry) {
            return new Node(
                    entry,
                    Set.copyOf(entry.addresses()),
                    entry.services().stream().map(SwarmAllocations::lowerCase).collect(Collectors.toUnmodifiableSet()));
        }
    }

    /**
     * The services of one network.
     *
     * @param specs the services by lower-case name. A value is empty if this version cannot read the service's settings
     */
    private record Services(List<ServiceEntry> source, Map<String, Optional<ServiceSpec>> specs, Set<IpAddress> vips) {
        static Services of(NodeView view, String network, ServiceSpecCache cache) {
            cache.trim(view);
            var services = new Services(view.services(), new HashMap<>(), new HashSet<>());
            for (ServiceEntry service : view.services()) {
                service.attachment(network).ifPresent(attachment -> services.add(service, attachment, cache));
            }
            return services;
        }

        private void add(ServiceEntry service, ServiceEntry.Attachment attachment, ServiceSpecCache cache) {
            attachment.vips().forEach(vip -> vips.add(IpamAddresses.ip(vip)));
            try {
                specs.put(lowerCase(service.name()), Optional.of(cache.get(service, attachment)));
            } catch (IllegalStateException _) {
                specs.put(lowerCase(service.name()), Optional.empty()); // SwarmServices reports the error.
            }
        }
    }

    /** @param nodes the allocations of each node that has an address in the network, by the node's name */
    private record Network(NetworkEntry entry, Map<String, Node> nodes, Services services) {
        boolean isAllocated(IpAddress address) {
            Address wanted = IpamAddresses.address(address);
            return nodes.values().stream().anyMatch(node -> node.addresses.contains(wanted));
        }

        @SuppressWarnings("ReferenceEquality") // Unchanged parts are shared with the earlier snapshot.
        boolean agreesOnEndpoints(@Nullable Network earlier, String node) {
            return earlier != null
                    && entry.isAttachable() == earlier.entry.isAttachable()
                    && nodes.get(node) == earlier.nodes.get(node)
                    && (entry.isAttachable() || services == earlier.services);
        }

        @SuppressWarnings("ReferenceEquality")
        boolean retainsGrants(@Nullable Network earlier, String node) {
            if (earlier == null || entry.isAttachable() != earlier.entry.isAttachable()) {
                return false;
            }
            Node now = nodes.get(node);
            Node before = earlier.nodes.get(node);
            return now == before
                    || before == null
                    || now != null
                            && now.addresses.containsAll(before.addresses)
                            && now.services.containsAll(before.services);
        }
    }

    /** No allocations, as before the first assignments. All announcements are allowed. */
    static final SwarmAllocations NONE = new SwarmAllocations();

    private SwarmAllocations() {}

    /** Returns the allocations in other assignments. They share the unchanged parts of this snapshot. */
    SwarmAllocations update(Optional<Assignments> assignments, ServiceSpecCache specs) {
        return assignments
                .flatMap(latest -> latest.allocations().map(all -> update(latest.view(), all, specs)))
                .orElse(NONE);
    }

    private SwarmAllocations update(NodeView view, List<NetworkAllocations> all, ServiceSpecCache specs) {
        Map<String, NetworkEntry> networks =
                view.networks().stream().collect(Collectors.toMap(NetworkEntry::id, network -> network));
        var updated = new SwarmAllocations();
        for (NetworkAllocations allocations : all) {
            NetworkEntry entry = networks.get(allocations.network());
            if (entry != null) {
                Optional<Network> before = Optional.ofNullable(byVni.get(entry.vni()))
                        .filter(network -> network.entry.id().equals(entry.id()));
                Services services = before.map(Network::services)
                        .filter(known -> known.source.equals(view.services()))
                        .orElseGet(() -> Services.of(view, entry.id(), specs));
                Map<String, Node> nodes =
                        index(allocations, before.map(Network::nodes).orElse(Map.of()));
                updated.byVni.put(entry.vni(), new Network(entry, nodes, services));
            }
        }
        return updated;
    }

    private static Map<String, Node> index(NetworkAllocations allocations, Map<String, Node> before) {
        var nodes = new HashMap<String, Node>();
        for (NetworkAllocations.Entry entry : allocations.entries()) {
            Node known = before.get(entry.node());
            nodes.put(entry.node(), known != null && known.source.equals(entry) ? known : Node.of(entry));
        }
        return nodes;
    }

    @Override
    public boolean agreesOnEndpoints(Allocations earlier, String node) {
        return inAllNetworks(earlier, (now, before) -> now.agreesOnEndpoints(before, node));
    }

    @Override
    public boolean retainsGrants(Allocations earlier, String node) {
        return inAllNetworks(earlier, (now, before) -> now.retainsGrants(before, node));
    }

    private boolean inAllNetworks(Allocations earlier, BiPredicate<Network, @Nullable Network> test) {
        return earlier instanceof SwarmAllocations that
                && byVni.size() == that.byVni.size()
                && byVni.entrySet().stream()
                        .allMatch(each -> test.test(each.getValue(), that.byVni.get(each.getKey())));
    }

    @Override
    public boolean agreesOnService(Allocations earlier, Vni vni, String service) {
        if (!(earlier instanceof SwarmAllocations that)) {
            return false;
        }
        Network now = byVni.get(vni.value());
        Network before = that.byVni.get(vni.value());
        if (now == null || before == null) {
            return now == null && before == null;
        }
        Optional<ServiceSpec> managed = now.services.specs.get(lowerCase(service));
        return managed != null && managed.equals(before.services.specs.get(lowerCase(service)));
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    @Override
    public boolean mayUse(String node, Vni vni, IpAddress address) {
        Network network = byVni.get(vni.value());
        if (network == null) {
            return true;
        }
        Node allocated = network.nodes.get(node);
        return allocated != null && allocated.addresses.contains(IpamAddresses.address(address));
    }

    /**
     * Returns whether the node may announce backends for the service. In an attachable network, this is allowed for
     * every node, because {@code endpoint attach --service} can add any endpoint to any service.
     */
    @Override
    public boolean mayServe(String node, Vni vni, String service) {
        Network network = byVni.get(vni.value());
        return grantsService(node, vni, service)
                || network != null && !network.services.specs.containsKey(lowerCase(service));
    }

    @Override
    public boolean grantsService(String node, Vni vni, String service) {
        Network network = byVni.get(vni.value());
        if (network == null || network.entry.isAttachable()) {
            return true;
        }
        Node allocated = network.nodes.get(node);
        return allocated != null && allocated.services.contains(lowerCase(service));
    }

    /**
     * Returns whether the node may announce this service definition. Any node may announce a definition that exactly
     * matches the managers' definition. A service unknown to the managers, such as one from a configuration file, is
     * accepted only from a node in the network, and only if its virtual IPs are unallocated.
     */
    @Override
    public boolean mayDefine(String node, Vni vni, ServiceSpec service) {
        Network network = byVni.get(vni.value());
        if (network == null) {
            return true;
        }
        Optional<ServiceSpec> managed = network.services.specs.get(lowerCase(service.name()));
        if (managed != null) {
            return managed.filter(service::equals).isPresent();
        }
        return network.nodes.containsKey(node)
                && service.vips().stream()
                        .noneMatch(vip -> network.services.vips.contains(vip) || network.isAllocated(vip));
    }
}
