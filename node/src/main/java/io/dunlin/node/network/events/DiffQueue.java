package io.dunlin.node.network.events;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The differences that one listener has yet to receive. Once the queue is full, each new difference is merged into the last
 * one, whose size is bounded by that of the cluster. Not thread-safe.
 */
final class DiffQueue {
    private final int capacity;
    private final Deque<ClusterDiff> diffs = new ArrayDeque<>();
    private int size;

    /** Creates a queue that keeps {@code capacity} changes apart. */
    DiffQueue(int capacity) {
        this.capacity = capacity;
    }

    /** Adds a copy of a difference. */
    void add(ClusterDiff diff) {
        if (size < capacity) {
            var copy = new ClusterDiff();
            copy.append(diff);
            diffs.addLast(copy);
            size += copy.size();
        } else {
            ClusterDiff last = diffs.getLast();
            size -= last.size();
            try {
                last.append(diff);
            } finally {
                size += last.size();
            }
        }
        if (diffs.getLast().size() == 0) {
            diffs.removeLast();
        }
    }

    @Nullable
    ClusterDiff poll() {
        ClusterDiff first = diffs.pollFirst();
        if (first != null) {
            size -= first.size();
        }
        return first;
    }

    /** Returns the number of queued changes. */
    int size() {
        return size;
    }

    void clear() {
        diffs.clear();
        size = 0;
    }
}
