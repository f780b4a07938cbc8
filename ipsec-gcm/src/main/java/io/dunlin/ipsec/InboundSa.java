package io.dunlin.ipsec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;

/**
 * An inbound security association: its key and its replay window. Thread-safe, because the packets from one node may be
 * spread over several workers.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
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
    private final ReplayWindow window;

    /**
     * A mask with all bits set if the IV is the full 64-bit sequence number, otherwise zero. Masking instead of
     * branching lets the same JIT-compiled code handle both cases.
     */
    private final long ivMask;

    /** Likewise, all bits are set if the sequence numbers are extended. */
    private final long extendedMask;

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
        this.spi = Objects.requireNonNull(spi, "spi");
        this.key = Objects.requireNonNull(key, "key");
        this.isExtended = isExtended;
        this.extendedMask = isExtended ? -1 : 0;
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

    /**
     * Returns the key of this association.
     *
     * @hidden
     */
    public SaKey key() {
        return key;
    }

    /**
     * Returns a packet's full sequence number, or 0 if it is older than the replay window. This takes no lock, so a
     * duplicate inside the window is detected only after decryption. A forger could cause that work with a new number too.
     */
    long sequenceOf(int low, long iv) {
        long known = highestReceived();
        long inferred = ExtendedSequence.of(low, known, window.size()) & extendedMask
                | Integer.toUnsignedLong(low) & ~extendedMask;
        long sequence = iv & ivMask | inferred & ~ivMask;
        return (int) sequence == low && sequence > Math.max(0, known - window.size()) ? sequence : 0;
    }

    /** Marks the sequence numbers of authentic packets as received, and replaces those of replays with 0. */
    synchronized void accept(long[] sequences, int count) {
        for (int i = 0; i < count; i++) {
            // As an unsigned number, an error code would move the window past every packet.
            if (sequences[i] > 0 && window.isNew(sequences[i])) {
                window.accept(sequences[i]);
            } else {
                sequences[i] = 0;
            }
        }
        HIGHEST.setOpaque(this, window.highest()); // sequenceOf() reads this without the lock.
    }
}
