package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from (scope, 128-bit address) to a value. It is designed for tables of a million entries that one
 * thread reads for every packet while another occasionally updates them. A scope is a VNI, or 0.
 *
 * <p>The map is an extendible hash table of address blocks. The 64 addresses that differ only in their low six bits
 * form a block and share a slot: a bitmap records which are present, and their values are stored contiguously. Address
 * pools allocate sequentially, so a million addresses occupy 16,000 slots, which stay in the CPU caches. Addresses
 * scattered over a /64 need one slot each, about 100 bytes. The high bits of a block's hash select one of 2^depth
 * directory entries, each pointing to a page of up to {@value #SLOTS} slots with linear probing. An update copies only
 * the directory and the pages it touches: about 30 KB at a million entries.
 *
 * <p>Rejected alternatives: one slot per address misses the cache on almost every lookup at a million entries (16 to 20
 * times slower than with ten entries; see {@code ForwardingTableBenchmark}); a flat table must be copied in full on
 * every update; a trie needs three to five dependent loads per lookup.
 *
 * <p>Any thread may read a safely published map. Updates are made by a single thread through an {@link Edit}.
 */
public final class AddressMap<V> {
    private static final int SLOTS = 256;
    /**
     * The maximum depth of the extendible hash table. At this depth, a full page is enlarged instead of split. This
     * prevents crafted hash collisions from growing the page directory without bound.
     */
    private static final int MAX_DEPTH = 20;

    private static final int BLOCK_BITS = 6; // a 64-bit bitmap covers 2^6 addresses

    /**
     * The index of the 64-bit word that stores the scope in a hash slot's key. The low 32 bits hold the scope (a VNI or
     * 0). The high 32 bits hold the slot's start index in the value array.
     */
    private static final int SCOPE = 0;

    private static final int HIGH = 1;
    private static final int LOW = 2;
    private static final int PRESENT = 3;
    private static final int WIDTH = 4;

    private static final AddressMap<?> EMPTY = new AddressMap<>(new Page[] {new Page(0, SLOTS, 0, new Object())}, 0, 0);

    private final Page[] directory;
    private final int depth;
    private final int size;

    private AddressMap(Page[] directory, int depth, int size) {
        this.directory = directory;
        this.depth = depth;
        this.size = size;
    }

    @SuppressWarnings("unchecked") // the empty map holds no values
    public static <V> AddressMap<V> empty() {
        return (AddressMap<V>) EMPTY;
    }

    /** Returns the number of entries. */
    public int size() {
        return size;
    }

    /** Returns the value for the address, or null if there is none. */
    @SuppressWarnings("unchecked") // values are only stored through an Edit<V>
    public @Nullable V get(int scope, long high, long low) {
        long hash = hash(scope, high, low >>> BLOCK_BITS);
        return (V) directory[directoryIndex(hash, depth)].get(scope, high, low, hash);
    }

    /** Returns an editor that builds a modified copy of this map. This map is not changed. */
    public Edit<V> edit() {
        return new Edit<>(this);
    }

    /** Passes each value to the action once, in no particular order. */
    @SuppressWarnings("unchecked") // values are only stored through an Edit<V>
    public void forEach(Consumer<? super V> action) {
        Page last = null;
        for (Page page : directory) {
            // Visit each hash page only once. The page directory may point to a page several times, but those pointers
            // are always adjacent.
            if (page != last) {
                for (int i = 0; i < page.count; i++) {
                    action.accept((V) Objects.requireNonNull(page.values[i]));
                }
            }
            last = page;
        }
    }

    /** Passes each entry of one scope to the action, in no particular order. */
    @SuppressWarnings("unchecked") // values are only stored through an Edit<V>
    public void forEachIn(int scope, BiConsumer<IpAddress, ? super V> action) {
        Page last = null;
        for (Page page : directory) {
            if (page != last) {
                page.forEachIn(scope, (address, value) -> action.accept(address, (V) value));
            }
            last = page;
        }
    }

    private static int directoryIndex(long hash, int depth) {
        return (int) (hash >>> 1 >>> (63 - depth)); // two shifts, because Java treats a shift by 64 as a shift by 0
    }

    private static long hash(int scope, long high, long block) {
        long hash = block * 0x9E37_79B9_7F4A_7C15L
                ^ Long.rotateLeft(high * 0xC2B2_AE3D_27D4_EB4FL, 31)
                ^ scope * 0x1656_67B1_9E37_79F9L;
        hash = (hash ^ hash >>> 32) * 0xD6E8_FEB8_6659_FD93L;
        return hash ^ hash >>> 29;
    }

    /**
     * A page (bucket) of the extendible hash table. Each hash slot holds one block of 64 consecutive addresses. Pages
     * are copy-on-write: only the {@link Edit} that created a page may modify it, and only until that edit is
     * committed.
     */
    private static final class Page {
        private final int depth;
        private final Object owner;
        private final long[] keys;
        private int usedSlots;

        /**
         * The values of this hash page. The values of each hash slot are contiguous, start at the index returned by
         * {@link #first}, and are sorted by address.
         */
        private @Nullable Object[] values;

        private int count;

        Page(int depth, int slots, int values, Object owner) {
            this.depth = depth;
            this.owner = owner;
            this.keys = new long[slots * WIDTH];
            this.values = new Object[values];
        }

        private Page(Page page, Object owner) {
            this.depth = page.depth;
            this.owner = owner;
            this.keys = page.keys.clone();
            this.usedSlots = page.usedSlots;
            this.values = Arrays.copyOf(page.values, page.count + 1);
            this.count = page.count;
        }

        @SuppressWarnings("ReferenceEquality") // owners are compared by identity
        Page ownedBy(Object edit) {
            return owner == edit ? this : new Page(this, edit);
        }

        int slots() {
            return keys.length / WIDTH;
        }

        void forEachIn(int scope, BiConsumer<IpAddress, Object> action) {
            for (int slot = 0; slot < slots(); slot++) {
                int key = slot * WIDTH;
                long present = (int) keys[key + SCOPE] == scope ? keys[key + PRESENT] : 0;
                for (int index = first(slot); present != 0; present &= present - 1) {
                    long low = keys[key + LOW] << BLOCK_BITS | Long.numberOfTrailingZeros(present);
                    action.accept(new IpAddress(keys[key + HIGH], low), Objects.requireNonNull(values[index++]));
                }
            }
        }

        boolean isFull() {
            return usedSlots >= slots() / 2;
        }

        @Nullable
        Object get(int scope, long high, long low, long hash) {
            int slot = find(scope, high, low, hash);
            if (slot < 0) {
                return null;
            }
            long present = keys[slot * WIDTH + PRESENT];
            return (present & bit(low)) == 0 ? null : values[first(slot) + rank(present, low)];
        }

        /**
         * Returns the index of the hash slot for the 64-address block that contains the address. If the block is
         * absent, returns the bitwise complement of the insertion point.
         */
        int find(int scope, long high, long low, long hash) {
            long block = low >>> BLOCK_BITS;
            int mask = slots() - 1;
            int slot = (int) hash & mask;
            while (!isFree(slot)) {
                int key = slot * WIDTH;
                if (keys[key + LOW] == block && keys[key + HIGH] == high && (int) keys[key + SCOPE] == scope) {
                    return slot;
                }
                slot = slot + 1 & mask;
            }
            return ~slot;
        }

        /** Initializes a free hash slot for a new block of 64 addresses. The caller must call {@link #put} next. */
        void insert(int free, int scope, long high, long low) {
            int key = free * WIDTH;
            keys[key + SCOPE] = (long) count << Integer.SIZE | Integer.toUnsignedLong(scope);
            keys[key + HIGH] = high;
            keys[key + LOW] = low >>> BLOCK_BITS;
            usedSlots++;
        }

        /**
         * Stores the value for an address in the given hash slot.
         *
         * @return true if the address was added, or false if its value was replaced
         */
        boolean put(int slot, long low, Object value) {
            long present = keys[slot * WIDTH + PRESENT];
            int index = first(slot) + rank(present, low);
            boolean added = (present & bit(low)) == 0;
            if (added) {
                if (count == values.length) {
                    values = Arrays.copyOf(values, count + count / 2 + 1);
                }
                System.arraycopy(values, index, values, index + 1, count - index);
                count++;
                keys[slot * WIDTH + PRESENT] = present | bit(low);
                shiftValueIndexes(slot, 1);
            }
            values[index] = value;
            return added;
        }

        /** Removes an address, which must be present. */
        void remove(int slot, long low) {
            long present = keys[slot * WIDTH + PRESENT];
            int index = first(slot) + rank(present, low);
            System.arraycopy(values, index + 1, values, index, count - index - 1);
            values[--count] = null;
            shiftValueIndexes(slot, -1);
            if (present == bit(low)) {
                free(slot);
            } else {
                keys[slot * WIDTH + PRESENT] = present & ~bit(low);
            }
        }

        /**
         * Adjusts each hash slot's start index into the value array. Called after an insertion or removal in the given
         * slot has shifted the subsequent values.
         */
        private void shiftValueIndexes(int slot, int by) {
            long first = first(slot);
            for (int key = 0; key < keys.length; key += WIDTH) {
                if (keys[key + PRESENT] != 0 && keys[key + SCOPE] >>> Integer.SIZE > first) {
                    keys[key + SCOPE] += (long) by << Integer.SIZE;
                }
            }
        }

        /** Frees an empty slot using backward-shift deletion, so that no tombstones are needed. */
        private void free(int slot) {
            int mask = slots() - 1;
            int hole = slot;
            for (int next = hole + 1 & mask; !isFree(next); next = next + 1 & mask) {
                int home = (int) hashOf(next) & mask;
                boolean reachesHole = (next - home & mask) >= (next - hole & mask);
                if (reachesHole) {
                    System.arraycopy(keys, next * WIDTH, keys, hole * WIDTH, WIDTH);
                    hole = next;
                }
            }
            keys[hole * WIDTH + PRESENT] = 0;
            usedSlots--;
        }

        /** Copies the addresses and values of a hash slot to another hash page, which must not contain them yet. */
        void copyInto(Page target, int slot) {
            int mask = target.slots() - 1;
            int free = (int) hashOf(slot) & mask;
            while (!target.isFree(free)) {
                free = free + 1 & mask;
            }
            int length = Long.bitCount(keys[slot * WIDTH + PRESENT]);
            if (target.values.length < target.count + length) {
                target.values = Arrays.copyOf(target.values, target.count + target.count / 2 + length);
            }
            System.arraycopy(keys, slot * WIDTH, target.keys, free * WIDTH, WIDTH);
            target.keys[free * WIDTH + SCOPE] =
                    (long) target.count << Integer.SIZE | keys[slot * WIDTH + SCOPE] & 0xffff_ffffL;
            System.arraycopy(values, first(slot), target.values, target.count, length);
            target.count += length;
            target.usedSlots++;
        }

        boolean isFree(int slot) {
            return keys[slot * WIDTH + PRESENT] == 0;
        }

        long hashOf(int slot) {
            int key = slot * WIDTH;
            return hash((int) keys[key + SCOPE], keys[key + HIGH], keys[key + LOW]);
        }

        /** Returns the index in the value array at which the values of the given hash slot start. */
        private int first(int slot) {
            return (int) (keys[slot * WIDTH + SCOPE] >>> Integer.SIZE);
        }

        private static long bit(long low) {
            return 1L << low; // the shift uses only the low six bits
        }

        /**
         * Returns the position of an address's value within its hash slot. The position is the number of set bits below
         * the address's bit in the slot's bitmap.
         */
        private static int rank(long present, long low) {
            return Long.bitCount(present & bit(low) - 1);
        }
    }

    /** A set of changes that produces a new map. Not thread-safe, and unusable after {@link #commit}. */
    public static final class Edit<V> {
        private Page[] directory;
        private int depth;
        private int size;
        private boolean ownsDirectory;

        private Edit(AddressMap<V> map) {
            this.directory = map.directory;
            this.depth = map.depth;
            this.size = map.size;
        }

        /** Returns the value for the address, including uncommitted changes, or null if there is none. */
        @SuppressWarnings("unchecked") // values are only stored by put()
        public @Nullable V get(int scope, long high, long low) {
            requireUncommitted();
            long hash = hash(scope, high, low >>> BLOCK_BITS);
            return (V) directory[directoryIndex(hash, depth)].get(scope, high, low, hash);
        }

        /** Adds or replaces the value for the address with these high and low 64 bits in a scope. */
        public void put(int scope, long high, long low, V value) {
            Objects.requireNonNull(value, "value");
            requireUncommitted();
            long hash = hash(scope, high, low >>> BLOCK_BITS);
            while (true) {
                Page page = own(directoryIndex(hash, depth));
                int slot = page.find(scope, high, low, hash);
                if (slot < 0 && !page.isFull()) {
                    slot = ~slot;
                    page.insert(slot, scope, high, low);
                }
                if (slot >= 0) {
                    size += page.put(slot, low, value) ? 1 : 0;
                    return;
                }
                splitOrGrow(hash, page);
            }
        }

        /** Removes the address. Does nothing if it is absent. */
        public void remove(int scope, long high, long low) {
            requireUncommitted();
            long hash = hash(scope, high, low >>> BLOCK_BITS);
            int index = directoryIndex(hash, depth);
            Page page = directory[index];
            if (page.get(scope, high, low, hash) != null) {
                own(index).remove(page.find(scope, high, low, hash), low);
                size--;
            }
        }

        /** Returns a new map with the changes applied. */
        public AddressMap<V> commit() {
            requireUncommitted();
            // The new map takes ownership of the hash pages and the page directory. They are effectively immutable,
            // because only this edit could modify them and it cannot be used after the commit.
            var map = new AddressMap<V>(directory, depth, size);
            directory = new Page[0];
            return map;
        }

        private void requireUncommitted() {
            if (directory.length == 0) {
                throw new IllegalStateException("the edit has been committed: start another from the new map");
            }
        }

        private Page own(int index) {
            Page page = directory[index];
            Page owned = page.ownedBy(this);
            if (owned != page) {
                replace(index, page, owned, owned);
            }
            return owned;
        }

        private void splitOrGrow(long hash, Page page) {
            if (page.depth == MAX_DEPTH) {
                var larger = new Page(page.depth, page.slots() * 2, page.count, this);
                for (int slot = 0; slot < page.slots(); slot++) {
                    if (!page.isFree(slot)) {
                        page.copyInto(larger, slot);
                    }
                }
                replace(directoryIndex(hash, depth), page, larger, larger);
                return;
            }
            if (page.depth == depth) {
                var doubled = new Page[directory.length * 2];
                for (int i = 0; i < doubled.length; i++) {
                    doubled[i] = directory[i >> 1];
                }
                directory = doubled;
                ownsDirectory = true;
                depth++;
            }
            var zero = new Page(page.depth + 1, page.slots(), page.count / 2, this);
            var one = new Page(page.depth + 1, page.slots(), page.count / 2, this);
            for (int slot = 0; slot < page.slots(); slot++) {
                if (!page.isFree(slot)) {
                    boolean upper = (page.hashOf(slot) >>> (63 - page.depth) & 1) != 0;
                    page.copyInto(upper ? one : zero, slot);
                }
            }
            replace(directoryIndex(hash, depth), page, zero, one);
        }

        /**
         * Replaces {@code page} in the hash table's page directory. Several directory entries may point to the page.
         * The first half of them is redirected to the page {@code zero}, and the second half to the page {@code one}.
         */
        private void replace(int index, Page page, Page zero, Page one) {
            if (!ownsDirectory) {
                directory = directory.clone();
                ownsDirectory = true;
            }
            int entries = 1 << (depth - page.depth);
            int first = index & -entries;
            int half = zero == one ? entries : entries / 2;
            Arrays.fill(directory, first, first + half, zero);
            Arrays.fill(directory, first + half, first + entries, one);
        }
    }
}
