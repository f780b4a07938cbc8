package io.dunlin.common.pacing;

/**
 * The index of a small set-associative table that networks share, and that evicts when it is full. A new entry takes a free
 * or expired slot of its set, or else the oldest slot of the network that holds the most there. The caller keeps the
 * entries' contents in arrays of its own. Not thread-safe, and does not allocate.
 */
public final class FairSlots {
    /** Stands for no slot, or for no network. */
    public static final int NONE = -1;

    private static final long GOLDEN = 0x9E37_79B9_7F4A_7C15L;
    private static final long FREE = 0;

    private final int ways;
    private final int sets;
    private final long lifetime;
    private final int[] vnis;
    private final long[] keys;
    private final long[] since;

    /** The order in which the slots were written, or {@link #FREE}. All packets of a batch have the same time. */
    private final long[] order;

    private long writes;

    /**
     * Creates an empty index.
     *
     * @param ways the number of slots in a set, which is at most 64 and divides {@code slots}
     * @param lifetime the age at which an entry expires, in the unit of the caller's clock
     */
    public FairSlots(int slots, int ways, long lifetime) {
        this.ways = ways;
        this.sets = slots / ways;
        this.lifetime = lifetime;
        this.vnis = new int[slots];
        this.keys = new long[slots];
        this.since = new long[slots];
        this.order = new long[slots];
    }

    /**
     * Returns the entries that an eviction may choose from, which are those of the networks that hold the most. Bit {@code i}
     * of the result stands for {@code vnis[first + i]}.
     *
     * @param count the number of entries, at most 64
     * @param newcomer the network whose new entry needs the room, and counts as held already, or {@link #NONE}
     * @param tolerance by how many entries a network may trail the largest
     */
    public static long ofLargestNetworks(int[] vnis, int first, int count, int newcomer, int tolerance) {
        int largest = 0;
        long result = 0;
        for (int pass = 0; pass < 2; pass++) { // The first pass only finds the largest holding.
            result = 0;
            for (long left = count == 0 ? 0 : -1L >>> -count; left != 0; ) {
                int vni = vnis[first + Long.numberOfTrailingZeros(left)];
                long entries = ofNetwork(vnis, first, count, vni);
                int held = Long.bitCount(entries) + (vni == newcomer ? 1 : 0);
                largest = Math.max(largest, held);
                result |= held >= largest - tolerance ? entries : 0;
                left &= ~entries;
            }
        }
        return result;
    }

    /** Returns one network's entries, in the form of {@link #ofLargestNetworks}. */
    public static long ofNetwork(int[] vnis, int first, int count, int vni) {
        long entries = 0;
        for (int i = 0; i < count; i++) {
            entries |= vnis[first + i] == vni ? 1L << i : 0;
        }
        return entries;
    }

    /** Returns the slot of a network's key, or {@link #NONE} if it has none or has expired. */
    public int find(int vni, long key, long now) {
        for (int slot = firstSlot(vni, key), end = slot + ways; slot < end; slot++) {
            if (keys[slot] == key && vnis[slot] == vni && isLive(slot, now)) {
                return slot;
            }
        }
        return NONE;
    }

    /** Adds or renews a network's key, and returns its slot. */
    public int put(int vni, long key, long now) {
        int slot = find(vni, key, now);
        if (slot == NONE) {
            slot = vacate(firstSlot(vni, key), vni, now);
        }
        vnis[slot] = vni;
        keys[slot] = key;
        since[slot] = now;
        order[slot] = ++writes;
        return slot;
    }

    /** Adds an entry that has no key, and returns its slot. */
    public int add(int vni, long now) {
        return put(vni, writes, now);
    }

    /** Returns whether a slot has an entry that has not expired. */
    public boolean isLive(int slot, long now) {
        return order[slot] != FREE && now - since[slot] < lifetime;
    }

    public void free(int slot) {
        order[slot] = FREE;
    }

    private int firstSlot(int vni, long key) {
        long hash = (key + vni * GOLDEN) * GOLDEN >>> Integer.SIZE;
        return (int) (hash * sets >>> Integer.SIZE) * ways;
    }

    private int vacate(int first, int newcomer, long now) {
        for (int slot = first; slot < first + ways; slot++) {
            if (!isLive(slot, now)) {
                return slot;
            }
        }
        int oldest = NONE;
        for (long left = ofLargestNetworks(vnis, first, ways, newcomer, 0); left != 0; left &= left - 1) {
            int slot = first + Long.numberOfTrailingZeros(left);
            oldest = oldest == NONE || order[slot] < order[oldest] ? slot : oldest;
        }
        return oldest;
    }
}
