package io.dunlin.tcp;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A binary min-heap of connections, ordered by their next timer deadline. Most timers are postponed repeatedly and
 * never fire, so the heap is updated lazily: a postponed entry is moved only when its old deadline passes.
 */
final class Timers {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int INITIAL_CAPACITY = 16;

    private @Nullable TcpConnection[] heap = new @Nullable TcpConnection[INITIAL_CAPACITY];
    private long[] due = new long[INITIAL_CAPACITY];
    private int count;

    /** Returns a lower bound on the earliest deadline, or {@link Long#MAX_VALUE} if there is none. */
    long first() {
        return count == 0 ? NEVER : due[0];
    }

    /** Updates the timer of a connection whose deadline may have changed. */
    void set(TcpConnection connection) {
        long time = connection.due();
        int at = connection.timer;
        if (at >= 0) {
            if (time < due[at]) {
                siftUp(connection, time, at);
            }
        } else if (time != NEVER) {
            if (count == heap.length) {
                due = Arrays.copyOf(due, 2 * count);
                heap = Arrays.copyOf(heap, 2 * count); // Last, so that both grow again if an allocation fails.
            }
            siftUp(connection, time, count++);
        }
    }

    void remove(TcpConnection connection) {
        int at = connection.timer;
        if (at < 0) {
            return;
        }
        connection.timer = -1;
        count--;
        TcpConnection last = heap[count];
        heap[count] = null;
        if (last != null && last != connection) {
            siftDown(last, due[count], at);
            siftUp(last, due[last.timer], last.timer);
        }
    }

    /** Returns a snapshot of the connections that have a timer. */
    List<TcpConnection> all() {
        return Arrays.stream(heap, 0, count).map(Objects::requireNonNull).toList();
    }

    /** Removes and returns a connection whose timer has expired, or returns null if there is none. */
    @Nullable
    TcpConnection pollExpired(long nowNanos) {
        while (count > 0 && due[0] <= nowNanos) {
            TcpConnection first = heap[0];
            if (first == null) {
                throw new IllegalStateException("the timer heap is not empty but has no root");
            }
            long time = first.due();
            if (time <= nowNanos || time == NEVER) {
                remove(first);
            } else {
                siftDown(first, time, 0);
            }
            if (time <= nowNanos) {
                return first;
            }
        }
        return null;
    }

    private void put(TcpConnection connection, long time, int at) {
        heap[at] = connection;
        due[at] = time;
        connection.timer = at;
    }

    /** Sifts a connection up from the given index. */
    private void siftUp(TcpConnection connection, long time, int from) {
        int at = from;
        while (at > 0 && due[at - 1 >> 1] > time) {
            int parent = at - 1 >> 1;
            move(parent, at);
            at = parent;
        }
        put(connection, time, at);
    }

    /** Sifts a connection down from the given index. */
    private void siftDown(TcpConnection connection, long time, int from) {
        int at = from;
        while (2 * at + 1 < count) {
            int child = 2 * at + 1;
            child += child + 1 < count && due[child + 1] < due[child] ? 1 : 0;
            if (due[child] >= time) {
                break;
            }
            move(child, at);
            at = child;
        }
        put(connection, time, at);
    }

    private void move(int from, int to) {
        TcpConnection moved = heap[from];
        if (moved != null) {
            put(moved, due[from], to);
        }
    }
}
