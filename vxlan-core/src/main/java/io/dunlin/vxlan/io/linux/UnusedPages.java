package io.dunlin.vxlan.io.linux;

import io.dunlin.vxlan.wire.Memory;
import java.lang.ref.Reference;

/** Gives the kernel back the pages of memory that holds nothing yet. The JDK writes zeros to all that it allocates, which makes all of it resident, though traffic touches little of a batch. */
public final class UnusedPages {
    private static final LibcFunction MADVISE = LibcFunction.named("madvise");
    private static final int MADV_DONTNEED = 4;

    /** The largest size of a page on the supported machines, and so a multiple of this one's. */
    private static final long PAGE = 64 << 10;

    private UnusedPages() {}

    /** Releases the pages that lie wholly in fresh memory of {@link Memory#allocate}. Each comes back as zeros when it is touched (madvise(2)). A refusal leaves all as it is. */
    public static void release(Memory memory) {
        long from = memory.address() + PAGE - 1 & -PAGE;
        long to = memory.address() + memory.size() & -PAGE;
        try {
            if (memory.segment().isNative() && to > from) {
                MADVISE.callUnchecked(from, to - from, MADV_DONTNEED, 0, 0);
            }
        } finally {
            Reference.reachabilityFence(memory);
        }
    }
}
