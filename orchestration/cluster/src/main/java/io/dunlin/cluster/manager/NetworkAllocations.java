package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.NamePatterns;
import io.dunlin.common.crypto.Sha256;
import io.dunlin.ipam.Address;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The addresses and services that the managers have allocated to each node in one network. Nodes validate gossip
 * announcements against these allocations (docs/adr/0039). Each node's entry also has its {@link Grants}.
 *
 * <p>The entries are split into content-addressed shards: about √n for n nodes with one address each, and up to
 * twice the square root of all addresses if the nodes have many. A node receives only the
 * digests of the shards that it already has.
 * <pre>
 * shard: 0, digest (16) │ or: 1, list of entries │ or: 2, list of entries with grants, list of task services
 *        │ or: 3, list of reservations
 * </pre>
 *
 * @param network the network's ID
 */
public record NetworkAllocations(String network, List<Shard> shards) {
    public NetworkAllocations {
        shards = List.copyOf(shards);
    }

    /**
     * The allocations of one node.
     *
     * @param node the node's name, as used in gossip
     * @param addresses the addresses of all of the node's endpoints
     * @param services the names of the services that have a task on the node; empty in an attachable network, and if there
     *     are grants
     * @param grants the node's identities; empty only in assignments that version 0.3.0 has stored
     */
    public record Entry(String node, List<Address> addresses, List<String> services, Optional<Grants> grants) {
        public Entry {
            addresses = List.copyOf(addresses);
            services = List.copyOf(services);
        }

        private static void write(ByteWriter out, Entry entry) {
            out.string(entry.node).list(entry.addresses, ByteWriter::address).list(entry.services, ByteWriter::string);
            entry.grants.ifPresent(grants -> grants.write(out));
        }

        private static Entry read(ByteReader in, boolean hasGrants) {
            return new Entry(
                    in.string(),
                    in.list(ByteReader::address),
                    in.list(ByteReader::string),
                    hasGrants ? Optional.of(Grants.read(in)) : Optional.empty());
        }
    }

    /**
     * A service that runs tasks in an attachable network. A node's view does not tell it from a service whose backends are
     * attached manually.
     */
    public record TaskService(String name, boolean isGlobal) {}

    /**
     * The endpoint names that a scoped token reserves in the network.
     *
     * @param holders the nodes that have the token, whose endpoints may have only these names
     * @param borrowers the nodes of {@linkplain io.dunlin.cluster.state.TokenEntry#lendsNamesTo other tokens} that may use them too
     */
    public record Reservation(NamePatterns names, List<String> holders, List<String> borrowers) {
        public Reservation {
            holders = List.copyOf(holders);
            borrowers = List.copyOf(borrowers);
        }

        private static void write(ByteWriter out, Reservation reservation) {
            reservation.names.write(out);
            out.list(reservation.holders, ByteWriter::string).list(reservation.borrowers, ByteWriter::string);
        }

        private static Reservation read(ByteReader in) {
            return new Reservation(NamePatterns.read(in), in.list(ByteReader::string), in.list(ByteReader::string));
        }
    }

    /** How a shard is encoded. */
    private enum Form {
        DIGEST,
        ADDRESSES,
        GRANTS,
        RESERVATIONS
    }

    /** The first 128 bits of a shard's SHA-256 hash. */
    record Digest(long high, long low) {
        static Digest of(ByteWriter content) {
            return of(content.toBytes());
        }

        static Digest of(byte[] content) {
            return read(new ByteReader(Sha256.of(content)));
        }

        static void write(ByteWriter out, Digest digest) {
            out.int64(digest.high).int64(digest.low);
        }

        static Digest read(ByteReader in) {
            return new Digest(in.int64(), in.int64());
        }
    }

    /**
     * A group of per-node allocations that is transferred as a unit. Two shards are equal if their digests are equal.
     */
    public static final class Shard {
        private final List<Entry> entries;
        private final List<TaskService> taskServices;
        private final List<Reservation> reservations;
        private final Form form;
        private final Digest digest;

        /** The form and the content. They are encoded once, because a manager sends them to all nodes, and each stores them often. */
        private final byte[] encoded;

