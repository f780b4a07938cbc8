package io.dunlin.agent.java17;

import io.dunlin.common.host.DirectBuffers;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Allocates zeroed direct buffers, which the garbage collector never copies. Unlike the original, it leaves freeing them
 * to the collector, so a segment stays usable after its arena is closed. Thread-safe.
 */
@Replaces(Arena.class)
public final class BufferArena implements AutoCloseable {
    private static final BufferArena GLOBAL = new BufferArena();

    /** Native code knows a buffer only by its address, which does not keep it alive. Guarded by this. */
    private final List<ByteBuffer> buffers = new ArrayList<>();

    private BufferArena() {}

    public static BufferArena ofAuto() {
        return new BufferArena();
    }

    public static BufferArena ofConfined() {
        return new BufferArena();
    }

    public static BufferArena ofShared() {
        return new BufferArena();
    }

    public static BufferArena global() {
        return GLOBAL;
    }

    public Segment allocate(Layout layout) {
        return allocate(layout.byteSize(), layout.byteSize());
    }

    public Segment allocate(long size) {
        return allocate(size, 1);
    }

    public synchronized Segment allocate(long size, long alignment) {
        ByteBuffer padded = DirectBuffers.allocate(Math.toIntExact(size + alignment - 1));
        buffers.add(padded);
        int start = -padded.alignmentOffset(0, (int) alignment) & (int) alignment - 1;
        return Segment.ofBuffer(padded.slice(start, (int) size));
    }

    @Override
    public synchronized void close() {
        buffers.forEach(Reference::reachabilityFence);
        buffers.clear();
    }
}
