package io.dunlin.ipam;

import static io.dunlin.ipam.StateFormat.check;

import java.util.List;

/**
 * Allocates numbers, each to at most one requester at a time. This is the common core of the subnet, address, VNI and
 * port pools. Not thread-safe. The current time is passed in with each request.
 *
 * <p>A number is free, allocated, quarantined (recently released) or reserved. One sparse bitmap marks every number
 * that is not free as <em>taken</em>. Separate bitmaps, which are empty when unused, record which of those numbers are
 * reserved, quarantined, or allocated to a named requester. A full pool of anonymous allocations therefore needs almost
 * no memory, and a search for a free number reads only one bitmap. Numbers are unsigned and at most
 * {@link CellTree#MAX_CELL}.
 */
final class NumberPool {
    /** The outcome of an allocation or release request: a status code and the affected number. */
    record Outcome(Kind kind, long number) {}

    enum Kind {
        GRANTED,
        /** The number was already allocated to the same requester. */
        HELD,
        EXHAUSTED,
        /** The index of requester names is full, so the allocation cannot be recorded. */
        INDEX_FULL,
        TAKEN,
        RESERVED,
        IN_QUARANTINE,
        /** A different number is already allocated to the requester; the outcome contains that number. */
        HOLDS_ANOTHER,
        NOT_HELD,
        RELEASED
    }

    private final Policy policy;
    private final List<Segment> segments;
    private CellTree taken;
    private final CellTree reserved;
    private final Quarantine quarantine;
    private final RequesterIndex index;

    /**
     * Creates a pool in which nothing is allocated.
     *
     * @param bits the number of bits in the largest number
     * @param segments the ranges for dynamic allocation, in order of use; numbers outside them can only be requested
     *     explicitly
     * @param reserved the numbers that are never allocated. This bitmap is never modified, so pools may share it
     */
    NumberPool(int bits, List<Segment> segments, CellTree reserved, Policy policy, long quarantineMillis) {
        this.policy = policy;
        this.segments = List.copyOf(segments);
        this.taken = new CellTree(bits);
        this.reserved = reserved;
        reserved.forEachAllocatedRange(taken::take);
        for (Segment segment : segments) {
            segment.setReserved(reserved.count(segment.first(), segment.last()));
        }
        this.quarantine = new Quarantine(bits, quarantineMillis);
        this.index = new RequesterIndex(bits);
    }

    /**
     * Allocates the next free number. For a named requester, there are two exceptions. If the requester already has an
     * allocation, that number is returned. If its most recently released number is still quarantined, that number is
     * allocated to it again.
     */
    Outcome request(Requester requester, long nowMillis) {
        expireQuarantine(nowMillis);
        byte[] name = requester.utf8();
        if (!requester.isAnonymous()) {
            long held = index.find(name);
            if (held != CellTree.NONE) {
                return new Outcome(Kind.HELD, held);
            }
            if (!index.hasCapacityFor(name)) {
                return new Outcome(Kind.INDEX_FULL, CellTree.NONE);
            }
            long before = quarantine.of(requester);
            if (before != CellTree.NONE) {
                return reclaim(before, requester, name);
            }
        }
        if (!hasFree()) {
            return new Outcome(Kind.EXHAUSTED, CellTree.NONE);
        }
        long number = policy == Policy.LOWEST_FIRST ? lowest() : nextOfRound();
        if (number == CellTree.NONE) {
            segments.forEach(Segment::beginRound);
            number = nextOfRound();
        }
        allocate(number, name);
        return new Outcome(Kind.GRANTED, number);
    }

    private boolean hasFree() {
        for (Segment segment : segments) {
            if (segment.hasFree()) {
                return true;
            }
        }
        return false;
    }

    private long lowest() {
        for (Segment segment : segments) {
            if (segment.hasFree()) {
                return taken.nextFree(segment.first(), segment.last());
            }
        }
        return CellTree.NONE;
    }

    /**
     * Returns the next free number at or after the next-fit cursor, or {@link CellTree#NONE} if the cursor has reached
     * the end of the last segment and must wrap around.
     */
    private long nextOfRound() {
        for (Segment segment : segments) {
            boolean isOpen = segment.hasFree() && !segment.isRoundComplete();
            long number = isOpen ? taken.nextFree(segment.cursor(), segment.last()) : CellTree.NONE;
            if (number != CellTree.NONE) {
                segment.movePast(number);
                if (segment.isRoundComplete() && segment == segments.getLast()) {
                    segments.forEach(Segment::beginRound);
                }
                return number;
            }
            segment.endRound();
        }
        return CellTree.NONE;
    }

