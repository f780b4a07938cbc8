package io.dunlin.common.host;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/** Allocates the data path's direct buffers. Thread-safe. */
public final class DirectBuffers {
    private static volatile IntFunction<ByteBuffer> allocator = ByteBuffer::allocateDirect;

    private DirectBuffers() {}

    /** Replaces the JDK's allocator. Only the agent, which has its own copy of this class, may call this. */
    public static void useAllocator(IntFunction<ByteBuffer> replacement) {
        allocator = replacement;
    }

    /** Returns a zeroed buffer, which is freed when it and all its views are unreachable. */
    public static ByteBuffer allocate(int bytes) {
        return allocator.apply(bytes);
    }
}
