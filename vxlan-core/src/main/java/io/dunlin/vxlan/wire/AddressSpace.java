package io.dunlin.vxlan.wire;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Reads and writes integers in host byte order at native addresses, <b>without any check</b>. The segment is a constant, so the
 * JIT compiler reduces each access to one instruction. Only {@link Memory} may call this class, after it has checked the bounds.
 * Initializing it needs native access.
 */
final class AddressSpace {
    @SuppressWarnings("restricted")
    private static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    /** No address has the two highest bits set. Clearing them shows the compiler that the segment's own check cannot fail. */
    private static final long MASK = (1L << 62) - 1;

    private AddressSpace() {}

    /** Returns whether the methods reach all of a segment. A system that tags its pointers may set the highest bits. */
    static boolean contains(MemorySegment segment) {
        return ((segment.address() | segment.address() + segment.byteSize()) & ~MASK) == 0;
    }

    static byte getByte(long address) {
        return ALL.get(ValueLayout.JAVA_BYTE, address & MASK);
    }

    static void putByte(long address, byte value) {
        ALL.set(ValueLayout.JAVA_BYTE, address & MASK, value);
    }

    static short getShort(long address) {
        return ALL.get(ValueLayout.JAVA_SHORT_UNALIGNED, address & MASK);
    }

    static void putShort(long address, short value) {
        ALL.set(ValueLayout.JAVA_SHORT_UNALIGNED, address & MASK, value);
    }

    static int getInt(long address) {
        return ALL.get(ValueLayout.JAVA_INT_UNALIGNED, address & MASK);
    }

    static void putInt(long address, int value) {
        ALL.set(ValueLayout.JAVA_INT_UNALIGNED, address & MASK, value);
    }

    static long getLong(long address) {
        return ALL.get(ValueLayout.JAVA_LONG_UNALIGNED, address & MASK);
    }

    static void putLong(long address, long value) {
        ALL.set(ValueLayout.JAVA_LONG_UNALIGNED, address & MASK, value);
    }
}
