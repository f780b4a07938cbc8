package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.NetworkAllocations;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.ServiceEntry;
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
import java.util.stream.Collectors;

/**
 * Validates the gossip announcements of other nodes against the latest address and service allocations received from
 * the managers. Immutable.
 */
final class SwarmAllocations implements Allocations {
    private final Map<Integer, Network> byVni = new HashMap<>();

    /** One network's allocations, indexed for lookup. Service names are in lower case. */
    private static final class Network {
        final boolean isAttachable;
        final Map<IpAddress, String> owners = new HashMap<>();
        final Set<IpAddress> vips = new HashSet<>();

        /**
         * Maps each node to the names of the services that have tasks on that node. Every node with an address in the
         * network has an entry.
         */
        final Map<String, Set<String>> servicesByNode = new HashMap<>();

        /** The services by name. A value is empty if this version cannot read the service's settings. */
        final Map<String, Optional<ServiceSpec>> services = new HashMap<>();

        Network(NetworkEntry network, NetworkAllocations allocations) {
            isAttachable = network.isAttachable();
            for (NetworkAllocations.Entry entry : allocations.entries()) {
                entry.addresses().forEach(address -> owners.put(IpamAddresses.ip(address), entry.node()));
                servicesByNode.put(
                        entry.node(),
                        entry.services().stream()
                                .map(SwarmAllocations::lowerCase)
                                .collect(Collectors.toSet()));
            }
        }

        void add(ServiceEntry service, ServiceEntry.Attachment attachment, ServiceSpecCache specs) {
            attachment.vips().forEach(vip -> vips.add(IpamAddresses.ip(vip)));
            try {
                services.put(lowerCase(service.name()), Optional.of(specs.get(service, attachment)));
            } catch (IllegalStateException _) {
                services.put(lowerCase(service.name()), Optional.empty()); // SwarmServices reports the error.
            }
        }
    }

    private SwarmAllocations() {}

    static Allocations of(Optional<Assignments> assignments, ServiceSpecCache specs) {
        return assignments
                .flatMap(latest -> latest.allocations().map(all -> of(latest.view(), all, specs)))
                .orElseGet(SwarmAllocations::new);
    }

    private static SwarmAllocations of(NodeView view, List<NetworkAllocations> all, ServiceSpecCache specs) {
        Map<String, NetworkEntry> networks =
                view.networks().stream().collect(Collectors.toMap(NetworkEntry::id, network -> network));
        var indexed = new SwarmAllocations();
        var byId = new HashMap<String, Network>();
        for (NetworkAllocations allocations : all) {
            NetworkEntry entry = networks.get(allocations.network());
            if (entry != null) {
                var network = new Network(entry, allocations);
                indexed.byVni.put(entry.vni(), network);
                byId.put(entry.id(), network);
            }
        }
        specs.trim(view);
        for (ServiceEntry service : view.services()) {
            for (ServiceEntry.Attachment attachment : service.attachments()) {
                Network network = byId.get(attachment.network());
                if (network != null) {
                    network.add(service, attachment, specs);
                }
            }
        }
        return indexed;
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    @Override
    public boolean mayUse(String node, Vni vni, IpAddress address) {
        Network network = byVni.get(vni.value());
        return network == null || node.equals(network.owners.get(address));
    }

    /**
     * Returns whether the node may announce backends for the service. In an attachable network, this is allowed for
     * every node, because {@code endpoint attach --service} can add any endpoint to any service.
     */
    @Override
    public boolean mayServe(String node, Vni vni, String service) {
        Network network = byVni.get(vni.value());
        return network == null
                || network.isAttachable
                || !network.services.containsKey(lowerCase(service))
                || network.servicesByNode.getOrDefault(node, Set.of()).contains(lowerCase(service));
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
        Optional<ServiceSpec> managed = network.services.get(lowerCase(service.name()));
        if (managed != null) {
            return managed.filter(service::equals).isPresent();
        }
        return network.servicesByNode.containsKey(node)
                && service.vips().stream()
                        .noneMatch(vip -> network.vips.contains(vip) || network.owners.containsKey(vip));
    }
}
