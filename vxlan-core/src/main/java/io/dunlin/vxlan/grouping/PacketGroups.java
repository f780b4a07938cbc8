package io.dunlin.vxlan.grouping;

/**
 * Orders packets so that those with the same key are neighbors. Packets with the same key keep their order, and groups follow
 * the order of their first packets. Keys are hashed, so one pair of keys in a thousand shares a group.
 *
 * <p>Not thread-safe. Does not allocate.
 */
public final class PacketGroups {
    /** The number of packets that can be ordered at once. */
    public static final int CAPACITY = 256;

    private static final int BUCKET_BITS = 10;
    private static final int NONE = 0;

    // Entries are numbered from 1, in the order of their addition.
    private final int[] packets = new int[CAPACITY + 1];
    private final char[] successors = new char[CAPACITY + 1];
    private final char[] lastOfBucket = new char[1 << BUCKET_BITS];
    private int entries;

    private final char[] firstOfGroup = new char[CAPACITY];
    private final char[] bucketOfGroup = new char[CAPACITY];
    private int groups;

    private final int[] ordered = new int[CAPACITY];

    /** Adds a packet by its index. The caller must {@link #drain} this object when it {@link #isFull}. */
    public void add(long key, int packet) {
        int bucket = (int) (key * 0x9e37_79b9_7f4a_7c15L >>> Long.SIZE - BUCKET_BITS); // Fibonacci hashing
        char entry = (char) ++entries;
        packets[entry] = packet;
        successors[entry] = NONE;
        int last = lastOfBucket[bucket];
        if (last == NONE) {
            firstOfGroup[groups] = entry;
            bucketOfGroup[groups++] = (char) bucket;
        } else {
            successors[last] = entry;
        }
        lastOfBucket[bucket] = entry;
    }

    public boolean isFull() {
        return entries == CAPACITY;
    }

    /** Removes all packets, and returns their number. Until the next call, {@link #packet} has their new order. */
    public int drain() {
        int count = 0;
        for (int group = 0; group < groups; group++) {
            lastOfBucket[bucketOfGroup[group]] = NONE;
            for (int entry = firstOfGroup[group]; entry != NONE; entry = successors[entry]) {
                ordered[count++] = packets[entry];
            }
        }
        groups = 0;
        entries = 0;
        return count;
    }

    /** Returns the index of the packet that the last {@link #drain} has put at a position. */
    public int packet(int position) {
        return ordered[position];
    }
}
