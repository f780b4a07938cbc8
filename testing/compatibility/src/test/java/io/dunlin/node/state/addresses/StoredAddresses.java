package io.dunlin.node.state.addresses;

import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Usage;
import io.dunlin.node.state.addresses.AddressLedger.AllocationResult;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes the contents of a node's pools file as text. The file is opened in the same way as the node opens it.
 *
 * @param file the pools file, with mode 600
 * @param node the name of the node that wrote the file
 * @param ranges the pools that the file was written with
 * @param timeMillis the simulated current time, which determines the addresses in quarantine
 */
public record StoredAddresses(Path file, String node, IpamConfig ranges, long timeMillis) {
    private static final Holder STRANGER = new Holder("stranger", "stranger");

    private AddressLedger open() throws IOException {
        return GossipedAddresses.ledger(node, ranges, new LedgerFile(file), () -> timeMillis, () -> 0);
    }

    public List<String> lines() throws IOException {
        var lines = new ArrayList<String>();
        AddressLedger ledger = open();
        ledger.usage().forEach(usage -> lines.add(text(usage)));
        for (var network : ledger.networks().entrySet()) {
            String name = network.getKey();
            NetworkRecord record = network.getValue();
            lines.add("network " + name + ": VNI " + record.vni().value() + ", subnets " + record.subnets()
                    + ", encrypted "
                    + record.isEncrypted() + ", internal " + record.isInternal() + ", owner " + record.owner()
                    + ", since "
                    + Instant.ofEpochMilli(record.createdAtMillis()));
            ledger.allocations(name)
                    .forEach((holder, holding) -> lines.add("  " + holder.name() + " of " + holder.node() + " has "
                            + holding.addresses() + " by attempt " + holding.attempt()));
            for (Cidr subnet : record.subnets()) {
                ledger.usage(subnet).ifPresent(usage -> lines.add("  " + text(usage)));
                for (IpAddress address : addresses(subnet)) {
                    // Each probe opens a new ledger, because a successful allocation changes it.
                    if (open().request(name, STRANGER, 1, List.of(address)) instanceof AllocationResult.Quarantined) {
                        lines.add("  " + address + " is in quarantine");
                    }
                }
            }
        }
        return lines;
    }

    private static String text(Usage usage) {
        return usage.pool() + ": size " + usage.size() + ", granted " + usage.granted() + ", in quarantine "
                + usage.inQuarantine();
    }

    private static List<IpAddress> addresses(Cidr subnet) {
        var addresses = new ArrayList<IpAddress>();
        for (long low = subnet.base().low() + 1;
                subnet.contains(new IpAddress(subnet.base().high(), low));
                low++) {
            addresses.add(new IpAddress(subnet.base().high(), low));
        }
        return addresses;
    }
}
