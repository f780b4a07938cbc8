package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.wire.Memory;
import java.lang.ref.Reference;

/**
 * Returns the physical pages of newly allocated memory to the kernel, to reduce the resident set size. The JDK zeroes
 * all memory that it allocates, which makes every page resident. Traffic, however, usually touches only a small part of
 * a packet batch.
 */
public final class UnusedPages {
    private static final LibcFunction MADVISE = LibcFunction.named("madvise");
    private static final int MADV_DONTNEED = 4;

    /** The largest page size on supported platforms, and therefore a multiple of the actual page size. */
    private static final long PAGE = 64 << 10;

    private UnusedPages() {}

    /**
     * Releases all whole pages of memory freshly obtained from {@link Memory#allocate}. A released page reads as zeros
     * on its next access (madvise(2)). Failure is harmless and is ignored.
     */
    public static void release(Memory memory) {
        if (!memory.segment().isNative() || memory.size() == 0) {
            return;
        }
        var _ = memory.u8(0); // This throws if the arena is closed, when the pages may belong to someone else.
        long from = memory.address() + PAGE - 1 & -PAGE;
        long to = memory.address() + memory.size() & -PAGE;
        try {
            if (to > from) {
                MADVISE.callUnchecked(from, to - from, MADV_DONTNEED, 0, 0);
            }
        } finally {
            Reference.reachabilityFence(memory);
        }
    }
}
