package io.dunlin.gossip;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * A queue of messages that are each transmitted a limited number of times. Messages with the fewest transmissions go
 * first, and among those the newest. When the queue is full, the most transmitted message is dropped, because it has
 * spread the furthest. Messages also expire, so that a burst of updates is not retransmitted for minutes after every
 * member has learned of it.
 */
final class NewsQueue {
    /** The minimum free space in a packet, in bytes, for which the queue is searched. */
    private static final int LEAST_SPACE = 32;

    /** The maximum age of a message: three times as long as all its transmissions take under light load. */
    static final Duration NEW = Duration.ofSeconds(3);

    private final int capacity;
    /** The queued messages, indexed by transmission count, newest first. */
    private final List<Deque<News>> told = new ArrayList<>();

    private int size;

    NewsQueue(int capacity) {
        this.capacity = capacity;
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record News(byte[] message, int times, long sinceNanos) {}

    boolean isEmpty() {
        return size == 0;
    }

    /** Adds a message that has already been transmitted {@code times} times. */
    void add(byte[] message, int times, long nowNanos) {
        add(new News(message, times, nowNanos));
    }

    private void add(News news) {
        if (size == capacity) {
            told.reversed().stream()
                    .filter(level -> !level.isEmpty())
                    .findFirst()
                    .ifPresent(Deque::removeLast);
            size--;
        }
        while (told.size() <= news.times) {
            told.add(new ArrayDeque<>());
        }
        told.get(news.times).addFirst(news);
        size++;
    }

    /**
     * Fills a packet with queued messages.
     *
     * @param overhead the framing bytes added to each message
     * @param limit the number of transmissions after which a message is discarded
     * @return the remaining part of {@code space}, in bytes
     */
    int take(int overhead, int space, int limit, long nowNanos, Consumer<byte[]> out) {
        while (told.size() > limit) {
            size -= told.removeLast().size();
        }
        int left = space;
        var taken = new ArrayList<News>(4);
        for (int times = 0; times < told.size() && left >= LEAST_SPACE + overhead; times++) {
            Deque<News> level = told.get(times);
            dropOld(level, nowNanos);
            for (var all = level.iterator(); all.hasNext() && left >= LEAST_SPACE + overhead; ) {
                News news = all.next();
                int length = overhead + news.message.length;
                if (length <= left) {
                    all.remove();
                    size--;
                    left -= length;
                    out.accept(news.message);
                    taken.add(new News(news.message, times + 1, news.sinceNanos));
                }
            }
        }
        // Requeue after the scan, so that no message is taken twice.
        for (News news : taken.reversed()) {
            if (news.times < limit) {
                add(news);
            }
        }
        return left;
    }

    private void dropOld(Deque<News> level, long nowNanos) {
        while (!level.isEmpty() && nowNanos - level.getLast().sinceNanos > NEW.toNanos()) {
            level.removeLast();
            size--;
        }
    }
}
