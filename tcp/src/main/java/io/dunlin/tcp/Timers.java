package io.dunlin.tcp;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * When connections have something to do, the earliest first: a binary heap. One that is put off stays where it is until its old time comes, as most timers are put off again and again and
 * never go off.
 */
final class Timers {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int FIRST_ROOM = 16;

    private @Nullable TcpConnection[] heap = new @Nullable TcpConnection[FIRST_ROOM];
    private long[] due = new long[FIRST_ROOM];
    private int count;

    /** No connection has anything to do before this; {@link Long#MAX_VALUE}: at no time. */
    long first() {
        return count == 0 ? NEVER : due[0];
    }

    /** A connection may be due at another time than before. */
    void set(TcpConnection connection) {
        long time = connection.due();
        int at = connection.timer;
        if (at >= 0) {
            if (time < due[at]) {
                raise(connection, time, at);
            }
        } else if (time != NEVER) {
            if (count == heap.length) {
                heap = Arrays.copyOf(heap, 2 * count);
                due = Arrays.copyOf(due, 2 * count);
            }
            raise(connection, time, count++);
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
            sink(last, due[count], at);
            raise(last, due[last.timer], last.timer);
        }
    }

    /** Returns a snapshot of the connections that have a timer. */
    List<TcpConnection> all() {
        return Arrays.stream(heap, 0, count).map(Objects::requireNonNull).toList();
    }

    /** Takes out a connection that has something to do; null: none has. */
    @Nullable
    TcpConnection take(long nowNanos) {
        while (count > 0 && due[0] <= nowNanos) {
            TcpConnection first = heap[0];
            if (first == null) {
                throw new IllegalStateException("a heap without a top");
            }
            long time = first.due();
            if (time <= nowNanos || time == NEVER) {
                remove(first);
            } else {
                sink(first, time, 0);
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

    /** Puts a connection where it belongs, from a place on upwards. */
    private void raise(TcpConnection connection, long time, int from) {
        int at = from;
        while (at > 0 && due[at - 1 >> 1] > time) {
            int parent = at - 1 >> 1;
            move(parent, at);
            at = parent;
        }
        put(connection, time, at);
    }

    /** The same downwards. */
    private void sink(TcpConnection connection, long time, int from) {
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
