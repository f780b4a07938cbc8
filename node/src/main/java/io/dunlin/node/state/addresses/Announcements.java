package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Row;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A snapshot of the addresses that the live nodes announce for the endpoints and services of one network. */
record Announcements(Map<Holder, List<IpAddress>> byHolder) {
    static Announcements of(AddressCluster cluster, NetworkRecord network) {
        return of(cluster, network, cluster.endpoints(network.vni()));
    }

    /** Returns whether another holder announces one of the addresses. It decodes only the rows that may contain them. */
    static boolean isAnyUsedByOthers(
            AddressCluster cluster, NetworkRecord network, Holder holder, List<IpAddress> addresses) {
        var candidates = new ArrayList<Row>();
        for (Row row : cluster.endpoints(network.vni())) {
            if (EndpointRecord.mayContainAny(row.value(), addresses)) {
                candidates.add(row);
            }
        }
        return !Collections.disjoint(of(cluster, network, candidates).ofOthers(holder), addresses);
    }

    private static Announcements of(AddressCluster cluster, NetworkRecord network, Collection<Row> endpoints) {
        var announced = new HashMap<Holder, List<IpAddress>>();
        for (Row row : endpoints) {
            ofEndpoint(row).ifPresent(each -> announced.put(each.getKey(), each.getValue()));
        }
        VirtualIps.announced(cluster, network.vni()).forEach(each -> announced.put(each.holder(), each.vips()));
        return new Announcements(announced);
    }

    /** Returns the holder and addresses in an endpoint's row, or empty if the row is malformed or contradicts its key. */
    static Optional<Map.Entry<Holder, List<IpAddress>>> ofEndpoint(Row row) {
        String endpoint = RowKey.name(row.key());
        if (!LegalName.isLegal(endpoint) || !LegalName.isLegal(row.owner())) {
            return Optional.empty();
        }
        return EndpointRecord.decode(row.value())
                .filter(record -> RowKey.isOf(record.vni(), row.key()))
                .map(record -> Map.entry(
                        new Holder(row.owner(), record.reservation().isEmpty() ? endpoint : record.reservation()),
                        record.addresses()));
    }

    /** Returns the addresses of all other holders. */
    Set<IpAddress> ofOthers(Holder holder) {
        var addresses = new HashSet<IpAddress>();
        byHolder.forEach((other, theirs) -> {
            if (!isSame(holder, other)) {
                addresses.addAll(theirs);
            }
        });
        return addresses;
    }

    boolean has(Holder holder, List<IpAddress> addresses) {
        return byHolder.entrySet().stream()
                .anyMatch(
                        each -> isSame(holder, each.getKey()) && each.getValue().containsAll(addresses));
    }

    /** All nodes that announce a service share its virtual IPs. */
    private static boolean isSame(Holder one, Holder other) {
        return HolderNames.isVips(one.name()) ? one.name().equalsIgnoreCase(other.name()) : one.equals(other);
    }
}
