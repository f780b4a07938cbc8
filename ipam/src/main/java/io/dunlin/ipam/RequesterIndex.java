package io.dunlin.ipam;

import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/**
 * Maps the name of each requester to the single number allocated to it. This is a chained hash table whose entries are
 * packed into one byte array: {@code next (4) │ number (8) │ length (1) │ name}. With sixteen million requesters and
 * 20-byte names, an entry takes about 50 bytes, compared with 150 in a {@code HashMap}.
 *
 * <p>Names are untrusted, so an attacker can force any number of them into one bucket. A bucket therefore holds at most
 * {@value #MAX_CHAIN_LENGTH} entries, a limit that ordinary names never reach, and further names overflow into a sorted
 * tree. A keyed hash would also work, but there is no source for a secret key, because the allocator's state must
 * depend only on the commands applied.
 */
final class RequesterIndex {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final int CELL_OFFSET = Integer.BYTES;
    private static final int LENGTH_OFFSET = CELL_OFFSET + Long.BYTES;
    private static final int NAME_OFFSET = LENGTH_OFFSET + 1;

    /**
     * The maximum length of a hash chain. With sixteen million buckets and a load factor of 0.5, the probability that
     * any chain reaches this length by chance is 1 in 10<sup>12</sup>.
     */
    static final int MAX_CHAIN_LENGTH = 16;

    /** The initial number of hash buckets. It is small because most pools have few or no named requesters. */
    private static final int MIN_BUCKETS = 2;
    /**
     * A read-only bucket array shared by all empty indexes. An index allocates its own array when its first entry is
     * added.
     */
    private static final int[] NO_BUCKETS = new int[1];
    /** The maximum size of the entry array in bytes, including the gaps left by removed entries. */
    private static final int MAX_ENTRY_BYTES = Integer.MAX_VALUE - 64;

    /**
     * The size threshold for using free lists, in bytes. An entry array larger than this reuses the space of removed
     * entries through free lists. For smaller arrays, compaction is cheaper.
     */
    private static final int FREE_LIST_THRESHOLD = 1 << 16;

    private static final byte[] NO_BYTES = {};
    private static final int[] NONE_REUSABLE = {};
    private static final int NO_ENTRY = -1;

    /** For each bucket, the offset of its first entry plus one, or 0 if it is empty. */
    private int[] buckets = NO_BUCKETS;

    private byte[] entries = NO_BYTES;
    private int end;
    /** The number of bytes below {@link #end} that belong to removed entries. */
    private int removedBytes;

    /**
     * The free lists of removed hash table entries, indexed by name length. Each element is the offset of the list's
     * first entry plus one. Without free lists, a large index with high churn would be compacted repeatedly.
     */
    private int[] freeLists = NONE_REUSABLE;

    /** The overflow map from requester name to allocated number, for names whose hash bucket was full. */
    private NavigableMap<byte[], Long> overflow = Collections.emptyNavigableMap();

    private int size;
    /**
     * The set of numbers that are allocated to named requesters. An anonymous requester must not release these numbers.
     */
    private final CellTree cells;

    RequesterIndex(int bits) {
        this.cells = new CellTree(bits);
    }

    int size() {
        return size;
    }

    boolean isHeld(long cell) {
        return cells.isTaken(cell);
    }

    long count(long first, long last) {
        return cells.count(first, last);
    }

    /** Returns the number allocated to the named requester, or {@link CellTree#NONE} if there is none. */
    long find(byte[] name) {
        for (int entry = first(bucketOf(name)); entry != NO_ENTRY; entry = next(entry)) {
            if (isNamed(entry, name)) {
                return cellAt(entry);
            }
        }
        return overflow.isEmpty() ? CellTree.NONE : overflow.getOrDefault(name, CellTree.NONE);
    }

    boolean hasCapacityFor(byte[] name) {
        return (long) end - removedBytes + NAME_OFFSET + name.length <= MAX_ENTRY_BYTES;
    }

