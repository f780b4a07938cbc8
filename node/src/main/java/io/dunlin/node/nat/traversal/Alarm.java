package io.dunlin.node.nat.traversal;

/**
 * The time at which a pair next needs attention. All times in this package are milliseconds since the creation of the
 * {@link PathFinder}.
 */
final class Alarm {
    /** The time of an event that has not happened. Adding a duration to it does not overflow. */
    static final long NEVER = Long.MIN_VALUE / 4;

    static final long OFF = Long.MAX_VALUE;

    private long due;

    long due() {
        return due;
    }

    void clear() {
        due = OFF;
    }

    /** Makes the alarm ring at the given time, unless it is set to ring earlier. */
    void set(long time) {
        due = Math.min(due, time);
    }

    /** Returns whether a deadline has been reached, and sets the alarm for it if it has not. */
    boolean reached(long deadline, long now) {
        if (now < deadline) {
            set(deadline);
        }
        return now >= deadline;
    }
}
