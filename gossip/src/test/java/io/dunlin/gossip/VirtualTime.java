package io.dunlin.gossip;

import java.util.Arrays;

/**
 * A discrete-event scheduler in which time advances only when no task is due. Tasks run in order of due time, and in
 * submission order for equal times. The queue is an array-based 4-ary heap, so a day of a small cluster is simulated in
 * seconds.
 *
 * <p>Other modules use the class of the same name in testkit. This copy exists because testkit depends on vxlan-core,
 * so a parallel build would start these long tests only after the tests of both modules.
 */
final class VirtualTime {
    private static final int CHILDREN = 4;

    private long[] dues = new long[1024];
    private long[] numbers = new long[1024];
    private Runnable[] tasks = new Runnable[1024];
    private int size;
    private long counter;
    private long now;

    long now() {
        return now;
    }

    /** Runs {@code task} at {@code due}, or as soon as possible if that time has passed. */
    void at(long due, Runnable task) {
        if (size == dues.length) {
            dues = Arrays.copyOf(dues, size * 2);
            numbers = Arrays.copyOf(numbers, size * 2);
            tasks = Arrays.copyOf(tasks, size * 2);
        }
        long when = Math.max(due, now);
        long number = counter++;
        int hole = size++;
        while (hole > 0) {
            int parent = (hole - 1) / CHILDREN;
            // on a tie the new task sorts last, because it has the highest sequence number
            if (dues[parent] <= when) {
                break;
            }
            move(parent, hole);
            hole = parent;
        }
        dues[hole] = when;
        numbers[hole] = number;
        tasks[hole] = task;
    }

    /** Runs {@code task} when {@code delay} nanoseconds have passed. */
    void after(long delay, Runnable task) {
        at(now + delay, task);
    }

    /** Advances time by {@code nanos}, running the tasks that become due. */
    void pass(long nanos) {
        long end = now + nanos;
        while (size > 0 && dues[0] <= end) {
            now = dues[0];
            removeFirst().run();
        }
        now = end;
    }

    private Runnable removeFirst() {
        Runnable first = tasks[0];
        size--;
        long due = dues[size];
        long number = numbers[size];
        Runnable task = tasks[size];
        tasks[size] = VirtualTime::nothing;
        int hole = 0;
        while (true) {
            int child = hole * CHILDREN + 1;
            if (child >= size) {
                break;
            }
            int least = child;
            int end = Math.min(child + CHILDREN, size);
            for (int other = child + 1; other < end; other++) {
                if (isBefore(dues[other], numbers[other], dues[least], numbers[least])) {
                    least = other;
                }
            }
            if (!isBefore(dues[least], numbers[least], due, number)) {
                break;
            }
            move(least, hole);
            hole = least;
        }
        dues[hole] = due;
        numbers[hole] = number;
        tasks[hole] = task;
        return first;
    }

    private static boolean isBefore(long due, long number, long otherDue, long otherNumber) {
        return due < otherDue || due == otherDue && number < otherNumber;
    }

    private void move(int from, int to) {
        dues[to] = dues[from];
        numbers[to] = numbers[from];
        tasks[to] = tasks[from];
    }

    /** A placeholder for a task that has run, so that the task can be garbage collected. */
    private static void nothing() {}
}