    private void allocate(long number, byte[] name) {
        taken.take(number);
        use(number, number);
        if (name.length > 0) {
            index.put(name, number);
        }
    }

    private Outcome reclaim(long number, Requester requester, byte[] name) {
        quarantine.reclaim(requester);
        index.put(name, number);
        return new Outcome(Kind.GRANTED, number);
    }

    /** Allocates a specific number. */
    Outcome claim(long number, Requester requester, long nowMillis) {
        expireQuarantine(nowMillis);
        byte[] name = requester.utf8();
        if (!requester.isAnonymous()) {
            long held = index.find(name);
            if (held != CellTree.NONE) {
                return new Outcome(held == number ? Kind.HELD : Kind.HOLDS_ANOTHER, held);
            }
            if (!index.hasCapacityFor(name)) {
                return new Outcome(Kind.INDEX_FULL, number);
            }
            if (quarantine.of(requester) == number) {
                return reclaim(number, requester, name);
            }
        }
        if (taken.isTaken(number)) {
            return new Outcome(kindOfTaken(number), number);
        }
        allocate(number, name);
        return new Outcome(Kind.GRANTED, number);
    }

    private Kind kindOfTaken(long number) {
        if (reserved.isTaken(number)) {
            return Kind.RESERVED;
        }
        return quarantine.contains(number) ? Kind.IN_QUARANTINE : Kind.TAKEN;
    }

    /** Releases a number if it is allocated to the requester. The number is quarantined before it can be reused. */
    Outcome release(long number, Requester requester, long nowMillis) {
        expireQuarantine(nowMillis);
        if (!isHeld(number, requester)) {
            return new Outcome(Kind.NOT_HELD, number);
        }
        if (!requester.isAnonymous()) {
            index.remove(requester.utf8());
        }
        if (quarantine.millis() > 0) {
            quarantine.add(number, requester);
        } else {
            freeRange(number, number);
        }
        return new Outcome(Kind.RELEASED, number);
    }

    boolean isHeld(long number, Requester requester) {
        return requester.isAnonymous()
                ? taken.isTaken(number) && kindOfTaken(number) == Kind.TAKEN && !index.isHeld(number)
                : index.find(requester.utf8()) == number;
    }

    /** Returns the number allocated to a named requester, or {@link CellTree#NONE} if there is none. */
    long heldBy(Requester requester) {
        return requester.isAnonymous() ? CellTree.NONE : index.find(requester.utf8());
    }

    /** Frees the numbers whose quarantine has expired. */
    void expireQuarantine(long nowMillis) {
        for (var entry = quarantine.pollExpired(nowMillis); entry != null; entry = quarantine.pollExpired(nowMillis)) {
            freeRange(entry.first, entry.last);
        }
    }

    long nextTaken(long first) {
        return taken.nextTaken(first);
    }

    boolean isInQuarantine(long number) {
        return quarantine.contains(number);
    }

    boolean isAllocated(long number) {
        return taken.isTaken(number) && kindOfTaken(number) == Kind.TAKEN;
    }

    boolean isReserved(long number) {
        return reserved.isTaken(number);
    }

    /** Returns whether every number in the range is allocated without a requester name. */
    boolean isAllocatedAnonymously(long first, long last) {
        return taken.nextFree(first, last) == CellTree.NONE
                && reserved.count(first, last) == 0
                && quarantine.count(first, last) == 0
                && index.count(first, last) == 0;
    }

    /**
     * Allocates a range of free numbers anonymously, that is, without recording an owner. The caller must release the
     * range with {@link #freeRange}.
     */
    void takeRange(long first, long last) {
        taken.take(first, last);
        use(first, last);
    }

    void freeRange(long first, long last) {
        taken.free(first, last);
        for (Segment segment : segments) {
            segment.subtractUsed(segment.overlap(first, last));
        }
    }

    private void use(long first, long last) {
        for (Segment segment : segments) {
            segment.addUsed(segment.overlap(first, last));
        }
    }

    /** Returns whether an allocation request by {@code requester} would succeed. */
    boolean canAllocate(Requester requester, long nowMillis) {
        expireQuarantine(nowMillis);
        byte[] name = requester.utf8();
        if (!requester.isAnonymous()) {
            if (index.find(name) != CellTree.NONE) {
                return true;
            }
            if (!index.hasCapacityFor(name)) {
                return false;
            }
        }
        return quarantine.of(requester) != CellTree.NONE || hasFree();
    }

