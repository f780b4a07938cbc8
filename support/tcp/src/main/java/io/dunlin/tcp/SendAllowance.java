package io.dunlin.tcp;

import java.util.concurrent.TimeUnit;

/**
 * Sizes a connection's send buffer within the {@link BufferBudget}. Data cannot be discarded once the application has
 * written it, so the only way to save memory is to block the writer early.
 */
final class SendAllowance {
    /**
     * The minimum average size of in-flight segments, in bytes. Under memory pressure, writes are blocked while the
     * average is below this value, because tracking such small segments in the scoreboard would take more memory than
     * the data itself.
     */
    private static final int MIN_AVERAGE_SEGMENT = 32;

    /** On a path with at least this round-trip time, the buffer may grow beyond {@link TcpStack#SEND_BUFFER}. */
    private static final long LONG_PATH = TimeUnit.MILLISECONDS.toNanos(5);

    /** While stalled connections crowd the budget, a buffer holds at most this fraction of the bytes delivered so far. */
    private static final int EARNED_DIVISOR = 32;

    private SendAllowance() {}

    /** Returns how many more bytes may be buffered. */
    static int writableBytes(Sender sender, BufferBudget budget) {
        return Math.max(0, limit(sender, budget) - sender.buffer().size());
    }

    /**
     * Returns the size limit of the send buffer. Under memory pressure, the limit is kept close to the peer's receive
     * window, so that the buffer stays almost empty if the peer stops reading.
     */
    private static int limit(Sender sender, BufferBudget budget) {
        SendBuffer buffer = sender.buffer();
        int held = buffer.capacity();
        int share = Math.clamp(budget.share(held), TcpStack.MIN_BUFFER, useful(sender.recovery()));
        if (!budget.isUnderPressure()) {
            return share;
        }
        if (sender.recovery().scoreboard().count() > MIN_AVERAGE_SEGMENT + buffer.size() / MIN_AVERAGE_SEGMENT) {
            return 0;
        }
        if (budget.isCrowded()) {
            // A peer that is short of memory itself leaves a whole window unacknowledged when it stalls. The remaining
            // memory therefore goes to the connections that have shown that they make progress.
            share = Math.clamp(Long.highestOneBit(buffer.delivered() / EARNED_DIVISOR), TcpStack.MIN_BUFFER, share);
        }
        int desired = Math.clamp(sender.window().bytes(), Rings.MIN_CAPACITY, share);
        return desired <= held || budget.hasBasic(Rings.capacityFor(desired) - held) ? desired : held;
    }

    /** Returns the largest size that helps. Only a long path needs more than fits well in the processor's cache. */
    private static int useful(Recovery recovery) {
        boolean isLong =
                recovery.rtt().minRtt() >= LONG_PATH && recovery.cubic().window() > TcpStack.SEND_BUFFER / 2;
        return isLong ? TcpStack.MAX_WINDOW : TcpStack.SEND_BUFFER;
    }

    /**
     * Shrinks the send buffer if its capacity far exceeds the connection's share of the memory budget. Up to twice the
     * share is tolerated as hysteresis, to avoid repeated resizing.
     */
    static void shrinkToShare(SendBuffer buffer, BufferBudget budget) {
        int held = buffer.capacity();
        if (held > TcpStack.MIN_BUFFER && buffer.size() <= held / 4 && budget.share(held) <= held / 4) {
            buffer.shrinkTo(held / 4);
        }
    }
}