        private Shard(List<Entry> entries, List<TaskService> taskServices) {
            this.entries = List.copyOf(entries);
            this.taskServices = List.copyOf(taskServices);
            this.reservations = List.of();
            boolean hasGrants = !taskServices.isEmpty()
                    || entries.stream().anyMatch(entry -> entry.grants().isPresent());
            this.form = hasGrants ? Form.GRANTS : Form.ADDRESSES;
            var out = new ByteWriter().constant(form);
            writeContent(out);
            this.encoded = out.toBytes();
            // The digest of a shard without grants omits the form. Managers and nodes must compute the same one.
            this.digest = Digest.of(hasGrants ? encoded : Arrays.copyOfRange(encoded, 1, encoded.length));
        }

        private Shard(List<Reservation> reservations) {
            this.entries = List.of();
            this.taskServices = List.of();
            this.reservations = List.copyOf(reservations);
            this.form = Form.RESERVATIONS;
            this.encoded = new ByteWriter()
                    .constant(form)
                    .list(reservations, Reservation::write)
                    .toBytes();
            this.digest = Digest.of(encoded);
        }

        private void writeContent(ByteWriter out) {
            out.list(entries, Entry::write);
            if (form == Form.GRANTS) {
                out.list(
                        taskServices,
                        (each, service) -> each.string(service.name()).bool(service.isGlobal()));
            }
        }

        private static Shard readContent(ByteReader in, boolean hasGrants) {
            return new Shard(
                    in.list(each -> Entry.read(each, hasGrants)),
                    hasGrants ? in.list(each -> new TaskService(each.string(), each.bool())) : List.of());
        }

        Digest digest() {
            return digest;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Shard that && digest.equals(that.digest);
        }

        @Override
        public int hashCode() {
            return digest.hashCode();
        }
    }

    /**
     * Splits per-node allocations into shards. The split is deterministic, so every manager produces the same shards
     * from the same input.
     */
    static NetworkAllocations of(
            String network, Collection<Entry> entries, List<TaskService> taskServices, List<Reservation> reservations) {
        int addresses =
                entries.stream().mapToInt(entry -> entry.addresses().size()).sum();
        int wanted = Math.min(entries.size(), 2 * (int) Math.sqrt(addresses) - (int) Math.sqrt(entries.size()));
        int count = Integer.highestOneBit(Math.max(1, wanted));
        var parts = new ArrayList<List<Entry>>();
        for (int i = 0; i < count; i++) {
            parts.add(new ArrayList<>());
        }
        for (Entry entry : entries) {
            parts.get(Math.floorMod(entry.node().hashCode(), count)).add(entry);
        }
        var shards = new ArrayList<Shard>();
        parts.forEach(part -> shards.add(new Shard(part, List.of())));
        if (!taskServices.isEmpty()) {
            shards.add(new Shard(List.of(), taskServices));
        }
        if (!reservations.isEmpty()) {
            shards.add(new Shard(reservations));
        }
        return new NetworkAllocations(network, shards);
    }

    public List<Reservation> reservations() {
        return shards.stream().flatMap(shard -> shard.reservations.stream()).toList();
    }

    /** Returns the services that run tasks, if the network is attachable and the allocations have grants. */
    public List<TaskService> taskServices() {
        return shards.stream().flatMap(shard -> shard.taskServices.stream()).toList();
    }

    /** Returns the allocations of each node that has an address in the network. */
    public List<Entry> entries() {
        return shards.stream().flatMap(shard -> shard.entries.stream()).toList();
    }

    /**
     * Serializes the allocations. Shards listed in {@code known} are written as digests only, and all other shards in
     * full.
     */
    void write(ByteWriter out, Set<Digest> known) {
        out.string(network).list(shards, (each, shard) -> {
            if (known.contains(shard.digest)) {
                Digest.write(each.constant(Form.DIGEST), shard.digest);
            } else {
                each.bytes(shard.encoded);
            }
        });
    }

    /**
     * Parses the output of {@link #write}.
     *
     * @throws MalformedBytesException if it refers to a shard that is not in {@code known}
     */
    static NetworkAllocations read(ByteReader in, Map<Digest, Shard> known) {
        return new NetworkAllocations(in.string(), in.list(each -> {
            Form form = each.constant(Form.class);
            Shard shard = switch (form) {
                case DIGEST -> known.get(Digest.read(each));
                case ADDRESSES, GRANTS -> Shard.readContent(each, form == Form.GRANTS);
                case RESERVATIONS -> new Shard(each.list(Reservation::read));
            };
            if (shard == null) {
                throw new MalformedBytesException("the update refers to allocations that this node does not have");
            }
            return shard;
        }));
    }
}