    List<Segment> segments() {
        return segments;
    }

    /** Returns how many numbers in the given allocation range are quarantined (released, but not yet reusable). */
    long inQuarantine(Segment segment) {
        return quarantine.count(segment.first(), segment.last());
    }

    long longestFreeRun(Segment segment) {
        return taken.longestFreeRun(segment.first(), segment.last());
    }

    long quarantineMillis() {
        return quarantine.millis();
    }

    /**
     * Returns how many numbers are allocated, including explicitly requested numbers outside the dynamic allocation
     * ranges.
     */
    long allocatedCount() {
        return all(taken) - all(reserved) - all(quarantine.cells());
    }

    /** Returns a new bitmap of the allocated numbers. */
    CellTree allocated() {
        var allocated = new CellTree(Long.SIZE);
        taken.forEachAllocatedRange(allocated::take);
        reserved.forEachAllocatedRange(allocated::free);
        quarantine.cells().forEachAllocatedRange(allocated::free);
        return allocated;
    }

    private static long all(CellTree tree) {
        return tree.count(0, CellTree.MAX_CELL);
    }

    CellTree taken() {
        return taken;
    }

    Quarantine quarantine() {
        return quarantine;
    }

    RequesterIndex index() {
        return index;
    }

    /** Takes over the state of a pool whose segments are the first ones of this pool, which must be unused. */
    void inherit(NumberPool smaller) {
        smaller.taken.forEachAllocatedRange(taken::take);
        for (int i = 0; i < smaller.segments.size(); i++) {
            Segment before = smaller.segments.get(i);
            segments.get(i).restore(before.used(), before.cursor());
        }
        quarantine.restoreTime(smaller.quarantine.nowMillis());
        smaller.quarantine.entries().forEach(quarantine::restore);
        smaller.index.forEach((requester, number) -> index.put(requester.utf8(), number));
    }

    /**
     * Restores the allocation bitmap and the next-fit cursors during deserialization. The {@linkplain Quarantine
     * quarantine} entries and requester names are restored afterwards.
     *
     * @param first the lowest valid number
     * @param last the highest valid number
     * @throws IllegalArgumentException if the bitmap marks a number outside that range as in use, or a reserved number
     *     as free
     */
    void restore(CellTree read, long[] cursors, long first, long last) {
        boolean isWithin = read.nextTaken(last + 1) == CellTree.NONE && (first == 0 || read.count(0, first - 1) == 0);
        check(isWithin, "the allocation bitmap marks numbers outside the pool's range as in use");
        reserved.forEachAllocatedRange(
                (begin, end) -> check(read.nextFree(begin, end) == CellTree.NONE, "a reserved number is free"));
        taken = read;
        for (int i = 0; i < cursors.length; i++) {
            Segment segment = segments.get(i);
            long used = taken.count(segment.first(), segment.last()) - reserved.count(segment.first(), segment.last());
            segment.restore(used, cursors[i]);
        }
    }

    /**
     * Restores a quarantine entry.
     *
     * @throws IllegalArgumentException if one of its numbers is not allocated, or the entries are not in chronological
     *     order
     */
    void restore(Quarantine.Entry entry) {
        boolean isRange = Long.compareUnsigned(entry.first, entry.last) <= 0
                && (entry.first == entry.last || entry.requester.isAnonymous());
        check(isRange, "a quarantine entry has an invalid range");
        boolean isAllocated = taken.nextFree(entry.first, entry.last) == CellTree.NONE
                && reserved.count(entry.first, entry.last) == 0
                && quarantine.count(entry.first, entry.last) == 0;
        check(isAllocated, "a quarantined number is not allocated");
        quarantine.restore(entry);
    }

    /**
     * Restores the assignment of a number to a named requester during deserialization.
     *
     * @throws IllegalArgumentException if the number is not allocated or already belongs to a named requester, or the
     *     requester already has a number
     */
    void restore(long number, Requester requester) {
        byte[] name = requester.utf8();
        check(isHeld(number, Requester.ANONYMOUS), "a requester holds a number that is not allocated");
        check(!requester.isAnonymous() && index.find(name) == CellTree.NONE, "a requester holds more than one number");
        index.put(name, number);
    }
}
