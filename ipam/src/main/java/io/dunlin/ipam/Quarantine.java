package io.dunlin.ipam;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Delays the reuse of released numbers (addresses, subnets, VNIs or ports) until a quarantine period has expired. The
 * period is the same for all numbers, so they are kept in a FIFO queue. A named requester may reclaim its own released
 * number early, because any lingering traffic to that number was meant for that requester.
 */
final class Quarantine {
    /**
     * A range of numbers that were released at the same time. The range has more than one number only if the requester
     * is anonymous.
     */
    static final class Entry {
        final long first;
        long last;
        long untilMillis;
        Requester requester;
        private boolean isReclaimed;

        Entry(long first, long last, long untilMillis, Requester requester) {
            this.first = first;
            this.last = last;
            this.untilMillis = untilMillis;
            this.requester = requester;
        }
    }

    private final long millis;
    /**
     * The quarantined ranges in expiry order. The tail of the queue is never a reclaimed entry, because those are
     * removed eagerly. A new entry can therefore safely be merged into the tail entry.
     */
    // small initial capacity, because most pools have an empty quarantine
    private final ArrayDeque<Entry> entries = new ArrayDeque<>(1);

    private final Map<Requester, Entry> byRequester = new HashMap<>(1);
    private final CellTree cells;
    /** The latest timestamp seen, in milliseconds. Only {@link #rewind} decreases it. */
    private long nowMillis = Long.MIN_VALUE;

    /**
     * Creates an empty quarantine.
     *
     * @param millis the quarantine period in milliseconds, or 0 for none
     */
    Quarantine(int bits, long millis) {
        this.millis = millis;
        this.cells = new CellTree(bits);
    }

    long millis() {
        return millis;
    }

    long nowMillis() {
        return nowMillis;
    }

    boolean contains(long cell) {
        return cells.isTaken(cell);
    }

    CellTree cells() {
        return cells;
    }

    long count(long first, long last) {
        return cells.count(first, last);
    }

    /**
     * Returns the requester's most recently released number, or {@link CellTree#NONE} if that number is not in
     * quarantine.
     */
    long of(Requester requester) {
        Entry entry = byRequester.get(requester);
        return entry == null ? CellTree.NONE : entry.first;
    }

    /**
     * Advances the time to {@code now}, then removes and returns the next entry whose quarantine period has expired.
     * Returns null if there is none.
     */
    @Nullable
    Entry pollExpired(long now) {
        nowMillis = Math.max(nowMillis, now);
        for (Entry entry = entries.peek(); entry != null && entry.untilMillis <= nowMillis; entry = entries.peek()) {
            entries.remove();
            if (!entry.isReclaimed) {
                byRequester.remove(entry.requester, entry);
                cells.free(entry.first, entry.last);
                return entry;
            }
        }
        return null;
    }

    /** Sets the time back to {@code now}. Each entry keeps the rest of its quarantine period. */
    void rewind(long now) {
        for (Entry entry : entries) {
            entry.untilMillis -= nowMillis - now;
        }
        nowMillis = now;
    }

    void add(long cell, Requester requester) {
        long until = nowMillis > Long.MAX_VALUE - millis ? Long.MAX_VALUE : nowMillis + millis;
        add(new Entry(cell, cell, until, requester));
    }

    /** Appends a released range to the quarantine queue, merging it into the last entry if possible. */
    void add(Entry entry) {
        cells.take(entry.first, entry.last);
        Entry before = entries.peekLast();
        if (entry.requester.isAnonymous()) {
            if (before != null
                    && before.requester.isAnonymous()
                    && before.untilMillis == entry.untilMillis
                    && before.last + 1 == entry.first) {
                before.last = entry.last;
                return;
            }
        } else {
            Entry earlier = byRequester.put(entry.requester, entry);
            if (earlier != null) {
                earlier.requester = Requester.ANONYMOUS;
            }
        }
        entries.add(entry);
    }

    /**
     * Removes the requester's most recently released number from quarantine, so that the number can be allocated to
     * that requester again.
     */
    void reclaim(Requester requester) {
        Entry entry = byRequester.remove(requester);
        if (entry != null) {
            entry.isReclaimed = true;
            cells.free(entry.first, entry.last);
            for (Entry tail = entries.peekLast(); tail != null && tail.isReclaimed; tail = entries.peekLast()) {
                entries.removeLast();
            }
        }
    }

    /** Returns the ranges that are still quarantined, in expiry order. */
    List<Entry> entries() {
        return entries.stream().filter(entry -> !entry.isReclaimed).toList();
    }

    /**
     * Restores the latest timestamp during deserialization. Must be called before the quarantine entries are restored.
     */
    void restoreTime(long now) {
        nowMillis = now;
    }

    /**
     * Appends a quarantine entry during deserialization.
     *
     * @throws IllegalArgumentException if the entry has already expired, is out of expiry order or repeats a named
     *     requester, or if the quarantine is disabled
     */
    void restore(Entry entry) {
        Entry before = entries.peekLast();
        boolean isInOrder = millis > 0
                && entry.untilMillis > nowMillis
                && (before == null || before.untilMillis <= entry.untilMillis)
                && !byRequester.containsKey(entry.requester);
        StateFormat.check(isInOrder, "a quarantine entry is out of order");
        cells.take(entry.first, entry.last);
        if (!entry.requester.isAnonymous()) {
            byRequester.put(entry.requester, entry);
        }
        // Do not merge adjacent anonymous entries. The saved state can contain them separately, because a named entry
        // becomes anonymous when its requester releases another number.
        entries.add(entry);
    }
}
