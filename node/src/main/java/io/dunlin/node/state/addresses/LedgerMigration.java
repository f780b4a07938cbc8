package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.MalformedStateException;
import io.dunlin.ipam.Requester;
import io.dunlin.ipam.UsageListener;
import io.dunlin.node.state.addresses.AddressMessage.Host;
import io.dunlin.node.state.addresses.Share.Holding;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.Precedence;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reads the versions 1 and 2 of the state file, from the time when each network had an owner. The networks are kept. The node's
 * own addresses become held, and those of other nodes remembered. Every node that the file names is listed as a host, the
 * node counts as joined, and its shares start empty.
 *
 * <p>A node that stopped in an orderly way released its addresses, and got them back from the quarantine at its next start. An
 * address in quarantine therefore counts as its last holder's, whom the pools name as {@code NODE/HOLDER}.
 *
 * <p>A string has a length of one byte.
 * <pre>
 * "DUNLINAL" │ version (1)
 * networks: count (4), each: name, length (2), {@link NetworkRecord}
 * networks with allocations: count (4), each: name, count (4), each: node, holder, attempt (8), addresses: count (1), each 16
 * pools: length (4), {@link IpamState#toBytes}
 * since version 2: networks with own addresses: count (4), each: name, count (4), each: holder, addresses
 *                  networks with hosts: count (4), each: name, count (4), each: node
 * CRC-32C of all preceding bytes (4)
 * </pre>
 */
final class LedgerMigration {
    /** The bootstrap time of every migrated cluster, and the stamp of its addresses. */
    private static final Precedence MIGRATED = new Precedence(1, 1);

    /** The most addresses of a subnet that are kept from its quarantine. */
    private static final int MAX_QUARANTINED = 1 << 16;

    private final String self;
    private final RecordReader in;
    private final StoredState out;
    private final Map<String, NetworkRecord> networks = new TreeMap<>();
    private final Set<Holder> allocated = new HashSet<>();

    private record Holder(String network, String node, String name) {
        /** Returns a key that is the same for all nodes that declare one service. */
        Holder key() {
            return HolderNames.isVips(name) ? new Holder(network, "", name) : this;
        }
    }

    private LedgerMigration(String self, RecordReader in, StoredState out) {
        this.self = self;
        this.in = in;
        this.out = out;
    }

    /** Throws {@link IllegalArgumentException} or {@link NoSuchElementException} for an invalid field. */
    static void migrate(String self, byte[] file, StoredState out) throws IOException {
        int end = file.length - Integer.BYTES;
        if (end <= Journal.MAGIC.length || ByteBuffer.wrap(file).getInt(end) != Journal.checksum(file, 0, end)) {
            throw new IOException("truncated or corrupt: checksum mismatch");
        }
        var in = new RecordReader(Bytes.wrap(Arrays.copyOfRange(file, Journal.MAGIC.length, end)));
        new LedgerMigration(self, in, out).read();
        if (in.isMalformed() || !in.isAtEnd()) {
            throw new IOException("malformed despite a valid checksum");
        }
    }

    private void read() throws IOException {
        long version = in.number(1);
        repeat(() -> networks.put(
                name(), NetworkRecord.decode(in.raw((int) in.number(2))).orElseThrow()));
        networks.forEach(out::putNetwork);
        networks.values().forEach(record -> list(record.creator()));
        out.putSelf(0, networks.isEmpty() ? 0 : MIGRATED.bootstrapTime());
        forEachInNetwork(network -> {
            String node = name();
            String holder = StoredState.holder(in.string());
            in.raw(Long.BYTES);
            allocated.add(new Holder(network, node, holder).key());
            put(new Holder(network, node, holder), addresses());
        });
        try {
            keepQuarantines(IpamState.read(
                    in.raw((int) Math.min(in.number(Integer.BYTES), Journal.MAX_LENGTH))
                            .array(),
                    UsageListener.NONE));
        } catch (MalformedStateException e) {
            throw new IOException(e.getMessage(), e);
        }
        if (version == 2) {
            forEachInNetwork(network -> put(new Holder(network, self, StoredState.holder(in.string())), addresses()));
            forEachInNetwork(_ -> list(name()));
        }
    }

    private void repeat(Runnable element) {
        for (long left = in.number(Integer.BYTES); left > 0 && !in.isMalformed(); left--) {
            element.run();
        }
    }

    private void forEachInNetwork(Consumer<String> element) {
        repeat(() -> {
            String network = name();
            repeat(() -> element.accept(network));
        });
    }

    private String name() {
        return StoredState.name(in.string());
    }

    private void list(String node) {
        if (!node.equals(self)) {
            out.putHost(new Host(node, 0, false, 0));
        }
    }

    private List<IpAddress> addresses() {
        var addresses = new ArrayList<IpAddress>();
        for (long left = in.number(1); left > 0; left--) {
            addresses.add(new IpAddress(in.number(4) << 32 | in.number(4), in.number(4) << 32 | in.number(4)));
        }
        return addresses;
    }

    private void put(Holder holder, List<IpAddress> addresses) {
        NetworkRecord record =
                Optional.ofNullable(networks.get(holder.network())).orElseThrow();
        boolean isOwn = holder.node().equals(self);
        if (!isOwn) {
            list(holder.node());
            out.putAbsent(new StoredState.Absent(record.vni(), holder.node(), holder.name(), AddressSet.of(addresses)));
        }
        // The file names only one of the nodes that declare a service, so this node may be another.
        if (isOwn || HolderNames.isVips(holder.name())) {
            for (Cidr subnet : record.subnets()) {
                out.shareFile(holder.network(), subnet)
                        .putHolding(holder.name(), new Holding(AddressSet.within(subnet, addresses), MIGRATED));
            }
        }
    }

    private void keepQuarantines(IpamState pools) {
        var returning = new LinkedHashMap<Holder, List<IpAddress>>();
        networks.forEach((network, record) -> {
            for (Cidr subnet : record.subnets()) {
                var unnamed = new ArrayList<IpAddress>();
                pools.inQuarantine(IpamAddresses.subnet(subnet))
                        .limit(MAX_QUARANTINED)
                        .forEach(each -> lastHolder(network, each.getValue())
                                .map(holder -> returning.computeIfAbsent(holder, _ -> new ArrayList<>()))
                                .orElse(unnamed)
                                .add(IpamAddresses.ip(each.getKey())));
                out.shareFile(network, subnet).putReleased(HolderNames.UNNAMED, AddressSet.within(subnet, unnamed));
            }
        });
        returning.forEach(this::put);
    }

    /** Returns who may have an address back, unless that holder has got another one since. */
    private Optional<Holder> lastHolder(String network, Requester requester) {
        String[] names = requester.name().split("/", 2);
        return names.length < 2
                ? Optional.empty()
                : Optional.of(new Holder(network, StoredState.name(names[0]), StoredState.holder(names[1])))
                        .filter(holder -> !allocated.contains(holder.key()));
    }
}
