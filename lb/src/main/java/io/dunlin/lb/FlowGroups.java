package io.dunlin.lb;

import io.dunlin.vxlan.wire.Memory;

/**
 * The flow records of one flow table shard, stored in hash buckets (groups) of {@value #SIZE} records and hashed by the
 * client's address and port. Each record has an 8-bit tag taken from the hash. A lookup reads the group's tags, which
 * are compact enough to stay in the CPU cache, and then only the matching record. That costs one cache miss, whereas a
 * separate index would cost two. If a group is full, the new record becomes an <em>overflow record</em>: it is stored
 * in the next group with a free slot, searching from the previous overflow record, and gets a tag that no lookup
 * matches.
 *
 * <p>Overflowing into the adjacent group, as other bucketized hash tables do, would cause clustering. The hash covers
 * only the client, so that both directions find the same record. A client that contacts a thousand services from one
 * port would therefore fill sixty consecutive groups. Other clients' flows in those groups would overflow too, and each
 * new flow of that client would have to scan all sixty groups.
 *
 * <p>Guarded by the shard's lock.
 */
final class FlowGroups {
    private static final int SIZE = 16;

    /** The lowest tag derived from a hash. Lower values are reserved for free slots and overflow records. */
    private static final int FIRST_TAG = 2;

    private static final int FREE = 0;
    private static final int OVERFLOW = 1;

    private static final long LOWEST_BITS = 0x0101_0101_0101_0101L;
    private static final long HIGHEST_BITS = 0x8080_8080_8080_8080L;

    /** The match bitmask that selects only the last slot of a bucket. */
    private static final long LAST = 1L << 60;

    private final int count;
    /** The 8-bit hash tags of all slots, packed eight per {@code long}, with two {@code long}s per bucket. */
    private final long[] tags;

    private final Memory records;

    /** The index of the bucket in which the most recent overflow record was stored. */
    private int overflowCursor;

    /**
     * Allocates empty hash buckets.
     *
     * @param count the number of buckets
     * @throws OutOfMemoryError if the buckets cannot be allocated
     */
    FlowGroups(int count, FlowMemory memory) {
        this.count = count;
        tags = memory.allocateWords(2 * count);
        records = memory.allocate(count * SIZE * FlowRecord.BYTES);
    }

    /** Returns the number of buckets needed to hold the given number of flow records with few bucket overflows. */
    static int countFor(int records) {
        return (records + SIZE - 1) / SIZE * 4 / 3 + 1;
    }

    int count() {
        return count;
    }

    /** Returns the number of flow records above which bucket overflows become frequent and the table should grow. */
    int growThreshold() {
        return capacity() / 4 * 3;
    }

    /** Returns the total number of slots for flow records. */
    int capacity() {
        return count * SIZE;
    }

    Memory records() {
        return records;
    }

    /** Returns the index of the bucket that a hash maps to. */
    int group(long hash) {
        return (int) ((hash >>> 8 & 0xffff_ffffL) * count >>> 32);
    }

    /**
     * Returns a bitmask of the bucket's slots whose tag matches the hash, to be decoded with {@link #first}. The result
     * may contain a few false positives, and does not cover overflow records.
     */
    long candidates(int group, long hash) {
        return tagged(group, tag(hash));
    }

    /**
     * Returns the index of the first flow record whose tag matches the hash, or of an arbitrary record in the same
     * bucket if no tag matches. Used for prefetching.
     */
    int likely(long hash) {
        int group = group(hash);
        return first(group, candidates(group, hash) | LAST);
    }

    /**
     * Returns the index of the first flow record selected by a match bitmask. To advance to the next match, clear the
     * lowest set bit: {@code set & set - 1}.
     */
    static int first(int group, long set) {
        int bit = Long.numberOfTrailingZeros(set);
        return group * SIZE + (bit >>> 3) + ((bit & 4) << 1);
    }

    /**
     * Allocates a slot for a flow record, in the bucket that the hash maps to if possible, and returns the slot's
     * index. At least one slot in the table must be free.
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
            overflowCursor = overflowCursor + 1 < count ? overflowCursor + 1 : 0;
            free = tagged(overflowCursor, FREE);
        } while (free == 0);
        int record = first(overflowCursor, free);
        setTag(record, OVERFLOW);
        return record;
    }

    void free(int record) {
        setTag(record, FREE);
    }

    boolean isOverflow(int record) {
        return tag(record) == OVERFLOW;
    }

    private static int tag(long hash) {
        return Math.max((int) hash & 0xff, FIRST_TAG);
    }

    /**
     * Returns a bitmask of the bucket's slots that have the given tag. Bit 8n represents slot n, and bit 8n + 4
     * represents slot 8 + n. Slots after a true match may be false positives.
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
