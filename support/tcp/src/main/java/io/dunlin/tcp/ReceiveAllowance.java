package io.dunlin.tcp;

/**
 * Sizes a connection's receive buffer within the {@link BufferBudget}. The limit grows while the application reads fast
 * enough, and shrinks under memory pressure.
 */
final class ReceiveAllowance {
    /**
     * The number of unread bytes that are acknowledged under any memory pressure. The value is chosen so that a
     * minimum-size receive buffer can hold these bytes plus one Ethernet-sized segment.
     */
    static final int ALWAYS_ACKNOWLEDGED = 512;

    /**
     * The number of full receive windows that the application must read under memory pressure before the window size is
     * doubled. Otherwise half a window is enough, which keeps the window ahead of a sender in slow start.
     */
    private static final int GROWTH_WINDOWS = 2;

    // While many connections are stalled, receive windows start smaller and grow more slowly. The reason is that data
    // discarded by this receiver still occupies the sender's kernel buffers.
    private static final int REDUCED_INITIAL_WINDOW = 1 << 15;
    private static final int REDUCED_GROWTH_WINDOWS = 32;

    private final BufferBudget budget;
    private int limit;
    private int minLimit = TcpStack.MIN_BUFFER;
    private int readSinceRaise;
    private boolean isStarved;
    private boolean isEvictable;

    ReceiveAllowance(BufferBudget budget) {
        this.budget = budget;
        int first = budget.hasManyStalled() ? REDUCED_INITIAL_WINDOW : TcpStack.INITIAL_WINDOW;
        this.limit = Math.clamp(budget.share(0), minLimit, first);
    }

    /** Ensures that the buffer may always hold two segments of the given size. */
    void fit(int segment) {
        minLimit = Math.max(minLimit, Rings.capacityFor(2 * segment));
        limit = Math.max(limit, minLimit);
    }

    /** Returns the size limit of the buffer, a power of two. */
    int limit() {
        return limit;
    }

    /** Returns the lower bound of the limit. Buffers up to this size count as basic memory in the budget. */
    int minLimit() {
        return minLimit;
    }

    /** Marks the connection as one that serves an outside client. */
    void setEvictable() {
        isEvictable = true;
    }

    /** Returns how many unread bytes may be acknowledged, after which they can no longer be discarded. */
    int acknowledgeable() {
        if (!budget.isUnderPressure()) {
            return TcpStack.MAX_WINDOW;
        }
        // An application's reply of ordinary size should not depend on its sender staying alive just because two other
        // buffers are full. Outside clients get no such allowance, because each could hold it for as long as it likes.
        return !isEvictable && budget.hasHeadroom() ? TcpStack.INITIAL_WINDOW : ALWAYS_ACKNOWLEDGED;
    }

    /** Returns whether data was dropped because the budget did not even allow a buffer of the minimum size. */
    boolean isStarved() {
        return isStarved;
    }

    /**
     * Returns how much data the window may invite into a buffer of the given capacity. A peer gives up if its data is
     * dropped again and again in an open window, but it waits indefinitely for a closed one.
     */
    int window(int held) {
        return isStarved ? held : limit;
    }

    /** Returns the capacity that the budget allows, up to {@code needed} bytes. A refusal also lowers the limit. */
    int request(int needed, int held) {
        int desired = Rings.capacityFor(needed);
        if (desired > minLimit && budget.hasBulk(desired - held)) {
            return needed;
        }
        int granted = held >= minLimit || budget.hasBasic(minLimit - held) ? Math.max(held, minLimit) : held;
        if (granted >= needed) {
            return needed;
        }
        limit = Math.clamp(granted, minLimit, limit);
        isStarved = granted < minLimit;
        return granted;
    }

    /** Ends the starvation if there is memory now, and returns whether it did. */
    boolean tryRecover(int held) {
        boolean recovers = isStarved && budget.hasBasic(minLimit - held);
        isStarved &= !recovers;
        return recovers;
    }

    /**
     * Doubles the limit if the application reads fast enough, but keeps it within the connection's share of the budget.
     * Returns whether the limit was reconsidered, so that the buffer may now be larger than it.
     */
    boolean onRead(int consumed, int held) {
        readSinceRaise += consumed;
        boolean isRaised = readSinceRaise > limit / 2 && readSinceRaise > growthWindows() * limit;
        if (isRaised) {
            readSinceRaise = 0;
        } else if (held <= minLimit || !budget.isUnderPressure()) {
            return false;
        }
        int desired = Math.min(isRaised ? 2 * limit : limit, TcpStack.MAX_WINDOW);
        limit = Math.clamp(budget.share(held), minLimit, desired);
        return true;
    }

    private int growthWindows() {
        if (budget.hasManyStalled()) {
            return REDUCED_GROWTH_WINDOWS;
        }
        return budget.isUnderPressure() ? GROWTH_WINDOWS : 0;
    }

    /**
     * Lowers the limit, because the application has stopped reading.
     *
     * @param hasDiscarded whether in-order data was discarded
     */
    void onStalled(boolean hasDiscarded) {
        limit = Math.max(minLimit, Math.min(limit / 2, TcpStack.INITIAL_WINDOW));
        if (hasDiscarded) {
            budget.countPruned();
        }
    }
}
