package io.dunlin.tcp;

/**
 * Chooses the size of the kernel's send buffer on the host's side of a relay. Not thread-safe.
 *
 * <p>Linux grows a send buffer to 4 MB, and a client that stops reading keeps it full. A few hundred such clients would reach {@code tcp_mem} and slow down every program on the host. So once
 * many connections are stalled, relays set {@code SO_SNDBUF}: the more are stalled the smaller, and larger again as a connection shows that it transfers much. Otherwise the kernel's autotuning
 * is left alone, since it cannot be turned back on.
 */
public final class KernelSendBuffer {
    /** Divided by the number of stalled connections. All sizes are those of the option, which Linux doubles for its bookkeeping. */
    private static final int SHARED = 1 << 25;

    private static final int MIN_SIZE = 1 << 15;
    private static final int MAX_SIZE = 1 << 21;

    /** Bytes to transfer for each byte of buffer beyond the share. */
    private static final int EARNING_RATIO = 128;

    private final BufferBudget budget;
    private long written;

    /** 0 while the kernel chooses. */
    private int size;

    /** Starts with the size left to the kernel. */
    public KernelSendBuffer(BufferBudget budget) {
        this.budget = budget;
    }

    /** Counts a write, and returns the value to set {@code SO_SNDBUF} to, or 0 to leave it as it is. Short responses never change it. */
    public int wrote(int bytes) {
        written += bytes;
        if (written < MIN_SIZE) {
            return 0;
        }
        if (size == 0 && !budget.hasManyStalled()) {
            return 0;
        }
        long deserved = Math.max(SHARED / Math.max(1, budget.stalledConnections()), written / EARNING_RATIO);
        int wanted = Integer.highestOneBit(Math.clamp(deserved, MIN_SIZE, MAX_SIZE));
        int changed = wanted == size ? 0 : wanted;
        size = wanted;
        return changed;
    }
}
