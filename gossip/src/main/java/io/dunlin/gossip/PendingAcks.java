package io.dunlin.gossip;

import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Tracks the pings that are awaiting an ack. Sequence numbers have 32 bits and start at a random value, so that they
 * are hard to guess.
 */
final class PendingAcks {
    /**
     * The maximum number of pings awaiting an ack. Each ping is removed when it times out, so this limit caps the
     * number of indirect pings that peers can request per timeout period.
     */
    static final int MAX_PENDING = 2048;

    private final Map<Long, Waiter> bySequence = new HashMap<>();
    private int last;

    PendingAcks(RandomGenerator random) {
        this.last = random.nextInt();
    }

    /** Receives the responses to a ping. */
    interface Waiter {
        /** Called at most once, when the ack arrives. By then, the ping has already been unregistered. */
        void ack();

        /**
         * Called when the intermediary of an indirect ping reports that the target did not ack. May be called more than
         * once.
         */
        default void nack() {}
    }

    boolean isFull() {
        return bySequence.size() >= MAX_PENDING;
    }

    /** Registers a waiter for the ack of a new ping, and returns the sequence number to use for that ping. */
    long register(Waiter waiter) {
        long sequence = Integer.toUnsignedLong(++last);
        bySequence.put(sequence, waiter);
        return sequence;
    }

    void unregister(long sequence) {
        bySequence.remove(sequence);
    }

    /** Delivers an ack. Returns false if the sequence number is not pending. */
    boolean ack(long sequence) {
        Waiter waiter = bySequence.remove(sequence);
        if (waiter != null) {
            waiter.ack();
        }
        return waiter != null;
    }

    /** Delivers a nack. Returns false if the sequence number is not pending. */
    boolean nack(long sequence) {
        Waiter waiter = bySequence.get(sequence);
        if (waiter != null) {
            waiter.nack();
        }
        return waiter != null;
    }
}
