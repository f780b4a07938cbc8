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
     * All ones if the IV is the full sequence number, otherwise zero. Using a mask lets the same compiled code serve
     * both cases.
     */
    private final long ivMask;

    /**
     * A possibly stale copy of the window's highest sequence number. {@link #accept} detects any replay that this
     * misses.
     */
    @SuppressWarnings("UnusedVariable") // accessed through HIGHEST
    private long highest;

    /**
     * Creates an association that has not received any packets.
     *
     * @param isExtended whether sequence numbers have 64 bits, of which the low 32 are transmitted
     * @param isIvSequence whether the sender is known to use the full sequence number as the IV, as Dunlin does. The
     *     high half then need not be inferred, and is recovered after a gap of any size. It is authenticated in both
     *     cases
     * @param window the size of the replay window, which must be 64 · (2^n − 1)
     */
    public InboundSa(Spi spi, SaKey key, boolean isExtended, boolean isIvSequence, int window) {
        this(spi, key, isExtended, isIvSequence, 1, window);
    }

    /**
     * Creates an association for a sender whose sequence numbers do not start at 1. Numbers below {@code first} are
     * treated as replays. If the high half of extended sequence numbers must be inferred, {@code first} must be less
     * than 2^31 away from the sender's number.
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

    public boolean isExtended() {
        return isExtended;
    }

    SaKey key() {
        return key;
    }

    /**
     * Performs the replay check before decryption. Returns the full sequence number, or 0 if the packet is a replay or
     * older than the window. The common case of a number above the highest avoids the lock, which cost 2% of a node's
     * receive time.
     */
    long expect(int low, long iv) {
        long known = (long) HIGHEST.getOpaque(this);
        long guessed = known & -1L << Integer.SIZE | Integer.toUnsignedLong(low);
        long sequence = iv & ivMask | guessed & ~ivMask;
        if ((int) sequence == low && sequence - known > 0 && sequence - known < Integer.MAX_VALUE) {
            return sequence;
        }
        return lookUp(low, iv);
    }

    private synchronized long lookUp(int low, long iv) {
        long sequence = Integer.toUnsignedLong(low);
        if (isExtended) {
            sequence = isIvSequence ? iv : ExtendedSequence.of(low, window.highest(), window.size());
        }
        return (int) sequence == low && window.isNew(sequence) ? sequence : 0;
    }

    /** Records an authenticated packet. Returns false if another worker recorded it first. */
    synchronized boolean accept(long sequence) {
        if (!window.isNew(sequence)) {
            return false;
        }
        window.accept(sequence);
        HIGHEST.setOpaque(this, window.highest()); // read by expect(), only as a hint
        return true;
    }
}
