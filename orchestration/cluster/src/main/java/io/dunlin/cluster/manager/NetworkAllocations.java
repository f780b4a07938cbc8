package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.ipam.Address;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The addresses and services that the managers have allocated to each node in one network. Nodes validate gossip
 * announcements against these allocations (docs/adr/0039).
 *
 * <p>The entries are split into content-addressed shards: about √n for n nodes with one address each, and up to
 * twice the square root of all addresses if the nodes have many. A node sends the digests of the shards
 * that it already has, and receives only the missing shards.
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
     * @param services the names of the services that have a task on the node; empty in an attachable network
     */
    public record Entry(String node, List<Address> addresses, List<String> services) {
        public Entry {
            addresses = List.copyOf(addresses);
            services = List.copyOf(services);
        }

        private static void write(ByteWriter out, Entry entry) {
            out.string(entry.node).list(entry.addresses, ByteWriter::address).list(entry.services, ByteWriter::string);
        }

        private static Entry read(ByteReader in) {
            return new Entry(in.string(), in.list(ByteReader::address), in.list(ByteReader::string));
        }
    }

    /** The first 128 bits of a shard's SHA-256 hash. */
    record Digest(long high, long low) {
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
        private final Digest digest;

        private Shard(List<Entry> entries) {
            this.entries = List.copyOf(entries);
            try {
                byte[] content = new ByteWriter().list(entries, Entry::write).toBytes();
                this.digest = Digest.read(
                        new ByteReader(MessageDigest.getInstance("SHA-256").digest(content)));
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("the JDK does not provide SHA-256", e);
            }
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
    static NetworkAllocations of(String network, Collection<Entry> entries) {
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
        return new NetworkAllocations(network, parts.stream().map(Shard::new).toList());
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
                Digest.write(each.bool(false), shard.digest);
            } else {
                each.bool(true).list(shard.entries, Entry::write);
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
            Shard shard = each.bool() ? new Shard(each.list(Entry::read)) : known.get(Digest.read(each));
            if (shard == null) {
                throw new MalformedBytesException("the update refers to allocations that this node does not have");
            }
            return shard;
        }));
    }
}
