package io.dunlin.tcp;

import java.util.Arrays;

/**
 * The segments that were sent and not acknowledged, in their order: when each was sent last, and what is known of it. Finds the lost ones by time (RACK, RFC 8985) rather than
 * by counting, so that packets may come in another order.
 */
final class Flight {
    static final int SYN = 1;
    static final int FIN = 2;

    /** It has arrived, as a selective acknowledgment says. */
    private static final int ARRIVED = 4;

    private static final int LOST = 8;

    /** It was sent more than once. */
    private static final int AGAIN = 16;

    private static final int FIRST_ROOM = 8;

    private static final int[] NO_NUMBERS = {};
    private static final long[] NO_TIMES = {};
    private static final byte[] NO_MARKS = {};

    private int[] start = NO_NUMBERS; // rings of a power of two, or nothing
    private int[] end = NO_NUMBERS;
    private long[] sent = NO_TIMES;
    private byte[] marks = NO_MARKS;
    private int first;
    private int count;
    private int underWay;
    private int lost;
    private int arrived;

    boolean isEmpty() {
        return count == 0;
    }

    /** Sequence numbers that are believed to be on the network. */
    int underWay() {
        return underWay;
    }

    boolean hasLost() {
        return lost > 0;
    }

    /** How many segments have arrived behind one that has not. */
    int arrivedBehindGap() {
        return arrived;
    }

    private int at(int index) {
        return first + index & start.length - 1;
    }

    void add(int from, int to, int kind, long nowNanos) {
        if (count == start.length) {
            grow();
        }
        int at = at(count++);
        start[at] = from;
        end[at] = to;
        sent[at] = nowNanos;
        marks[at] = (byte) kind;
        underWay += to - from;
    }

    private void grow() {
        int room = start.length;
        if (room == 0) {
            start = new int[FIRST_ROOM];
            end = new int[FIRST_ROOM];
            sent = new long[FIRST_ROOM];
            marks = new byte[FIRST_ROOM];
            return;
        }
        start = unrolled(start);
        end = unrolled(end);
        var times = new long[2 * room];
        var flags = new byte[2 * room];
        for (int i = 0; i < room; i++) {
            times[i] = sent[first + i & room - 1];
            flags[i] = marks[first + i & room - 1];
        }
        sent = times;
        marks = flags;
        first = 0;
    }

    /** The number of segments. */
    int count() {
        return count;
    }

    /** The heap taken by the rings, in bytes. */
    int memory() {
        return start.length * (2 * Integer.BYTES + Long.BYTES + 1);
    }

    /** Whether its memory is of no use now. */
    boolean isSpare() {
        return count == 0 && start.length > 0;
    }

    void release() {
        start = NO_NUMBERS;
        end = NO_NUMBERS;
        sent = NO_TIMES;
        marks = NO_MARKS;
        first = 0;
    }

    private int[] unrolled(int[] ring) {
        int[] larger = Arrays.copyOf(Arrays.copyOfRange(ring, first, ring.length), 2 * ring.length);
        System.arraycopy(ring, 0, larger, ring.length - first, first);
        return larger;
    }

    /** The first segment that is held for lost and was not sent again since; -1: none. */
    int firstLost() {
        for (int i = 0; lost > 0 && i < count; i++) {
            if ((marks[at(i)] & LOST) != 0) {
                return i;
            }
        }
        return -1;
    }

    /** The last segment that has not arrived; -1: none. */
    int last() {
        for (int i = count - 1; i >= 0; i--) {
            if ((marks[at(i)] & ARRIVED) == 0) {
                return i;
            }
        }
        return -1;
    }

    int start(int index) {
        return start[at(index)];
    }

    int end(int index) {
        return end[at(index)];
    }

    /** SYN or FIN, or 0 for data. */
    int kind(int index) {
        return marks[at(index)] & (SYN | FIN);
    }

    void sentAgain(int index, long nowNanos) {
        int at = at(index);
        if ((marks[at] & LOST) != 0) {
            marks[at] &= ~LOST;
            lost--;
            underWay += end[at] - start[at];
        }
        marks[at] |= AGAIN;
        sent[at] = nowNanos;
    }

    /** Everything before a sequence number has arrived. */
    void acknowledge(int next, long nowNanos, long leastTime, Delivery delivery) {
        while (count > 0 && !Sequence.isAfter(end[first], next)) {
            if ((marks[first] & ARRIVED) != 0) {
                arrived--;
            } else {
                deliver(first, nowNanos, leastTime, delivery);
            }
            first = first + 1 & start.length - 1;
            count--;
        }
        if (count > 0 && Sequence.isAfter(next, start[first])) {
            int part = next - start[first];
            start[first] = next;
            if ((marks[first] & (ARRIVED | LOST)) == 0) {
                underWay -= part;
            }
            delivery.bytes += part;
        }
    }

