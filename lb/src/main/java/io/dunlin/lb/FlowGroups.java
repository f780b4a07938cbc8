package io.dunlin.lb;

import io.dunlin.vxlan.wire.Memory;

/**
 * The flow records of a shard, placed by the hash of the client in groups of {@value #SIZE}. Each record has an 8-bit
 * tag taken from the hash. A lookup reads the group's tags, which are compact enough to stay in the CPU cache, and then
 * only the matching record. That costs one cache miss, whereas a separate index would cost two. A record whose group is
 * full is a <em>stray</em>: it is stored in the next group with free space after that of the previous stray, with a tag
 * that no lookup matches.
 *
 * <p>Probing the adjacent group, as other grouped hash tables do, or storing strays there would not work well. The hash
 * covers only the client, so that both directions find the same record, and a client that contacts a thousand services
 * from one port would fill sixty consecutive groups. Other clients' flows in those groups would become strays too, and
 * each new flow of that client would have to scan all of them.
 *
 * <p>Guarded by the shard's lock.
 */
final class FlowGroups {
    private static final int SIZE = 16;

    /** The lowest tag derived from a hash. Lower values are reserved. */
    private static final int FIRST_TAG = 2;

    private static final int FREE = 0;
    private static final int STRAY = 1;

    private static final long LOWEST_BITS = 0x0101_0101_0101_0101L;
    private static final long HIGHEST_BITS = 0x8080_8080_8080_8080L;

    /** The bit set that contains only the last record of a group. */
    private static final long LAST = 1L << 60;

    private final int count;
    /** The tags: two words per group, with eight tags per word. */
    private final long[] tags;

    private final Memory records;

    /** The group that received the most recent stray. */
    private int strays;

    /**
     * Allocates empty groups.
     *
     * @param count the number of groups
     * @throws OutOfMemoryError if the groups cannot be allocated
     */
    FlowGroups(int count, FlowMemory memory) {
        this.count = count;
        tags = memory.allocateWords(2 * count);
        records = memory.allocate(count * SIZE * FlowRecord.BYTES);
    }

    /** Returns the number of groups needed to hold the given number of records with few strays. */
    static int countFor(int records) {
        return (records + SIZE - 1) / SIZE * 4 / 3 + 1;
    }

    int count() {
        return count;
    }

    /** Returns the number of records above which strays become frequent. */
    int growThreshold() {
        return capacity() / 4 * 3;
    }

    /** Returns the number of record slots. */
    int capacity() {
        return count * SIZE;
    }

    Memory records() {
        return records;
    }

    /** Returns the home group of a hash. */
    int group(long hash) {
        return (int) ((hash >>> 8 & 0xffff_ffffL) * count >>> 32);
    }

    /**
     * Returns the group's records whose tag matches the hash, as a bit set for {@link #first}. The set contains every
     * match that is not a stray, and may contain a few false positives.
     */
    long candidates(int group, long hash) {
        return tagged(group, tag(hash));
    }

    /** Returns the record that most likely has the hash, or an arbitrary record of its group if no tag matches. */
    int likely(long hash) {
        int group = group(hash);
        return first(group, candidates(group, hash) | LAST);
    }

    /** Returns the first record of a bit set. The remaining records are {@code set & set - 1}. */
    static int first(int group, long set) {
        int bit = Long.numberOfTrailingZeros(set);
        return group * SIZE + (bit >>> 3) + ((bit & 4) << 1);
    }

    /**
     * Claims a free slot, in the hash's home group if possible, and returns its record number. At least one slot must
     * be free.
     */
    int claim(long hash) {
        int group = group(hash);
        long free = tagged(group, FREE);
        if (free != 0) {
            int record = first(group, free);
            setTag(record, tag(hash));
            return record;
        }
        do {
            strays = strays + 1 < count ? strays + 1 : 0;
            free = tagged(strays, FREE);
        } while (free == 0);
        int record = first(strays, free);
        setTag(record, STRAY);
        return record;
    }

    void free(int record) {
        setTag(record, FREE);
    }

    boolean isStray(int record) {
        return tag(record) == STRAY;
    }

    private static int tag(long hash) {
        return Math.max((int) hash & 0xff, FIRST_TAG);
    }

    /**
     * Returns the bit set of the group's records with the given tag. Bit 8n represents record n, and bit 8n + 4
     * represents record 8 + n. Records that follow a match may be false positives.
     */
    private long tagged(int group, int tag) {
        long pattern = tag * LOWEST_BITS;
        return zeroBytes(tags[2 * group] ^ pattern) >>> 7 | zeroBytes(tags[2 * group + 1] ^ pattern) >>> 3;
    }

    private static long zeroBytes(long bytes) {
        return bytes - LOWEST_BITS & ~bytes & HIGHEST_BITS;
    }

    private int tag(int record) {
        return (int) (tags[record >>> 3] >>> shift(record)) & 0xff;
    }

    private void setTag(int record, int tag) {
        long others = tags[record >>> 3] & ~(0xffL << shift(record));
        tags[record >>> 3] = others | (long) tag << shift(record);
    }

    private static int shift(int record) {
        return (record & 7) * 8;
    }
}
