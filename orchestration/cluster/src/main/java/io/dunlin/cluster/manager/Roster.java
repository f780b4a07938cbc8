package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.manager.NetworkAllocations.Digest;
import io.dunlin.cluster.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The names and IDs of a swarm's nodes. A certificate contains only a node's ID, and gossip only its name, so nodes
 * need the roster to authenticate each other's key exchanges (docs/adr/0018). Immutable.
 * <pre>
 * roster: false, if the node has it │ or: true, list of shards
 * shard:  false, digest (16)        │ or: true, list of entries
 * entry:  name, ID, true
 * </pre>
 *
 * <p>The flag has no meaning. Neither has an entry with an empty ID, which managers of 0.8.0 send for each node, and
 * which a node may have stored.
 *
 * <p>Like {@link NetworkAllocations}, it is split into about √n shards. A node reports the digest of its whole
 * roster. If that is a recent version, it receives only the shards that differ, and otherwise all of them.
 */
public final class Roster {
    static final Roster EMPTY = new Roster(List.of(), List.of());

    /** The number of nodes above which a swarm trades a little latency for less work per change (docs/adr/0057). */
    public static final int LARGE_SWARM = 32;

    /** The number of earlier versions from which a manager can send a delta. */
    private static final int MAX_HISTORY = 16;

    private final List<Shard> shards;
    private final Digest digest;

    /** The versions that preceded this one on a manager, newest first. */
    private final List<Version> history;

    private final Map<String, Entry> byName = new HashMap<>();

    /**
     * One node.
     *
     * @param name the node's unique name, as used in gossip
     */
    public record Entry(String name, String id) {
        private static Entry of(NodeEntry node) {
            return new Entry(node.name(), node.id());
        }
    }

    /** An entry as it is encoded. The flag is kept because the shard's digest covers it. */
    private record Row(Entry entry, boolean flag) {
        private static void write(ByteWriter out, Row row) {
            out.string(row.entry.name()).string(row.entry.id()).bool(row.flag);
        }

        private static Row read(ByteReader in) {
            return new Row(new Entry(in.string(), in.string()), in.bool());
        }
    }

    private record Shard(Digest digest, List<Row> rows) {
        static Shard of(List<Row> rows) {
            Digest digest = Digest.of(new ByteWriter().string("nodes").list(rows, Row::write));
            return new Shard(digest, List.copyOf(rows));
        }
    }

    private record Version(Digest digest, List<Digest> shards) {}

    private Roster(List<Shard> shards, List<Version> history) {
        this.history = history;
        this.shards = List.copyOf(shards);
        // The content starts with a label, because a node reports this digest and those of allocations in one list.
        this.digest = Digest.of(
                new ByteWriter().string("roster").list(shards, (out, shard) -> Digest.write(out, shard.digest())));
        for (Shard shard : shards) {
            for (Row row : shard.rows()) {
                if (!row.entry().id().isEmpty()) {
                    byName.put(row.entry().name(), row.entry());
                }
            }
        }
    }

    /** Returns the node with the given unique name, or empty if the swarm has none. */
    public Optional<Entry> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    private boolean lists(NodeEntry node) {
        return Entry.of(node).equals(byName.get(node.name()));
    }

    boolean isLarge() {
        return byName.size() > LARGE_SWARM;
    }

    /** Returns the roster of the given nodes, which are sorted by ID. Returns this roster if nothing has changed. */
    Roster update(Collection<NodeEntry> nodes) {
        if (nodes.size() == byName.size() && nodes.stream().allMatch(this::lists)) {
            return this;
        }
        int count = Math.max(1, Integer.highestOneBit((int) Math.sqrt(nodes.size())));
        List<List<Row>> parts =
                Stream.<List<Row>>generate(ArrayList::new).limit(count).toList();
        for (NodeEntry node : nodes) {
            parts.get(Math.floorMod(node.id().hashCode(), count)).add(new Row(Entry.of(node), true));
        }
        var current = new Version(digest, shards.stream().map(Shard::digest).toList());
        return new Roster(
                parts.stream().map(Shard::of).toList(),
                Stream.concat(Stream.of(current), history.stream())
                        .limit(MAX_HISTORY)
                        .toList());
    }

    Digest digest() {
        return digest;
    }

    /** Serializes the roster. If {@code known} has the digest of a recent version, only the difference is written. */
    void write(ByteWriter out, Set<Digest> known) {
        if (known.contains(digest)) {
            out.bool(false);
            return;
        }
        List<Digest> unchanged = history.stream()
                .filter(version -> known.contains(version.digest()))
                .findFirst()
                .map(Version::shards)
                .orElse(List.of());
        out.bool(true).list(shards, (each, shard) -> {
            if (unchanged.contains(shard.digest())) {
                Digest.write(each.bool(false), shard.digest());
            } else {
                each.bool(true).list(shard.rows(), Row::write);
            }
        });
    }

    /**
     * Parses the output of {@link #write}.
     *
     * @throws MalformedBytesException if it refers to nodes that the previous roster does not have
     */
    static Roster read(ByteReader in, Optional<Roster> previous) {
        if (!in.bool()) {
            return previous.orElseThrow(Roster::unknown);
        }
        Roster before = previous.orElse(EMPTY);
        List<Shard> shards =
                in.list(each -> each.bool() ? Shard.of(each.list(Row::read)) : before.shard(Digest.read(each)));
        return new Roster(shards, List.of());
    }

    private Shard shard(Digest wanted) {
        return shards.stream()
                .filter(shard -> shard.digest().equals(wanted))
                .findFirst()
                .orElseThrow(Roster::unknown);
    }

    private static MalformedBytesException unknown() {
        return new MalformedBytesException("the update refers to nodes that this node does not know");
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Roster that && digest.equals(that.digest);
    }

    @Override
    public int hashCode() {
        return digest.hashCode();
    }
}
