package io.dunlin.gossip;

import io.dunlin.gossip.transport.TransportCounter;
import io.dunlin.gossip.wire.Bytes;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;

/**
 * Bounds the memory of best-effort messages that wait for the event loop, which a caller can submit faster than they
 * are sent. Thread-safe.
 */
final class PendingSends {
    static final int MAX_BYTES = 8 << 20;

    /** The approximate memory used by a waiting message besides its content, in bytes. */
    static final int OVERHEAD = 128;

    private final Semaphore freeBytes = new Semaphore(MAX_BYTES);
    private final LongAdder dropped = new LongAdder();

    /** Reserves memory for a message. If there is none, counts the message as dropped and returns false. */
    boolean reserve(Bytes message) {
        if (freeBytes.tryAcquire(message.length() + OVERHEAD)) {
            return true;
        }
        dropped.increment();
        return false;
    }

    void release(Bytes message) {
        freeBytes.release(message.length() + OVERHEAD);
    }

    /** Adds the dropped messages to a snapshot of the transport's counters, which only the event loop may write. */
    void addDropsTo(Map<TransportCounter, Long> snapshot) {
        snapshot.merge(TransportCounter.PACKETS_NOT_SENT_FULL, dropped.sum(), Long::sum);
    }
}