    /**
     * Records that a number is allocated to the named requester. Neither the name nor the number may already be in the
     * index.
     */
    void put(byte[] name, long cell) {
        if (2L * (size + 1) > buckets.length) {
            grow();
        }
        int bucket = bucketOf(name);
        if (isFull(bucket)) {
            if (overflow.isEmpty()) {
                overflow = new TreeMap<>(Arrays::compare);
            }
            overflow.put(name.clone(), cell);
        } else {
            // may compact the entry array, which changes the offsets of all other entries
            int entry = append(name, cell);
            link(bucket, entry);
        }
        size++;
        cells.take(cell);
    }

    private boolean isFull(int bucket) {
        int count = 0;
        for (int entry = first(bucket); entry != NO_ENTRY; entry = next(entry)) {
            count++;
        }
        return count >= MAX_CHAIN_LENGTH;
    }

    /** Removes the entry of a requester, which must be in the index. */
    void remove(byte[] name) {
        size--;
        int bucket = bucketOf(name);
        int before = NO_ENTRY;
        for (int entry = first(bucket); entry != NO_ENTRY; entry = next(entry)) {
            if (isNamed(entry, name)) {
                cells.free(cellAt(entry));
                unlink(bucket, before, entry);
                drop(entry);
                return;
            }
            before = entry;
        }
        cells.free(Objects.requireNonNull(overflow.remove(name)));
    }

    private void unlink(int bucket, int before, int entry) {
        int next = (int) INT.get(entries, entry);
        if (before == NO_ENTRY) {
            buckets[bucket] = next;
        } else {
            INT.set(entries, before, next);
        }
    }

    /** Makes the space of an unlinked entry available for reuse. */
    private void drop(int entry) {
        removedBytes += NAME_OFFSET + lengthAt(entry);
        if (end > FREE_LIST_THRESHOLD) {
            if (freeLists.length == 0) {
                freeLists = new int[Requester.MAX_BYTES + 1];
            }
            int length = lengthAt(entry);
            INT.set(entries, entry, freeLists[length]);
            freeLists[length] = entry + 1;
        }
        if (removedBytes > end / 2 && end > MIN_BUCKETS * NAME_OFFSET) {
            compact(end - removedBytes);
        }
    }

    private int bucketOf(byte[] name) {
        return hash(name, 0, name.length) & buckets.length - 1;
    }

    private int first(int bucket) {
        return buckets[bucket] - 1;
    }

    private int next(int entry) {
        return (int) INT.get(entries, entry) - 1;
    }

    private void link(int bucket, int entry) {
        INT.set(entries, entry, buckets[bucket]);
        buckets[bucket] = entry + 1;
    }

    private long cellAt(int entry) {
        return (long) LONG.get(entries, entry + CELL_OFFSET);
    }

    private int lengthAt(int entry) {
        return entries[entry + LENGTH_OFFSET] & 0xff;
    }

    private boolean isNamed(int entry, byte[] name) {
        int begin = entry + NAME_OFFSET;
        return lengthAt(entry) == name.length
                && Arrays.equals(entries, begin, begin + name.length, name, 0, name.length);
    }

    private static int hash(byte[] bytes, int from, int to) {
        int length = to - from;
        long hash = length;
        int offset = from;
        for (; to - offset >= Long.BYTES; offset += Long.BYTES) {
            hash = mix(hash, (long) LONG.get(bytes, offset));
        }
        long rest = 0;
        for (; offset < to; offset++) {
            rest = rest << Byte.SIZE | bytes[offset] & 0xff;
        }
        return (int) mix(hash, rest);
    }

    static long mix(long hash, long word) {
        long product = (hash ^ word) * 0x9E37_79B9_7F4A_7C15L;
        return product ^ product >>> 32;
    }

    /**
     * Doubles the number of buckets. Entries are rehashed in array order rather than bucket order, to avoid a cache
     * miss per entry.
     */
    private void grow() {
        if (removedBytes > 0) {
            compact(entries.length);
        }
        buckets = new int[Math.max(2 * buckets.length, MIN_BUCKETS)];
        for (int entry = 0; entry < end; entry += NAME_OFFSET + lengthAt(entry)) {
            int begin = entry + NAME_OFFSET;
            link(hash(entries, begin, begin + lengthAt(entry)) & buckets.length - 1, entry);
        }
    }

