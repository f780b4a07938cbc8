package io.dunlin.testkit;

import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * The virtual clock and scheduler of a simulation. Time is frozen while a task runs and then jumps to the next task, so
 * simulated hours pass in seconds. Tasks run in order of their due time, and ties are broken by submission order. The
 * same seed therefore produces the same execution.
 *
 * <p>All times are in nanoseconds. Not thread-safe; tasks run on the calling thread.
 */
public final class VirtualTime {
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long number;
    private long now;

    private record Event(long due, long number, Runnable task) implements Comparable<Event> {
        private static final Comparator<Event> ORDER =
                Comparator.comparingLong(Event::due).thenComparingLong(Event::number);

        @Override
        public int compareTo(Event other) {
            return ORDER.compare(this, other);
        }
    }

    /** Returns the current time, which starts at 0. */
    public long now() {
        return now;
    }

    /**
     * Schedules {@code task} to run at the virtual time {@code due}. If that time has passed, the task is scheduled for
     * the current time.
     */
    public void at(long due, Runnable task) {
        events.add(new Event(Math.max(due, now), number++, task));
    }

    /** Schedules {@code task} to run after {@code delay} nanoseconds. */
    public void after(long delay, Runnable task) {
        at(now + delay, task);
    }

    /**
     * Advances the time to the next task and runs it.
     *
     * @throws java.util.NoSuchElementException if no task is scheduled
     */
    public void step() {
        Event event = events.remove();
        now = event.due();
        event.task().run();
    }

    /** Advances the time by {@code nanos}, and runs all tasks that become due. */
    public void pass(long nanos) {
        long end = now + nanos;
        while (!events.isEmpty() && events.element().due() <= end) {
            step();
        }
        now = end;
    }
}
