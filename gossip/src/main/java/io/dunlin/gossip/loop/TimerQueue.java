package io.dunlin.gossip.loop;

import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tasks ordered by deadline, and by arrival if their deadlines are equal. A canceled task is removed at once, because it
 * may refer to a large message. Not thread-safe.
 */
final class TimerQueue {
    private final TreeSet<Entry> entries = new TreeSet<>();

    /**
     * A waiting task.
     *
     * @param deadline in nanoseconds since the event loop started
     * @param sequence a number that is unique within the queue, and increases with each task
     */
    record Entry(long deadline, long sequence, Runnable task) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            int byDeadline = Long.compare(deadline, other.deadline);
            return byDeadline != 0 ? byDeadline : Long.compare(sequence, other.sequence);
        }
    }

    void add(Entry entry) {
        entries.add(entry);
    }

    void remove(Entry entry) {
        entries.remove(entry);
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if no task is waiting. */
    long nextDeadline() {
        return entries.isEmpty() ? Long.MAX_VALUE : entries.first().deadline();
    }

    /** Removes and returns the earliest task if it is due at {@code now}, or returns null. */
    @Nullable
    Runnable pollDue(long now) {
        return nextDeadline() <= now ? entries.removeFirst().task() : null;
    }

    void clear() {
        entries.clear();
    }
}
