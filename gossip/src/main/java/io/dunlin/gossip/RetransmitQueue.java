package io.dunlin.gossip;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * A queue of messages that are each transmitted a limited number of times. Messages with the fewest transmissions are
 * sent first, and ties go to the newest. When the queue is full, the message with the most transmissions is dropped,
 * because it has spread the furthest. Messages also expire, so that a burst of updates is not retransmitted for minutes
 * after every member has received it.
 */
final class RetransmitQueue {
    /**
     * The free space threshold for filling a packet, in bytes. Once less space remains, the packet is considered full.
     */
    private static final int MIN_SPACE = 32;

    /**
     * The maximum age of a queued message. Under light load, a message completes all its transmissions in a third of
     * this time.
     */
    static final Duration MAX_AGE = Duration.ofSeconds(3);

    private final int capacity;
    /** The queued messages, indexed by transmission count, newest first. */
    private final List<Deque<Pending>> tiers = new ArrayList<>();

    private int size;

    RetransmitQueue(int capacity) {
        this.capacity = capacity;
    }

    @SuppressWarnings("ArrayRecordComponent") // instances are never compared, so the array component is harmless
    private record Pending(byte[] message, int times, long sinceNanos) {}

    boolean isEmpty() {
        return size == 0;
    }

    /** Adds a message that has already been transmitted {@code times} times. */
    void add(byte[] message, int times, long nowNanos) {
        add(new Pending(message, times, nowNanos));
    }

    private void add(Pending pending) {
        if (size == capacity) {
            tiers.reversed().stream()
                    .filter(level -> !level.isEmpty())
                    .findFirst()
                    .ifPresent(Deque::removeLast);
            size--;
        }
        while (tiers.size() <= pending.times) {
            tiers.add(new ArrayDeque<>());
        }
        tiers.get(pending.times).addFirst(pending);
        size++;
    }

    /**
     * Fills a packet with queued messages.
     *
     * @param overhead the framing bytes added to each message
     * @param limit the number of transmissions after which a message is discarded
     * @return the free space left in the packet, in bytes
     */
    int take(int overhead, int space, int limit, long nowNanos, Consumer<byte[]> out) {
        while (tiers.size() > limit) {
            size -= tiers.removeLast().size();
        }
        int left = space;
        var taken = new ArrayList<Pending>(4);
        for (int times = 0; times < tiers.size() && left >= MIN_SPACE + overhead; times++) {
            Deque<Pending> level = tiers.get(times);
            dropExpired(level, nowNanos);
            for (var all = level.iterator(); all.hasNext() && left >= MIN_SPACE + overhead; ) {
                Pending pending = all.next();
                int length = overhead + pending.message.length;
                if (length <= left) {
                    all.remove();
                    size--;
                    left -= length;
                    out.accept(pending.message);
                    taken.add(new Pending(pending.message, times + 1, pending.sinceNanos));
                }
            }
        }
        // Requeue only after the scan, so that no message is added to the same packet twice.
        for (Pending pending : taken.reversed()) {
            if (pending.times < limit) {
                add(pending);
            }
        }
        return left;
    }

    private void dropExpired(Deque<Pending> level, long nowNanos) {
        while (!level.isEmpty() && nowNanos - level.getLast().sinceNanos > MAX_AGE.toNanos()) {
            level.removeLast();
            size--;
        }
    }
}
