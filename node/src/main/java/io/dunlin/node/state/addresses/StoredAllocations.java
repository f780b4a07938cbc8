package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressLedger.Allocation;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The networks and address allocations that are already persisted in a node's state file. While the file cannot be
 * written, the node may still confirm these allocations, because they would survive a crash.
 */
record StoredAllocations(Map<String, NetworkRecord> networks, Map<String, Map<Holder, Allocation>> allocations) {
    static final StoredAllocations NONE = new StoredAllocations(Map.of(), Map.of());

    static StoredAllocations read(LedgerStore store) throws IOException {
        Optional<byte[]> bytes = store.read();
        if (bytes.isEmpty()) {
            return NONE;
        }
        LedgerFormat.Content content = LedgerFormat.decode(bytes.get());
        return new StoredAllocations(content.networks(), content.allocations());
    }

    boolean has(String network, NetworkRecord record) {
        return record.equals(networks.get(network));
    }

    boolean has(String network, Holder holder, List<IpAddress> addresses) {
        Map<Holder, Allocation> granted = allocations.getOrDefault(network, Map.of());
        if (!HolderNames.isVips(holder.name())) {
            Allocation holding = granted.get(holder);
            return holding != null && holding.addresses().equals(addresses);
        }
        // All nodes that announce a service share its virtual IPs.
        return granted.entrySet().stream()
                .anyMatch(each -> each.getKey().name().equalsIgnoreCase(holder.name())
                        && each.getValue().addresses().equals(addresses));
    }
}