    /**
     * Takes selective acknowledgments (RFC 2018).
     *
     * @param next all before this was sent
     * @return whether the first one is of something that had arrived before (RFC 2883)
     */
    boolean acknowledge(
            SegmentOptions options, int unacknowledged, int next, long nowNanos, long leastTime, Delivery delivery) {
        boolean isDuplicate = false;
        for (int i = 0; i < options.blocks; i++) {
            int left = options.left[i];
            int right = options.right[i];
            if (Sequence.isBefore(left, unacknowledged)) {
                isDuplicate |= i == 0;
            } else if (Sequence.isBefore(left, right) && !Sequence.isAfter(right, next)) {
                acknowledge(left, right, nowNanos, leastTime, delivery);
            }
        }
        return isDuplicate;
    }

    /** What lies whole between these has arrived. */
    private void acknowledge(int left, int right, long nowNanos, long leastTime, Delivery delivery) {
        for (int i = 0; i < count; i++) {
            int at = at(i);
            if (!Sequence.isBefore(start[at], right)) {
                return;
            }
            if ((marks[at] & ARRIVED) == 0
                    && !Sequence.isBefore(start[at], left)
                    && !Sequence.isAfter(end[at], right)) {
                deliver(at, nowNanos, leastTime, delivery);
                marks[at] |= ARRIVED;
                arrived++;
            }
        }
    }

    private void deliver(int at, long nowNanos, long leastTime, Delivery delivery) {
        int bytes = end[at] - start[at];
        delivery.bytes += bytes;
        if ((marks[at] & LOST) != 0) {
            marks[at] &= ~LOST;
            lost--;
        } else {
            underWay -= bytes;
        }
        long time = nowNanos - sent[at];
        boolean isOnce = (marks[at] & AGAIN) == 0;
        if (!isOnce && time < leastTime) {
            return; // this is the answer to an earlier copy (RFC 8985 section 6.2)
        }
        if (isOnce) {
            delivery.time = Math.max(1, time);
            delivery.isReordered |= Sequence.isBefore(end[at], delivery.highest);
        }
        delivery.highest = Sequence.later(end[at], delivery.highest);
        if (isNewer(sent[at], end[at], delivery)) {
            delivery.newestSent = sent[at];
            delivery.newestEnd = end[at];
        }
    }

    private static boolean isNewer(long sent, int end, Delivery delivery) {
        return sent > delivery.newestSent || sent == delivery.newestSent && Sequence.isAfter(end, delivery.newestEnd);
    }

    /**
     * Holds those segments for lost that were sent before one that has arrived, and should have by now.
     *
     * @param patience how long after they were sent
     * @return how long to wait before the next one is lost; 0: there is none to wait for
     */
    long findLost(Delivery newest, long patience, long nowNanos) {
        long wait = 0;
        for (int i = 0; i < count; i++) {
            int at = at(i);
            if ((marks[at] & (ARRIVED | LOST)) != 0) {
                continue;
            }
            if (isNewer(sent[at], end[at], newest)) {
                if ((marks[at] & AGAIN) == 0) {
                    return wait; // those behind it were sent later still, or are looked at when they are the first
                }
                continue;
            }
            long left = sent[at] + patience - nowNanos;
            if (left <= 0) {
                lose(at);
            } else {
                wait = Math.max(wait, left);
            }
        }
        return wait;
    }

    private void lose(int at) {
        marks[at] |= LOST;
        lost++;
        underWay -= end[at] - start[at];
    }

    /** Holds all for lost that has not arrived. */
    void loseAll() {
        for (int i = 0; i < count; i++) {
            int at = at(i);
            if ((marks[at] & (ARRIVED | LOST)) == 0) {
                lose(at);
            }
        }
    }

    /** Whether the first segment has arrived by a selective acknowledgment, and is still not acknowledged: the receiver has thrown it away. */
    boolean isThrownAway() {
        return count > 0 && (marks[first] & ARRIVED) != 0;
    }

    /** Cuts all that is left into smaller segments, which are all to be sent again. */
    void recut(int next, int segment, long nowNanos) {
        if (count == 0) {
            return;
        }
        int from = start[first];
        boolean hasEnd = kind(count - 1) == FIN;
        int dataEnd = hasEnd ? next - 1 : next;
        clear();
        while (Sequence.isBefore(from, dataEnd)) {
            int to = from + Math.min(segment, dataEnd - from);
            add(from, to, 0, nowNanos);
            from = to;
        }
        if (hasEnd) {
            add(dataEnd, next, FIN, nowNanos);
        }
        loseAll();
    }

    void clear() {
        count = 0;
        underWay = 0;
        lost = 0;
        arrived = 0;
    }

    /** A receiver may throw away what it has acknowledged selectively (RFC 2018 section 8). */
    void forgetArrived() {
        for (int i = 0; i < count; i++) {
            int at = at(i);
            if ((marks[at] & ARRIVED) != 0) {
                marks[at] &= ~ARRIVED;
                underWay += end[at] - start[at];
            }
        }
        arrived = 0;
    }
}
