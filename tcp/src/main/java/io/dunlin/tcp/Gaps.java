package io.dunlin.tcp;

/**
 * What has arrived behind something that has not, as ranges of sequence numbers in their order. There are few of them: what would need one more is forgotten, and sent again by the
 * other side.
 */
final class Gaps {
    private static final int MOST = 64;

    /** The heap that an instance takes, in bytes. */
    static final int MEMORY = 2 * MOST * Integer.BYTES + 64;

    private final int[] left = new int[MOST];
    private final int[] right = new int[MOST];
    private int count;

    /** The range that the last segment went into: it is told first (RFC 2018 section 4). */
    private int latest;

    boolean isEmpty() {
        return count == 0;
    }

    int count() {
        return count;
    }

    /** Adds a range, and joins those that it touches. */
    boolean add(int from, int to) {
        int at = 0;
        while (at < count && Sequence.isBefore(right[at], from)) {
            at++;
        }
        int end = at;
        int newLeft = from;
        int newRight = to;
        while (end < count && !Sequence.isAfter(left[end], to)) {
            newLeft = Sequence.isBefore(left[end], newLeft) ? left[end] : newLeft;
            newRight = Sequence.later(right[end], newRight);
            end++;
        }
        if (end == at && count == MOST) {
            return false;
        }
        int moved = count - end;
        System.arraycopy(left, end, left, at + 1, moved);
        System.arraycopy(right, end, right, at + 1, moved);
        left[at] = newLeft;
        right[at] = newRight;
        count = at + 1 + moved;
        latest = at;
        return true;
    }

    /** Takes out the range that begins at or before a sequence number, and returns its end; the number itself if there is none. */
    int takeFrom(int next) {
        if (count == 0 || Sequence.isAfter(left[0], next)) {
            return next;
        }
        int end = Sequence.later(right[0], next);
        count--;
        System.arraycopy(left, 1, left, 0, count);
        System.arraycopy(right, 1, right, 0, count);
        latest = Math.max(0, latest - 1);
        return end;
    }

    /** The {@code index}-th range to be told, the latest first. */
    int told(int index) {
        return index == 0 ? latest : index <= latest ? index - 1 : index;
    }

    int left(int at) {
        return left[at];
    }

    int right(int at) {
        return right[at];
    }
}
