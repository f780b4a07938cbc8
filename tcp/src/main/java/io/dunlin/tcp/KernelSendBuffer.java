package io.dunlin.tcp;

/**
 * Chooses the size of the kernel's send buffer on the host side of a relay. Not thread-safe.
 *
 * <p>Linux grows a send buffer to 4 MB, and a client that stops reading keeps it full. A few hundred such clients would
 * reach {@code tcp_mem} and slow down every program on the host. Once many connections are stalled, relays therefore
 * set {@code SO_SNDBUF}. The size shrinks with the number of stalled connections, and grows with the amount of data
 * that the connection has transferred. Otherwise the kernel's autotuning is left enabled, because it cannot be turned
 * back on.
 */
public final class KernelSendBuffer {
    /**
     * The total that is divided among the stalled connections, in bytes. All sizes are option values, which Linux
     * doubles for its bookkeeping.
     */
    private static final int SHARED = 1 << 25;

    private static final int MIN_SIZE = 1 << 15;
    private static final int MAX_SIZE = 1 << 21;

    /** The number of bytes that a connection must transfer per byte of buffer to exceed its share. */
    private static final int EARNING_RATIO = 128;

    private final BufferBudget budget;
    private long written;

    /** The configured size, or 0 while the kernel autotunes it. */
    private int size;

    /** Creates an instance that initially leaves the size to the kernel. */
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
        int desired = Integer.highestOneBit(Math.clamp(deserved, MIN_SIZE, MAX_SIZE));
        int changed = desired == size ? 0 : desired;
        size = desired;
        return changed;
    }
}
