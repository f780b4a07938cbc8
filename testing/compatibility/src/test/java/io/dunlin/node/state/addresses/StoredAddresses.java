package io.dunlin.node.state.addresses;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Describes the contents of a node's pools file as text. Like a node, it rewrites a file of an older version.
 *
 * @param file the pools file, with mode 600
 * @param node the name of the node that wrote the file
 * @param released the addresses to list as in quarantine, although the migration keeps them for their last holders
 */
public record StoredAddresses(Path file, String node, Set<IpAddress> released) {
    public List<String> lines() throws IOException {
        var disk = new StateFile(file);
        var store = new StoredState(disk, new ErrorLog(node));
        StoredState.Content content = store.load(node, disk.read());
        store.sync();
        var lines = new ArrayList<String>();
        content.networks().forEach((name, record) -> {
            lines.add("network " + name + ": VNI " + record.vni().value() + ", subnets " + record.subnets()
                    + ", encrypted " + record.isEncrypted() + ", internal " + record.isInternal() + ", owner "
                    + record.creator() + ", since " + Instant.ofEpochMilli(record.createdAtMillis()));
            record.subnets().forEach(subnet -> describe(content, name, record, subnet, lines));
        });
        return lines;
    }

    private void describe(
            StoredState.Content content, String name, NetworkRecord record, Cidr subnet, List<String> lines) {
        StoredState.StoredShare share = content.share(name, subnet);
        var holders = new TreeMap<String, String>();
        var inQuarantine = new ArrayList<>(share.released.values());
        var holdings = new ArrayList<>(content.absent());
        share.holdings.forEach((holder, holding) ->
                holdings.add(new StoredState.Absent(record.vni(), node, holder, holding.numbers())));
        holdings.removeIf(each -> !each.vni().equals(record.vni()));
        for (StoredState.Absent each : holdings) {
            List<IpAddress> addresses = addresses(subnet, each.addresses());
            if (released.containsAll(addresses)) {
                inQuarantine.add(each.addresses());
            } else {
                holders.put(
                        each.node() + " " + each.holder(), each.holder() + " of " + each.node() + " has " + addresses);
            }
        }
        holders.values().forEach(line -> lines.add("  " + line));
        addresses(subnet, AddressSet.union(inQuarantine))
                .forEach(address -> lines.add("  " + address + " is in quarantine"));
    }

    private static List<IpAddress> addresses(Cidr subnet, AddressSet numbers) {
        return numbers.numbers()
                .mapToObj(number -> AddressSet.address(subnet, number))
                .toList();
    }
}
