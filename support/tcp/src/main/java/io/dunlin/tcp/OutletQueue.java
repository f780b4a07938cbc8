package io.dunlin.tcp;

import org.jspecify.annotations.Nullable;

/**
 * The connections that are waiting for space in the output device, in FIFO order. They are linked through their own
 * fields, so that queuing cannot fail when the heap is full.
 */
final class OutletQueue {
    private @Nullable TcpConnection first;
    private @Nullable TcpConnection last;
    private int size;

    int size() {
        return size;
    }

    /** Appends a connection, unless it is already queued. */
    void add(TcpConnection connection) {
        if (connection.isQueuedForOutlet) {
            return;
        }
        connection.isQueuedForOutlet = true;
        if (last == null) {
            first = connection;
        } else {
            last.nextInQueue = connection;
        }
        last = connection;
        size++;
    }

    /** Removes and returns the first connection, or returns null if there is none. */
    @Nullable
    TcpConnection poll() {
        TcpConnection head = first;
        if (head != null) {
            first = head.nextInQueue;
            last = first == null ? null : last;
            head.nextInQueue = null;
            head.isQueuedForOutlet = false;
            size--;
        }
        return head;
    }

    /** Removes a connection if it is queued, and keeps the order of the others. */
    void remove(TcpConnection connection) {
        for (int left = connection.isQueuedForOutlet ? size : 0; left > 0; left--) {
            TcpConnection next = poll();
            if (next != null && next != connection) {
                add(next);
            }
        }
    }
}
