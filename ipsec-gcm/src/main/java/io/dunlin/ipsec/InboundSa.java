package io.dunlin.ipsec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * An inbound security association: its key and its replay window. Thread-safe, because the packets from one node may be
 * spread over several workers.
 */
public final class InboundSa {
    private static final VarHandle HIGHEST;

    static {
        try {
            HIGHEST = MethodHandles.lookup().findVarHandle(InboundSa.class, "highest", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final Spi spi;
    private final SaKey key;
    private final boolean isExtended;
    private final boolean isIvSequence;
    private final ReplayWindow window;

    /**
     * A mask with all bits set if the IV is the full 64-bit sequence number, otherwise zero. Masking instead of
     * branching lets the same JIT-compiled code handle both cases.
     */
    private final long ivMask;

    /**
     * A copy of the replay window's highest sequence number, for the lock-free replay check. The copy may be stale,
     * which is safe because {@link #accept} repeats the check under the lock.
     */
    @SuppressWarnings("UnusedVariable") // accessed through HIGHEST
    private long highest;

    /**
     * Creates an inbound security association that has not received any packets.
     *
     * @param isExtended whether to use extended (64-bit) sequence numbers, of which only the low 32 bits are
     *     transmitted
     * @param isIvSequence whether the sender is known to use the full sequence number as the IV, as Dunlin does. If so,
     *     the high 32 bits are read from the IV instead of being inferred, which works after any amount of packet loss.
     *     The high bits are authenticated in both cases
     * @param window the size of the replay window, which must be 64 · (2^n − 1)
     */
    public InboundSa(Spi spi, SaKey key, boolean isExtended, boolean isIvSequence, int window) {
        this(spi, key, isExtended, isIvSequence, 1, window);
    }

    /**
     * Creates a security association for a sender whose sequence numbers do not start at 1. Numbers below {@code first}
     * are treated as replays. If the high 32 bits of extended sequence numbers must be inferred, {@code first} must be
     * within 2^31 of the sender's current sequence number.
     *
     * @param first the lowest acceptable sequence number
     */
    public InboundSa(Spi spi, SaKey key, boolean isExtended, boolean isIvSequence, long first, int window) {
        SequenceNumbers.checkFirst(first, isExtended);
        this.spi = spi;
        this.key = key;
        this.isExtended = isExtended;
        this.isIvSequence = isIvSequence;
        this.ivMask = isExtended && isIvSequence ? -1 : 0;
        this.window = new ReplayWindow(first, window);
        this.highest = this.window.highest();
    }

    public Spi spi() {
        return spi;
    }

    /** Returns whether this security association uses extended (64-bit) sequence numbers. */
    public boolean isExtended() {
        return isExtended;
    }

    /** Returns the highest sequence number of an authentic packet so far. Thread-safe. */
    public long highestReceived() {
        return (long) HIGHEST.getOpaque(this);
    }

    SaKey key() {
        return key;
    }

    /**
     * Performs the replay check before decryption. Returns the full sequence number, or 0 if the packet is a replay or
     * is older than the replay window. In-order packets take a lock-free fast path, because locking cost 2% of a node's
     * receive time.
     */
    long checkReplay(int low, long iv) {
        long known = (long) HIGHEST.getOpaque(this);
        long guessed = known & -1L << Integer.SIZE | Integer.toUnsignedLong(low);
        long sequence = iv & ivMask | guessed & ~ivMask;
        if ((int) sequence == low && sequence - known > 0 && sequence - known < Integer.MAX_VALUE) {
            return sequence;
        }
        return checkReplayLocked(low, iv);
    }

    private synchronized long checkReplayLocked(int low, long iv) {
        long sequence = Integer.toUnsignedLong(low);
        if (isExtended) {
            sequence = isIvSequence ? iv : ExtendedSequence.of(low, window.highest(), window.size());
        }
        return (int) sequence == low && window.isNew(sequence) ? sequence : 0;
    }

    /**
     * Marks the sequence number of an authenticated packet as received. Returns false if it is a replay, which happens
     * if another worker thread accepted the same number first.
     */
    synchronized boolean accept(long sequence) {
        if (!window.isNew(sequence)) {
            return false;
        }
        window.accept(sequence);
        // checkReplay() reads this value without the lock, and tolerates a stale value
        HIGHEST.setOpaque(this, window.highest());
        return true;
    }
}
