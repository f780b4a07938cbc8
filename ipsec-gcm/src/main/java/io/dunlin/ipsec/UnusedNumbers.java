package io.dunlin.ipsec;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The sequence numbers of an outbound association that have been reserved but not used. Only these may encrypt a
 * packet, once each, so no nonce repeats. Thread-safe.
 *
 * <p>Each {@link EspSeal} keeps its latest reservation to itself, so workers that use their numbers in order share
 * nothing. Numbers move here if they are skipped, used out of order, or passed to another {@code EspSeal}.
 */
final class UnusedNumbers {
    /** Numbers may stay unused forever, so the oldest ranges are forgotten, and their numbers are then refused. */
    static final int MAX_RANGES = 4096;

    private final List<EspSeal> holders = new CopyOnWriteArrayList<>();
    private final NavigableMap<Long, Long> lastByFirst = new TreeMap<>();

    void register(EspSeal holder) {
        holders.add(holder);
    }

    void unregister(EspSeal holder) {
        holders.remove(holder);
    }

    /** Adds the numbers from {@code first} to {@code last}, inclusive. */
    synchronized void add(long first, long last) {
        Map.Entry<Long, Long> below = lastByFirst.lowerEntry(first);
        lastByFirst.put(below != null && below.getValue() == first - 1 ? below.getKey() : first, last);
        if (lastByFirst.size() > MAX_RANGES) {
            lastByFirst.pollFirstEntry();
        }
    }

    /** Marks a number as used, and returns false if it is not available. The caller must hold no cipher's lock. */
    boolean use(long sequence) {
        if (remove(sequence)) {
            return true;
        }
        holders.forEach(EspSeal::shareReservation);
        return remove(sequence);
    }

    private synchronized boolean remove(long sequence) {
        Map.Entry<Long, Long> range = lastByFirst.floorEntry(sequence);
        if (range == null || range.getValue() < sequence) {
            return false;
        }
        lastByFirst.remove(range.getKey());
        if (range.getKey() < sequence) {
            add(range.getKey(), sequence - 1);
        }
        if (sequence < range.getValue()) {
            add(sequence + 1, range.getValue());
        }
        return true;
    }
}