    private int append(byte[] name, long cell) {
        int length = NAME_OFFSET + name.length;
        if (freeLists.length > 0 && freeLists[name.length] != 0) {
            int entry = freeLists[name.length] - 1;
            freeLists[name.length] = (int) INT.get(entries, entry);
            removedBytes -= length;
            write(entry, name, cell);
            return entry;
        }
        if ((long) end + length > entries.length) {
            long desired = Math.min((long) (end - removedBytes) * 5 / 4 + length, MAX_ENTRY_BYTES);
            if (removedBytes > 0) {
                compact((int) desired);
            } else {
                entries = Arrays.copyOf(entries, (int) desired);
            }
        }
        int entry = end;
        write(entry, name, cell);
        end += length;
        return entry;
    }

    private void write(int entry, byte[] name, long cell) {
        LONG.set(entries, entry + CELL_OFFSET, cell);
        entries[entry + LENGTH_OFFSET] = (byte) name.length;
        System.arraycopy(name, 0, entries, entry + NAME_OFFSET, name.length);
    }

    /** Copies the entries in bucket order into a new array of the given length, omitting the gaps. */
    private void compact(int length) {
        var moved = new byte[length];
        int to = 0;
        for (int bucket = 0; bucket < buckets.length; bucket++) {
            int entry = first(bucket);
            if (entry != NO_ENTRY) {
                buckets[bucket] = to + 1;
            }
            while (entry != NO_ENTRY) {
                int bytes = NAME_OFFSET + lengthAt(entry);
                System.arraycopy(entries, entry, moved, to, bytes);
                entry = next(entry);
                INT.set(moved, to, entry == NO_ENTRY ? 0 : to + bytes + 1);
                to += bytes;
            }
        }
        entries = moved;
        end = to;
        removedBytes = 0;
        freeLists = NONE_REUSABLE;
    }

    /** Passes each requester and its number to the action, in no particular order. */
    void forEach(ObjLongConsumer<Requester> action) {
        overflow.forEach((name, cell) -> action.accept(Requester.ofUtf8(name), cell));
        for (int bucket = 0; bucket < buckets.length; bucket++) {
            for (int entry = first(bucket); entry != NO_ENTRY; entry = next(entry)) {
                int name = entry + NAME_OFFSET;
                action.accept(
                        Requester.ofUtf8(Arrays.copyOfRange(entries, name, name + lengthAt(entry))), cellAt(entry));
            }
        }
    }

    /**
     * Writes all entries, sorted by allocated number. Each is written as number (8 bytes), name length (1 byte) and
     * name.
     */
    void writeTo(DataOutputStream out) throws IOException {
        var names = new ArrayList<>(overflow.keySet());
        var byCell = new long[size];
        int count = 0;
        for (byte[] name : names) {
            byCell[count++] = signed(Objects.requireNonNull(overflow.get(name)));
        }
        for (int bucket = 0; bucket < buckets.length; bucket++) {
            for (int entry = first(bucket); entry != NO_ENTRY; entry = next(entry)) {
                byCell[count++] = signed(cellAt(entry));
            }
        }
        Arrays.sort(byCell);
        // The location of each number's entry, in sorted order. A non-negative value is an offset in the entry array. A
        // negative value is the bitwise complement of an index into the list of overflow names.
        var where = new int[size];
        for (int i = 0; i < names.size(); i++) {
            long cell = Objects.requireNonNull(overflow.get(names.get(i)));
            where[Arrays.binarySearch(byCell, signed(cell))] = ~i;
        }
        for (int bucket = 0; bucket < buckets.length; bucket++) {
            for (int entry = first(bucket); entry != NO_ENTRY; entry = next(entry)) {
                where[Arrays.binarySearch(byCell, signed(cellAt(entry)))] = entry;
            }
        }
        for (int i = 0; i < size; i++) {
            if (where[i] >= 0) {
                out.write(entries, where[i] + CELL_OFFSET, NAME_OFFSET - CELL_OFFSET + lengthAt(where[i]));
            } else {
                byte[] name = names.get(~where[i]);
                out.writeLong(signed(byCell[i]));
                out.writeByte(name.length);
                out.write(name);
            }
        }
    }

    /** Flips the sign bit, so that signed comparison gives the unsigned order. */
    private static long signed(long cell) {
        return cell ^ Long.MIN_VALUE;
    }
}
