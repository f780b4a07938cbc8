package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.addresses.AddressMessage.Host;
import io.dunlin.node.state.addresses.Share.Holding;
import io.dunlin.node.state.records.EgressNotice;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.Precedence;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a node keeps in its state file, as the entries of a {@link Journal}. Numbers are varints. Not thread-safe.
 * <pre>
 * key                                 value
 * self                                incarnation │ bootstrap time
 * self egress NETWORK                 the holders of an {@link EgressNotice}. Every reader of this version accepts the key
 * host NAME                           incarnation │ is retired
 * network NAME                        {@link NetworkRecord}
 * share NETWORK SUBNET owned          {@link AddressSet} │ stamp
 * share NETWORK SUBNET held HOLDER    {@link AddressSet} │ bootstrap time │ stamp
 * share NETWORK SUBNET released HOLDER  {@link AddressSet}, whose quarantine begins anew at each start
 * absent VNI NODE HOLDER              {@link AddressSet}
 * </pre>
 */
final class StoredState {
    private static final String SUBJECT = "cannot save the allocated addresses";
    private static final String EGRESS = "self egress ";

    private final Journal journal;
    private final ErrorLog errors;
    private boolean isUrgent;
    private boolean isFailing;

    /** The contents at the start. */
    record Content(
            long incarnation,
            long bootstrapTime,
            List<Host> hosts,
            Map<String, NetworkRecord> networks,
            Map<String, StoredShare> shares,
            List<Absent> absent,
            Map<String, Map<String, Long>> egressHolders) {
        StoredShare share(String network, Cidr subnet) {
            return shares.getOrDefault(network + " " + subnet, new StoredShare());
        }
    }

    static final class StoredShare {
        final Map<String, Holding> holdings = new TreeMap<>();
        final Map<String, AddressSet> released = new TreeMap<>();
        AddressSet owned = AddressSet.EMPTY;
        long stamp;
    }

    record Absent(Vni vni, String node, String holder, AddressSet addresses) {}

    StoredState(Journal.@Nullable Disk disk, ErrorLog errors) {
        this.journal = new Journal(disk);
        this.errors = errors;
    }

    /** Reads a file of any version. An old one is rewritten by the next {@link #sync}. */
    Content load(String self, Optional<byte[]> file) throws IOException {
        try {
            if (file.isPresent()) {
                byte[] bytes = file.get();
                int length = Journal.MAGIC.length;
                if (bytes.length <= length || !Arrays.equals(bytes, 0, length, Journal.MAGIC, 0, length)) {
                    throw new IOException("not an address allocation file: wrong magic number");
                }
                switch (bytes[length]) {
                    case 1, 2 -> LedgerMigration.migrate(self, bytes, this);
                    case Journal.VERSION -> journal.load(bytes);
                    default ->
                        throw new IOException(
                                "unsupported version " + (bytes[length] & 0xff) + ": expected 1 to " + Journal.VERSION);
                }
            }
            return decode();
        } catch (IllegalArgumentException | IndexOutOfBoundsException | NoSuchElementException e) {
            throw new IOException("malformed despite a valid checksum: " + e, e);
        }
    }

    private Content decode() {
        var self = new RecordReader(journal.entries().getOrDefault("self", Bytes.EMPTY));
        var content = new Content(
                self.varint(),
                self.varint(),
                new ArrayList<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new ArrayList<>(),
                new TreeMap<>());
        journal.entries().forEach((key, value) -> {
            List<String> words = List.of(key.split(" ", -1));
            var in = new RecordReader(value);
            switch (words.getFirst()) {
                case "self" -> {
                    if (key.startsWith(EGRESS)) {
                        content.egressHolders().put(name(words.get(2)), EgressNotice.read(in));
                    }
                }
                case "host" -> content.hosts().add(new Host(name(words.get(1)), in.varint(), in.flag(), 0));
                case "network" ->
                    content.networks()
                            .put(name(words.get(1)), NetworkRecord.decode(value).orElseThrow());
                case "share" ->
                    decode(
                            words,
                            in,
                            content.shares()
                                    .computeIfAbsent(words.get(1) + " " + words.get(2), _ -> new StoredShare()));
                case "absent" ->
                    content.absent()
                            .add(new Absent(
                                    new Vni(Integer.parseInt(words.get(1))),
                                    name(words.get(2)),
                                    holder(words.get(3)),
                                    AddressSet.read(in)));
                default -> in.markMalformed();
            }
            if (in.isMalformed()) {
                throw new IllegalArgumentException("invalid entry");
            }
        });
        return content;
    }

