package io.dunlin.ipam;

import static io.dunlin.ipam.StateFormat.check;

import io.dunlin.ipam.Quarantine.Entry;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The serialized form of the mutable state of a {@link NumberPool}. Sizes are in bytes.
 * <pre>
 * per segment: next-fit cursor (8), which is one past the segment's last number if the search has passed it
 * latest timestamp (8)
 * allocation bitmap: the root node of the tree, see below
 * quarantine: count (4), each: first (8) │ last (8) │ expiry (8) │ requester
 * requesters: count (4), each in number order: number (8) │ requester
 * node: mask of fully allocated subranges (8) │ mask of partially allocated subranges (8) │
 *       per partially allocated subrange: a child node, or a bitmap (8) of its 64 numbers
 * </pre>
 */
final class PoolFormat {
    private static final int MIN_QUARANTINE_ENTRY_SIZE = 3 * Long.BYTES + 1;
    private static final int MIN_HOLDER_SIZE = Long.BYTES + 1;

    private PoolFormat() {}

    static void write(NumberPool pool, DataOutputStream out) throws IOException {
        for (Segment segment : pool.segments()) {
            out.writeLong(segment.cursor());
        }
        out.writeLong(pool.quarantine().nowMillis());
        write(pool.taken().root(), out);
        var entries = pool.quarantine().entries();
        out.writeInt(entries.size());
        for (Entry entry : entries) {
            out.writeLong(entry.first);
            out.writeLong(entry.last);
            out.writeLong(entry.untilMillis);
            StateFormat.write(entry.requester.utf8(), out);
        }
        out.writeInt(pool.index().size());
        pool.index().writeTo(out);
    }

    /** Writes a node of the allocation bitmap recursively. The recursion is at most 10 levels deep. */
    private static void write(CellNode node, DataOutputStream out) throws IOException {
        out.writeLong(node.full);
        out.writeLong(node.mixed);
        switch (node) {
            case CellBranch branch -> {
                for (CellNode child : branch.children()) {
                    write(child, out);
                }
            }
            case CellLeaf leaf -> {
                for (long word : leaf.words()) {
                    out.writeLong(word);
                }
            }
        }
    }

    /**
     * Deserializes a pool's state into {@code pool}, which must have no allocations yet.
     *
     * @param first the lowest valid number
     * @param last the highest valid number, unsigned; one below {@code first} if the pool is empty
     * @throws IllegalArgumentException if the state is inconsistent
     * @throws java.nio.BufferUnderflowException if the input is truncated
     */
    static void read(NumberPool pool, long first, long last, ByteBuffer in) {
        var cursors = new long[pool.segments().size()];
        for (int i = 0; i < cursors.length; i++) {
            cursors[i] = in.getLong();
            check(pool.segments().get(i).isCursor(cursors[i]), "invalid cursor " + cursors[i]);
        }
        pool.quarantine().restoreTime(in.getLong());
        pool.restore(CellTree.of(readBranch(pool.taken().root().shift(), in)), cursors, first, last);
        int entries = StateFormat.count(in, MIN_QUARANTINE_ENTRY_SIZE);
        for (int i = 0; i < entries; i++) {
            pool.restore(new Entry(in.getLong(), in.getLong(), in.getLong(), StateFormat.readRequester(in)));
        }
        int holdings = StateFormat.count(in, MIN_HOLDER_SIZE);
        long before = 0;
        for (int i = 0; i < holdings; i++) {
            long number = in.getLong();
            check(i == 0 || Long.compareUnsigned(before, number) < 0, "number is out of order: " + number);
            pool.restore(number, StateFormat.readRequester(in));
            before = number;
        }
    }

    private static CellBranch readBranch(int shift, ByteBuffer in) {
        var branch = new CellBranch(shift);
        long full = in.getLong();
        long mixed = in.getLong();
        check((full & mixed) == 0, "a bitmap subrange is marked as both fully and partially allocated");
        var nodes = new CellNode[Long.bitCount(mixed)];
        for (int i = 0; i < nodes.length; i++) {
            int below = shift - CellNode.PART_BITS;
            nodes[i] = below == CellNode.PART_BITS ? readLeaf(in) : readBranch(below, in);
            check(
                    nodes[i].full != -1 && (nodes[i].full | nodes[i].mixed) != 0,
                    "a bitmap subrange marked as partially allocated is entirely free or entirely allocated");
        }
        branch.restore(full, mixed, nodes);
        return branch;
    }

    private static CellLeaf readLeaf(ByteBuffer in) {
        long full = in.getLong();
        long mixed = in.getLong();
        check((full & mixed) == 0, "a bitmap subrange is marked as both fully and partially allocated");
        var words = new long[Long.bitCount(mixed)];
        for (int i = 0; i < words.length; i++) {
            words[i] = in.getLong();
            check(
                    words[i] != 0 && words[i] != -1,
                    "a bitmap subrange marked as partially allocated is entirely free or entirely allocated");
        }
        var leaf = new CellLeaf();
        leaf.restore(full, mixed, words);
        return leaf;
    }
}
