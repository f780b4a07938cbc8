package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.NetworkAllocations;
import io.dunlin.cluster.manager.NetworkAllocations.Reservation;
import io.dunlin.cluster.state.NamePatterns;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.ipam.Address;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.managers.Admission;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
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
 * Validates the gossip announcements of other nodes against the latest addresses, identities and services received from
 * the managers. Immutable.
 */
final class SwarmAllocations implements Allocations {
    private final Map<Integer, Network> byVni = new HashMap<>();

    /** The assignments that this snapshot is derived from, or null if there are none yet. */
    private final @Nullable Assignments source;

    /**
     * The services of one network.
     *
     * @param specs the services by lower-case name. A value is empty if this version cannot read the service's settings
     * @param aliases the aliases of each service, by its lower-case name
     */
    private record Services(
            List<ServiceEntry> source,
            Map<String, Optional<ServiceSpec>> specs,
            Set<IpAddress> vips,
            Map<String, List<String>> aliases) {
        static Services of(NodeView view, String network, ParsedServices cache) {
            cache.trim(view.services());
            var services = new Services(view.services(), new HashMap<>(), new HashSet<>(), new HashMap<>());
            for (ServiceEntry service : view.services()) {
                service.attachment(network).ifPresent(attachment -> services.add(service, attachment, cache));
            }
            return services;
        }

        private void add(ServiceEntry service, ServiceEntry.Attachment attachment, ParsedServices cache) {
            attachment.vips().forEach(vip -> vips.add(IpamAddresses.ip(vip)));
            aliases.put(lowerCase(service.name()), attachment.aliases());
            try {
                specs.put(
                        lowerCase(service.name()),
                        Optional.of(cache.get(service).spec(attachment)));
            } catch (IllegalStateException _) {
                specs.put(lowerCase(service.name()), Optional.empty()); // SwarmServices reports the error.
            }
        }
    }

    /** @param nodes the allocations of each node that has an address in the network, by the node's name */
    private record Network(
            NetworkEntry entry, Map<String, NodeGrants> nodes, Services services, ReservedNames reserved) {
        boolean isAllocated(IpAddress address) {
            Address wanted = IpamAddresses.address(address);
            return nodes.values().stream().anyMatch(node -> node.has(wanted));
        }

        @SuppressWarnings("ReferenceEquality") // Unchanged parts are shared with the earlier snapshot.
        boolean agreesOnEndpoints(@Nullable Network earlier, String node) {
            return earlier != null && reserved == earlier.reserved && nodes.get(node) == earlier.nodes.get(node);
        }

        @SuppressWarnings("ReferenceEquality")
        boolean retainsGrants(@Nullable Network earlier, String node) {
            if (earlier == null || reserved != earlier.reserved) {
                return false;
            }
            NodeGrants now = nodes.get(node);
            NodeGrants before = earlier.nodes.get(node);
            return now == before || before == null || now != null && now.retains(before);
        }
    }

    /** No allocations, as before the first assignments. All announcements are allowed. */
    static final SwarmAllocations NONE = new SwarmAllocations(null);

    private SwarmAllocations(@Nullable Assignments source) {
        this.source = source;
    }

    /** Returns the allocations in other assignments. They share the unchanged parts of this snapshot. */
    SwarmAllocations update(Optional<Assignments> assignments, ParsedServices cache) {
        return assignments
                .map(latest -> latest.equals(source) ? this : update(latest, cache))
                .orElse(NONE);
    }