    private static void decode(List<String> key, RecordReader in, StoredShare share) {
        switch (key.get(3)) {
            case "owned" -> {
                share.owned = AddressSet.read(in);
                share.stamp = in.varint();
            }
            case "held" ->
                share.holdings.put(holder(key.get(4)), new Holding(few(in), new Precedence(in.varint(), in.varint())));
            case "released" -> share.released.put(holder(key.get(4)), few(in));
            default -> in.markMalformed();
        }
    }

    /** Reads addresses that are counted one by one. */
    private static AddressSet few(RecordReader in) {
        AddressSet addresses = AddressSet.read(in);
        if (addresses.isEmpty() || addresses.size() > 1 << 20) {
            in.markMalformed();
        }
        return addresses;
    }

    static String name(String name) {
        LegalName.check("stored", name);
        return name;
    }

    static String holder(String holder) {
        return HolderNames.isHolder(holder) ? HolderNames.normalize(holder) : name(holder);
    }

    void putSelf(long incarnation, long bootstrapTime) {
        journal.put(
                "self",
                new RecordWriter().varint(incarnation).varint(bootstrapTime).bytes());
    }

    void putHost(Host host) {
        journal.put(
                "host " + host.name(),
                new RecordWriter()
                        .varint(host.incarnation())
                        .flag(host.isRetired())
                        .bytes());
        syncBeforeSending(); // A host that this one has answered must still be listed after a crash.
    }

    void removeHost(String name) {
        journal.put("host " + name, Bytes.EMPTY);
    }

    /** Erases what a host knows of its cluster, and keeps its networks. */
    void retire(long incarnation) {
        putSelf(incarnation, 0);
        journal.removeAll("host ");
        journal.removeAll("absent ");
    }

    void putNetwork(String name, NetworkRecord record) {
        journal.put("network " + name, record.encode());
    }

    void removeNetwork(String name) {
        journal.put("network " + name, Bytes.EMPTY);
        journal.removeAll("share " + name + " ");
    }

    /** Stores the nodes that have egress rules for a network. They outlast the network's own entry. */
    void putEgressHolders(String network, Map<String, Long> holders) {
        journal.put(
                EGRESS + network,
                holders.isEmpty()
                        ? Bytes.EMPTY
                        : EgressNotice.write(holders, new RecordWriter()).bytes());
    }

    void putAbsent(Absent absent) {
        journal.put(
                "absent " + absent.vni().value() + " " + absent.node() + " " + absent.holder(),
                encode(absent.addresses()));
    }

    private static Bytes encode(AddressSet addresses, long... numbers) {
        var out = new RecordWriter();
        addresses.write(out);
        Arrays.stream(numbers).forEach(out::varint);
        return addresses.isEmpty() ? Bytes.EMPTY : out.bytes();
    }

    ShareFile shareFile(String network, Cidr subnet) {
        return new ShareFile("share " + network + " " + subnet + " ");
    }

    /** The entries of one share. */
    final class ShareFile {
        private final String prefix;

        private ShareFile(String prefix) {
            this.prefix = prefix;
        }

        void putOwned(AddressSet owned, long stamp) {
            journal.put(prefix + "owned", encode(owned, stamp));
        }

        void putHolding(String holder, @Nullable Holding holding) {
            Precedence rank = holding == null ? null : holding.precedence();
            journal.put(
                    prefix + "held " + holder,
                    holding == null || rank == null
                            ? Bytes.EMPTY
                            : encode(holding.numbers(), rank.bootstrapTime(), rank.stamp()));
        }

        void putReleased(String holder, AddressSet addresses) {
            journal.put(prefix + "released " + holder, encode(addresses));
        }
    }

    boolean isDurable() {
        return journal.isDurable();
    }

    /** Returns whether the last write has failed. */
    boolean isFailing() {
        return isFailing;
    }

    /** Writes all changes. A failure is also recorded, for the node's health. */
    void sync() throws IOException {
        isUrgent = false;
        if (journal.hasUnsaved()) {
            try {
                journal.sync();
                isFailing = false;
                errors.recordSuccess(SUBJECT);
            } catch (IOException e) {
                isFailing = true;
                errors.record(SUBJECT, e);
                throw e;
            }
        }
    }

    /** Like {@link #sync}, for changes that the next tick may write instead. Returns whether they are written. */
    boolean trySync() {
        try {
            sync();
            return true;
        } catch (IOException _) {
            return false; // It has been recorded.
        }
    }

    /** Notes a change that must be stored before any message depends on it. */
    void syncBeforeSending() {
        isUrgent = true;
    }

    void onSending() {
        if (isUrgent) {
            trySync();
        }
    }
}
