package io.dunlin.tcp;

/**
 * Computes the {@code SO_SNDBUF} value for the kernel socket of a proxied connection. Not thread-safe.
 *
 * <p>Linux autotunes a send buffer up to 4 MB, and a client that stops reading keeps that buffer full. A few hundred
 * such clients would reach the {@code tcp_mem} limit and slow down every program on the host. The proxy therefore sets
 * {@code SO_SNDBUF}, but only once many connections are stalled, because setting the option disables autotuning
 * permanently. The size decreases with the number of stalled connections, and increases with the amount of data that
 * the connection has transferred.
 */
public final class KernelSendBuffer {
    /**
     * The total send buffer size that is divided among the stalled connections, in bytes. All sizes in this class are
     * {@code SO_SNDBUF} values, which Linux doubles to allow for overhead.
     */
    private static final int SHARED_TOTAL_BYTES = 1 << 25;

    private static final int MIN_SIZE = 1 << 15;
    private static final int MAX_SIZE = 1 << 21;

    /**
     * The ratio of bytes written to send buffer size. A connection that has transferred a lot of data may exceed its
     * fair share: its send buffer can grow to the total bytes written divided by this ratio.
     */
    private static final int BYTES_WRITTEN_PER_BUFFER_BYTE = 128;

    private final BufferBudget budget;
    private long written;

    /** The current {@code SO_SNDBUF} value, or 0 while the kernel autotunes the buffer. */
    private int size;

    /** Creates an instance for a socket whose send buffer is still autotuned by the kernel. */
    public KernelSendBuffer(BufferBudget budget) {
        this.budget = budget;
    }

    /**
     * Returns the total of all recorded writes, in bytes.
     *
     * @since 0.9.0
     */
    public long written() {
        return written;
    }

    /**
     * Records a write, and returns the new value for {@code SO_SNDBUF}, or 0 if the option should not be changed.
     * Always returns 0 until 32 KiB have been written.
     */
    public int wrote(int bytes) {
        written += bytes;
        if (written < MIN_SIZE) {
            return 0;
        }
        if (size == 0 && !budget.hasManyStalled()) {
            return 0;
        }
        long allowed = Math.max(
                SHARED_TOTAL_BYTES / Math.max(1, budget.stalledConnections()), written / BYTES_WRITTEN_PER_BUFFER_BYTE);
        int desired = Integer.highestOneBit(Math.clamp(allowed, MIN_SIZE, MAX_SIZE));
        int changed = desired == size ? 0 : desired;
        size = desired;
        return changed;
    }
}
