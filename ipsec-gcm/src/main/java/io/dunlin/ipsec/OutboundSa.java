package io.dunlin.ipsec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;

/**
 * An outbound security association, which holds a key and a sequence number counter. Thread-safe: all worker threads
 * that send to the same peer reserve sequence numbers from this object, and no number is issued twice.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class OutboundSa {
    private static final VarHandle USED;

    static {
        try {
            USED = MethodHandles.lookup().findVarHandle(OutboundSa.class, "used", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final Spi spi;
    private final SaKey key;
    private final boolean isExtended;
    private final long before; // the first valid sequence number minus one
    private final long last;
    private final long ivMask;
    private final UnusedNumbers unused = new UnusedNumbers();

    @SuppressWarnings("UnusedVariable") // accessed through USED
    private volatile long used;

    /**
     * Creates an association that has not sent any packets.
     *
     * @param isExtended whether sequence numbers have 64 bits (RFC 4303 section 2.2.1); the receiver must use the same
     *     setting
     * @param packets the number of packets after which the association is exhausted; sequence numbers never wrap (RFC
     *     4303 section 3.3.3)
     * @throws IllegalArgumentException if this {@code SaKey} already belongs to such an association. Another {@code SaKey}
     *     with the same bytes cannot be detected, so a key that may have been used before needs the other constructor
     */
    public OutboundSa(Spi spi, SaKey key, boolean isExtended, long packets) {
        this(spi, key, isExtended, 1, packets, 0);
    }

    /**
     * Creates a security association whose key may have been used before, such as a manually configured key.
     *
     * @param first the first sequence number: 1, or a number higher than any that the receiver has seen, so that
     *     packets are not rejected as replays. Sequence numbers only increase from there, so none is used twice
     * @param packets the number of packets that may be sent, starting at {@code first}
     * @param ivMask a fresh random number. Each IV is the sequence number XOR this mask, so IVs almost certainly differ
     *     from those used before a restart
     */
    public OutboundSa(Spi spi, SaKey key, boolean isExtended, long first, long packets, long ivMask) {
        SequenceNumbers.checkFirst(first, isExtended);
        long maxPackets = SequenceNumbers.last(isExtended) - (first - 1);
        if (packets < 1 || packets > maxPackets) {
            throw new IllegalArgumentException("invalid limit of " + packets + " packets for one security association"
                    + (first == 1 ? "" : " starting at sequence number " + first) + ": expected 1 to " + maxPackets);
        }
        this.spi = Objects.requireNonNull(spi, "spi");
        this.key = Objects.requireNonNull(key, "key");
        this.isExtended = isExtended;
        this.before = first - 1;
        this.last = before + packets;
        this.used = before;
        this.ivMask = ivMask;
        key.addSender(this);
    }

    public Spi spi() {
        return spi;
    }

    /** Returns whether this security association uses extended (64-bit) sequence numbers. */
    public boolean isExtended() {
        return isExtended;
    }

    /**
     * Returns the key of this association.
     *
     * @hidden
     */
    public SaKey key() {
        return key;
    }

    UnusedNumbers unused() {
        return unused;
    }

    /** Returns whether this association starts with an IV that an earlier one starts with or has used. */
    boolean repeatsNoncesOf(OutboundSa earlier) {
        long sequence = iv(before + 1) ^ earlier.ivMask;
        return sequence > earlier.before && sequence - earlier.before <= Math.max(1, earlier.used());
    }

    /** Returns the IV for a sequence number. It is the number XOR a constant, so different numbers have different IVs. */
    long iv(long sequence) {
        return sequence ^ ivMask;
    }

    /**
     * Reserves {@code count} sequence numbers.
     *
     * @return the first number, or 0 if not enough are left
     */
    long reserve(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("cannot take " + count + " sequence numbers: expected 0 or more");
        }
        long taken = (long) USED.getAndAdd(this, (long) count);
        if (taken > last - count || taken < 0) { // The counter is negative if another thread has just overflowed it.
            USED.setVolatile(this, last);
            return 0;
        }
        return taken + 1;
    }

    /** Returns the number of sequence numbers reserved so far. */
    public long used() {
        return Math.min(used, last) - before;
    }
}
