package io.dunlin.ipam;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds released cells until their quarantine expires. All cells wait equally long, so they form a FIFO queue. A named
 * requester may reclaim the cell that it released, because any lingering flows to that cell are its own.
 */
final class Quarantine {
    /** A range of cells released at the same time. Only anonymous entries span more than one cell. */
    static final class Rest {
        final long first;
        long last;
        final long untilMillis;
        Requester requester;
        private boolean isOver;

        Rest(long first, long last, long untilMillis, Requester requester) {
            this.first = first;
            this.last = last;
            this.untilMillis = untilMillis;
            this.requester = requester;
        }
    }

    private final long millis;
    /**
     * The entries in expiry order. The last entry is never a reclaimed one, so the next entry may be merged into it.
     */
    // small initial capacity, because most pools have an empty quarantine
    private final ArrayDeque<Rest> rests = new ArrayDeque<>(1);

    private final Map<Requester, Rest> ofRequester = new HashMap<>(1);
    private final CellTree cells;
    /** The latest timestamp seen, in milliseconds. It never decreases. */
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
     * Returns the cell that the requester released last if it is still quarantined, or otherwise {@link CellTree#NONE}.
     */
    long of(Requester requester) {
        Rest rest = ofRequester.get(requester);
        return rest == null ? CellTree.NONE : rest.first;
    }

    /** Advances the time to {@code now}, and removes and returns the next expired entry, or null if there is none. */
    @Nullable
    Rest next(long now) {
        nowMillis = Math.max(nowMillis, now);
        for (Rest rest = rests.peek(); rest != null && rest.untilMillis <= nowMillis; rest = rests.peek()) {
            rests.remove();
            if (!rest.isOver) {
                ofRequester.remove(rest.requester, rest);
                cells.free(rest.first, rest.last);
                return rest;
            }
        }
        return null;
    }

    void add(long cell, Requester requester) {
        long until = nowMillis > Long.MAX_VALUE - millis ? Long.MAX_VALUE : nowMillis + millis;
        add(new Rest(cell, cell, until, requester));
    }

    /** Appends an entry, merging it into the previous one if possible. */
    void add(Rest rest) {
        cells.take(rest.first, rest.last);
        Rest before = rests.peekLast();
        if (rest.requester.isAnonymous()) {
            if (before != null
                    && before.requester.isAnonymous()
                    && before.untilMillis == rest.untilMillis
                    && before.last + 1 == rest.first) {
                before.last = rest.last;
                return;
            }
        } else {
            Rest earlier = ofRequester.put(rest.requester, rest);
            if (earlier != null) {
                earlier.requester = Requester.ANONYMOUS;
            }
        }
        rests.add(rest);
    }

    /** Removes the cell that the requester released last from quarantine, so that the requester can reclaim it. */
    void takeBack(Requester requester) {
        Rest rest = ofRequester.remove(requester);
        if (rest != null) {
            rest.isOver = true;
            cells.free(rest.first, rest.last);
            for (Rest tail = rests.peekLast(); tail != null && tail.isOver; tail = rests.peekLast()) {
                rests.removeLast();
            }
        }
    }

    /** Returns the pending entries in expiry order. */
    List<Rest> rests() {
        return rests.stream().filter(rest -> !rest.isOver).toList();
    }

    /** Sets the time during deserialization, before the entries are restored. */
    void restoreTime(long now) {
        nowMillis = now;
    }

    /**
     * Appends an entry during deserialization.
     *
     * @throws IllegalArgumentException if the entry cannot validly follow the existing ones
     */
    void restore(Rest rest) {
        Rest before = rests.peekLast();
        boolean isInOrder = millis > 0
                && rest.untilMillis > nowMillis
                && (before == null || before.untilMillis <= rest.untilMillis)
                && !ofRequester.containsKey(rest.requester);
        StateFormat.check(isInOrder, "a quarantine entry is out of order");
        cells.take(rest.first, rest.last);
        if (!rest.requester.isAnonymous()) {
            ofRequester.put(rest.requester, rest);
        }
        rests.add(rest); // not merged: a requester's earlier entry also becomes anonymous, but stays separate
    }
}
