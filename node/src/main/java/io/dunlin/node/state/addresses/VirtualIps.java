package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Row;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tracks the virtual IPs announced through gossip, to detect conflicts with endpoint addresses. During a network
 * partition, one side may allocate an address to a service while the other side allocates it to an endpoint. The
 * service keeps the address. Changing a virtual IP would affect all clients and every node that announces the service,
 * whereas changing an endpoint's address involves only one node. Not thread-safe.
 */
final class VirtualIps {
    private final AddressCluster cluster;
    private final Map<String, Map<IpAddress, String>> servicesByNetwork = new HashMap<>();

    /** A service with virtual IPs, as announced by one node. */
    record Announced(String node, String service, List<IpAddress> vips) {
        Holder holder() {
            return new Holder(node, HolderNames.ofVips(service));
        }
    }

    VirtualIps(AddressCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the announced services in a network that have virtual IPs. Malformed or inconsistent announcements are
     * skipped.
     */
    static Stream<Announced> announced(AddressCluster cluster, Vni vni) {
        return cluster.services(vni).stream().flatMap(row -> announced(row).stream());
    }

    static Optional<Announced> announced(Row row) {
        if (!LegalName.isLegal(RowKey.name(row.key())) || !LegalName.isLegal(row.owner())) {
            return Optional.empty();
        }
        return ServiceRecord.decode(row.value())
                .filter(record -> record.key().equals(row.key()))
                .filter(record -> !record.vips().isEmpty())
                .map(record -> new Announced(row.owner(), RowKey.name(row.key()), record.vips()));
    }

    /** Reloads a network's virtual IPs from the current service announcements. */
    void refresh(String network, NetworkRecord record) {
        var services = new HashMap<IpAddress, String>();
        announced(cluster, record.vni()).forEach(each -> each.vips().forEach(vip -> services.put(vip, each.service())));
        servicesByNetwork.put(network, services);
    }

    /** Returns whether any node announces the service with these virtual IPs. */
    boolean isAnnounced(String network, String holder, List<IpAddress> vips) {
        Map<IpAddress, String> services = servicesByNetwork.getOrDefault(network, Map.of());
        return vips.stream()
                .allMatch(vip -> services.containsKey(vip)
                        && HolderNames.ofVips(services.get(vip)).equalsIgnoreCase(holder));
    }

    /**
     * Returns an error message if one of an endpoint's addresses is the virtual IP of a service, or empty if there is
     * no conflict.
     */
    Optional<String> conflict(String network, NetworkRecord record, List<IpAddress> addresses) {
        if (find(network, addresses).isEmpty()) {
            return Optional.empty();
        }
        refresh(network, record); // the service may have been removed since the last refresh
        return find(network, addresses);
    }

    private Optional<String> find(String network, List<IpAddress> addresses) {
        Map<IpAddress, String> services = servicesByNetwork.getOrDefault(network, Map.of());
        return addresses.stream()
                .filter(services::containsKey)
                .findFirst()
                .map(address -> address + " is the virtual IP of service \"" + services.get(address) + "\"");
    }
}
