package io.dunlin.agent.java17;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;

/**
 * Allocates zeroed direct buffers, which the garbage collector never copies. Unlike the original, it leaves freeing them
 * to the collector, so a segment stays usable after its arena is closed. Thread-safe.
 */
@Replaces(Arena.class)
public final class BufferArena implements AutoCloseable {
    private static final BufferArena INSTANCE = new BufferArena();

    private BufferArena() {}

    public static BufferArena ofAuto() {
        return INSTANCE;
    }

    public static BufferArena ofConfined() {
        return INSTANCE;
    }

    public static BufferArena ofShared() {
        return INSTANCE;
    }

    public Segment allocate(long size) {
        return allocate(size, 1);
    }

    public Segment allocate(long size, long alignment) {
        ByteBuffer padded = ByteBuffer.allocateDirect(Math.toIntExact(size + alignment - 1));
        int start = -padded.alignmentOffset(0, (int) alignment) & (int) alignment - 1;
        return Segment.ofBuffer(padded.slice(start, (int) size));
    }

    @Override
    public void close() {}
}
