package io.dunlin.vxlan.io.linux.internal;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Holds the {@code errno} captured by a native call. Each caller keeps an instance so that calls do not allocate. Not
 * thread-safe.
 *
 * <p>The memory is managed by the garbage collector, because a downcall would have to acquire and release a closeable
 * arena on every call.
 */
public final class CallState {
    static final String ERRNO = "errno";

    /** On Linux, the captured state has no other field than {@code errno}. */
    private final MemorySegment memory = Arena.ofAuto().allocate(ValueLayout.JAVA_INT);

    /** Returns the segment to pass as the first argument of a downcall handle. */
    MemorySegment memory() {
        return memory;
    }

    /**
     * Returns the result of a native call, or the negated errno if the result is -1. The result must not be less than
     * -1. The code is deliberately branch-free. With a branch, the JIT would compile only the common case, and the
     * first occurrence of the other case would deoptimize the data path.
     */
    int orError(int result) {
        int failed = result >> (Integer.SIZE - 1);
        return failed & -memory.get(ValueLayout.JAVA_INT, 0) | ~failed & result;
    }
}
