package io.dunlin.gossip.loop;

import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tasks ordered by deadline, and by arrival if their deadlines are equal. A canceled task is removed at once, because it
 * may refer to a large message. Not thread-safe.
 */
final class TimerQueue {
    private final TreeSet<Entry> entries = new TreeSet<>(
            Comparator.<Entry>comparingLong(entry -> entry.deadline).thenComparingLong(entry -> entry.sequence));

    /** A waiting task. */
    static final class Entry {
        private final long deadline;
        private final long sequence;
        private final Runnable task;
        private volatile boolean isCanceled;

        /**
         * Creates an entry that is not in a queue yet.
         *
         * @param deadline in nanoseconds since the event loop started
         * @param sequence a number that is unique within the queue, and increases with each task
         */
        Entry(long deadline, long sequence, Runnable task) {
            this.deadline = deadline;
            this.sequence = sequence;
            this.task = task;
        }

        /**
         * Keeps the task from starting. Thread-safe, and takes effect at once, whereas another thread's request to add or
         * remove the entry waits for the event loop.
         */
        void cancel() {
            isCanceled = true;
        }
    }

    void add(Entry entry) {
        if (!entry.isCanceled) {
            entries.add(entry);
        }
    }

    void remove(Entry entry) {
        entries.remove(entry);
    }

    /** Returns the earliest deadline, or {@link Long#MAX_VALUE} if no task is waiting. */
    long nextDeadline() {
        return entries.isEmpty() ? Long.MAX_VALUE : entries.first().deadline;
    }

    /** Removes and returns the earliest task if it is due at {@code now}, or returns null. */
    @Nullable
    Runnable pollDue(long now) {
        while (nextDeadline() <= now) {
            Entry first = entries.removeFirst();
            if (!first.isCanceled) {
                return first.task;
            }
        }
        return null;
    }

    void clear() {
        entries.clear();
    }
}
