package io.dunlin.ipam;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An inner node of the {@link CellTree} allocation bitmap. It has a child node for each subrange that is partially
 * allocated. The node caches the length of its longest free range until it is modified.
 */
final class CellBranch extends CellNode {
    private static final CellNode[] NO_NODES = {};
    private final int shift;
    private CellNode[] children = NO_NODES;
    /**
     * The cached lengths of three free ranges in this node: the one at its start, the longest one, and the one at its
     * end. They are computed lazily, and the cache is reset to null when the node is modified.
     */
    private @Nullable FreeRuns cachedRuns;

    CellBranch(int shift) {
        this.shift = shift;
    }

    @Override
    int shift() {
        return shift;
    }

    @Override
    void take(long first, long last) {
        cachedRuns = null;
        super.take(first, last);
    }

    @Override
    void free(long first, long last) {
        cachedRuns = null;
        super.free(first, last);
    }

    /** Creates a child node whose whole range is free. */
    private CellNode newChild() {
        return shift == 2 * PART_BITS ? new CellLeaf() : new CellBranch(shift - PART_BITS);
    }

    @Override
    long nextFreeIn(int part, long from) {
        return children[packedIndex(part)].nextFree(from);
    }

    @Override
    long nextTakenIn(int part, long from) {
        return children[packedIndex(part)].nextTaken(from);
    }

    @Override
    long countIn(int part, long first, long last) {
        return children[packedIndex(part)].count(first, last);
    }

    @Override
    void insert(int part, boolean isTaken) {
        CellNode node = newChild();
        node.full = isTaken ? -1L : 0;
        int place = packedIndex(part);
        var longer = Arrays.copyOf(children, children.length + 1);
        System.arraycopy(children, place, longer, place + 1, children.length - place);
        longer[place] = node;
        children = longer;
    }

    @Override
    void drop(long parts) {
        if (parts == 0) {
            return;
        }
        int first = Long.bitCount(mixed & lower(Long.numberOfTrailingZeros(parts)));
        int count = Long.bitCount(parts); // the child nodes to remove are always adjacent in the array
        var shorter = Arrays.copyOf(children, children.length - count);
        System.arraycopy(children, first + count, shorter, first, shorter.length - first);
        children = shorter;
    }

    @Override
    void takeIn(int part, long first, long last) {
        children[packedIndex(part)].take(first, last);
    }

    @Override
    void freeIn(int part, long first, long last) {
        children[packedIndex(part)].free(first, last);
    }

    @Override
    boolean isFull(int part) {
        return children[packedIndex(part)].full == -1L;
    }

    @Override
    boolean isEmpty(int part) {
        CellNode node = children[packedIndex(part)];
        return (node.full | node.mixed) == 0;
    }

    @Override
    void runsIn(int part, long first, long last, FreeRuns runs) {
        CellNode node = children[packedIndex(part)];
        if (first == 0 && last == lastOfPart() && node instanceof CellBranch branch) {
            branch.appendRuns(runs);
        } else {
            node.runs(first, last, runs);
        }
    }

    private void appendRuns(FreeRuns runs) {
        FreeRuns own = cachedRuns;
        if (own == null) {
            own = new FreeRuns();
            runs(0, ((long) PARTS << shift) - 1, own);
            cachedRuns = own;
        }
        runs.mixed(own.leading(), own.longest(), own.trailing());
    }

    /** Returns the child nodes, one for each partially allocated subrange. The array must not be modified. */
    CellNode[] children() {
        return children;
    }

    /** Sets the node's contents during deserialization. */
    void restore(long fullParts, long mixedParts, CellNode[] mixedNodes) {
        full = fullParts;
        mixed = mixedParts;
        children = mixedNodes;
    }
}