    private SwarmAllocations update(Assignments latest, ParsedServices cache) {
        NodeView view = latest.view();
        Map<String, NetworkEntry> networks =
                view.networks().stream().collect(Collectors.toMap(NetworkEntry::id, network -> network));
        var updated = new SwarmAllocations(latest);
        for (NetworkAllocations allocations : latest.allocations().orElse(List.of())) {
            NetworkEntry entry = networks.get(allocations.network());
            if (entry != null) {
                Optional<Network> before = Optional.ofNullable(byVni.get(entry.vni()))
                        .filter(network -> network.entry.id().equals(entry.id()));
                Services services = before.map(Network::services)
                        .filter(known -> known.source.equals(view.services()))
                        .orElseGet(() -> Services.of(view, entry.id(), cache));
                Map<String, NodeGrants> nodes =
                        index(allocations, before.map(Network::nodes).orElse(Map.of()));
                ReservedNames reserved = reserved(entry, allocations, services);
                ReservedNames shared =
                        before.map(Network::reserved).filter(reserved::equals).orElse(reserved);
                updated.byVni.put(entry.vni(), new Network(entry, nodes, services, shared));
            }
        }
        return updated;
    }

    private static ReservedNames reserved(NetworkEntry network, NetworkAllocations allocations, Services services) {
        if (network.isAttachable()) {
            NamePatterns ofTokens =
                    NamePatterns.unionOf(allocations.reservations().stream().map(Reservation::names));
            return ReservedNames.ofAttachable(network.name(), allocations.taskServices(), services.aliases, ofTokens);
        }
        // With grants, nothing depends on the services, so a new one causes no check of all endpoints.
        boolean hasGrants =
                allocations.entries().stream().anyMatch(entry -> entry.grants().isPresent());
        return ReservedNames.ofClosed(hasGrants ? Set.of() : services.specs.keySet());
    }

    private static Map<String, NodeGrants> index(NetworkAllocations allocations, Map<String, NodeGrants> before) {
        var nodes = new HashMap<String, NodeGrants>();
        Map<String, GrantedNames> granted = GrantedNames.byNode(allocations.reservations());
        for (NetworkAllocations.Entry entry : allocations.entries()) {
            GrantedNames names = granted.getOrDefault(entry.node(), GrantedNames.NONE);
            NodeGrants known = before.get(entry.node());
            nodes.put(entry.node(), known != null && known.isOf(entry, names) ? known : new NodeGrants(entry, names));
        }
        return nodes;
    }

    @Override
    public boolean requiresVerified() {
        return source != null && source.view().requiresVerified();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Unchanged grants are shared between snapshots.
    public List<Alias> aliasesMissingFrom(Allocations other) {
        Map<Integer, Network> others = other instanceof SwarmAllocations that ? that.byVni : Map.of();
        var missing = new ArrayList<Alias>();
        byVni.forEach((vni, network) -> network.nodes.forEach((node, grants) -> {
            Network counterpart = others.get(vni);
            NodeGrants known = counterpart == null ? null : counterpart.nodes.get(node);
            if (known != grants) {
                Set<Alias> shared = known == null ? Set.of() : known.aliases(new Vni(vni));
                grants.aliases(new Vni(vni)).stream()
                        .filter(alias -> !shared.contains(alias))
                        .forEach(missing::add);
            }
        }));
        return missing;
    }

    private boolean hasRoster() {
        return source != null && source.roster().isPresent();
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
    public Optional<Admission> admit(String node, Vni vni, List<IpAddress> addresses, Admission announced) {
        Network network = byVni.get(vni.value());
        if (network == null) {
            return Optional.of(announced);
        }
        List<Address> claimed = addresses.stream().map(IpamAddresses::address).toList();
        return Optional.ofNullable(network.nodes.get(node))
                .flatMap(grants -> grants.admit(claimed, announced, network.reserved, hasRoster()));
    }

    /**
     * Returns whether the node may announce this service definition. Any node may announce a definition that exactly
     * matches the managers' definition. A service unknown to the managers, such as one from a configuration file, is
     * accepted only in an attachable network, from a node whose token allows it, and with unallocated virtual IPs.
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
        NodeGrants grants = network.nodes.get(node);
        return grants != null
                && grants.mayDefine(service.name(), network.reserved)
                && service.vips().stream()
                        .noneMatch(vip -> network.services.vips.contains(vip) || network.isAllocated(vip));
    }
}
