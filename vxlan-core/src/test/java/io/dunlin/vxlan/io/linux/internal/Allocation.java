package io.dunlin.vxlan.io.linux.internal;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/**
 * Measures what calls allocate once they are JIT-compiled. Until then every native call allocates its arguments, and
 * the time to compilation depends on machine load. The calls are therefore repeated until they stop allocating, for a
 * few seconds at most.
 */
public final class Allocation {
    private static final int MAX_ROUNDS = 5_000;
    private static final int CALLS_PER_ROUND = 100;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Allocation() {}

    /** The code to measure, which runs on the calling thread. */
    @FunctionalInterface
    public interface Calls {
        void run() throws IOException;
    }

    /** Returns the bytes allocated by the last round of 100 {@code calls}. */
    public static long whenWarm(Calls calls) throws IOException {
        long allocated = Long.MAX_VALUE;
        for (int round = 0; round < MAX_ROUNDS && allocated != 0; round++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < CALLS_PER_ROUND; i++) {
                calls.run();
            }
            allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        }
        return allocated;
    }
}
