package io.dunlin.vxlan.wire;

import io.dunlin.common.host.DirectBuffers;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A region of memory for packets or system call arguments. It provides unaligned access to integers in network byte
 * order (big-endian) or host byte order, and bulk copies. All header fields are read and written through this class.
 *
 * <p>Where the JVM allows it, fields of {@linkplain #allocate allocated} memory are accessed by address, after one bounds check.
 * Otherwise they are accessed through a byte buffer, which also checks that an arena is still open (docs/adr/0106). Bulk
 * operations use the segment, because only those loops are vectorized (docs/adr/0011).
 *
 * <p>Offsets are in bytes from the start of the region. All methods throw {@link IndexOutOfBoundsException} for
 * accesses outside it. Not thread-safe.
 */
@SuppressWarnings("ReachabilityFenceUsage") // An access by address does not throw, so its fence needs no finally block.
public final class Memory {
    private static final int CACHE_LINE = 64;
    private static final boolean IS_NETWORK_ORDER = ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN;

    /** Without native access, {@link AddressSpace} would print a warning. */
    private static final boolean USES_ADDRESSES = Memory.class.getModule().isNativeAccessEnabled();

    private final MemorySegment segment;
    // Use one buffer in host byte order and swap bytes explicitly. A second, big-endian buffer would double the number
    // of buffer fields that accesses have to load.
    private final ByteBuffer buffer;
    private final boolean isNative;

    private final long base;

    /** The number of bytes at {@link #base} that may be accessed by address: all or none. */
    private final int addressable;

    private Memory(MemorySegment segment, ByteBuffer buffer, boolean isAddressable) {
        this.base = isAddressable ? segment.address() : 0;
        this.addressable = isAddressable ? buffer.capacity() : 0;
        this.segment = segment;
        this.buffer = buffer.order(ByteOrder.nativeOrder());
        this.isNative = buffer.isDirect();
    }

    /**
     * Allocates zeroed, cache-line-aligned, off-heap memory. It is freed when this object becomes unreachable, which
     * avoids an arena liveness check on every access. A caller that passes {@link #address} to native code must keep
     * this object reachable for the duration of the call.
     */
    public static Memory allocate(int bytes) {
        // Over-allocate by two cache lines, because alignedSlice trims both ends.
        ByteBuffer buffer = DirectBuffers.allocate(bytes + 2 * CACHE_LINE)
                .alignedSlice(CACHE_LINE)
                .slice(0, bytes);
        MemorySegment segment = MemorySegment.ofBuffer(buffer);
        return new Memory(segment, buffer, USES_ADDRESSES && AddressSpace.contains(segment));
    }

    /** Returns an off-heap copy of {@code content} that is valid until {@code arena} is closed. */
    public static Memory copyOf(Arena arena, byte[] content) {
        Memory memory = of(arena.allocate(content.length, CACHE_LINE));
        memory.put(0, content);
        return memory;
    }

    /** Wraps a heap array. The result cannot be passed to native code. */
    public static Memory of(byte[] bytes) {
        return of(MemorySegment.ofArray(bytes));
    }

    /** Wraps a segment of at most 2^31 - 1 bytes. The result is valid as long as the segment is. */
    public static Memory of(MemorySegment segment) {
        return new Memory(segment, segment.asByteBuffer(), false);
    }

    /** Returns the underlying segment, which shares its bytes with this object. */
    public MemorySegment segment() {
        return segment;
    }

    /**
     * Returns the start address, for system calls and other native code.
     *
     * @throws IllegalStateException if the memory is on the heap, or is that of a closed packet batch
     */
    public long address() {
        if (addressable != 0) {
            return base;
        }
        if (!isNative) {
            throw new IllegalStateException(
                    "memory on the heap or of a closed batch has no address: expected memory from Memory.allocate");
        }
        return segment.address();
    }

    /** Returns the size in bytes. */
    public int size() {
        return buffer.capacity();
    }

    /** Reads an unsigned byte. */
    public int u8(int at) {
        return getByte(at) & 0xff;
    }

    /** Writes the low 8 bits of a value. */
    public void u8(int at, int value) {
        putByte(at, (byte) value);
    }

    /** Reads an unsigned 16-bit value in network byte order. */
    public int u16(int at) {
        return IS_NETWORK_ORDER ? getShort(at) & 0xffff : Short.reverseBytes(getShort(at)) & 0xffff;
    }

    /** Writes a 16-bit value in network byte order. */
    public void u16(int at, int value) {
        putShort(at, IS_NETWORK_ORDER ? (short) value : Short.reverseBytes((short) value));
    }

    /** Reads a 32-bit value in network byte order. */
    public int i32(int at) {
        return IS_NETWORK_ORDER ? getInt(at) : Integer.reverseBytes(getInt(at));
    }

    /** Writes a 32-bit value in network byte order. */
    public void i32(int at, int value) {
        putInt(at, IS_NETWORK_ORDER ? value : Integer.reverseBytes(value));
    }

    /** Reads an unsigned 48-bit value, such as a MAC address, in network byte order. */
    public long u48(int at) {
        return (long) u16(at) << 32 | Integer.toUnsignedLong(i32(at + 2));
    }

    /** Writes a 48-bit value in network byte order. */
    public void u48(int at, long value) {
        u16(at, (int) (value >>> 32));
        i32(at + 2, (int) value);
    }

    /** Reads a 64-bit value in network byte order. */
    public long i64(int at) {
        return IS_NETWORK_ORDER ? getLong(at) : Long.reverseBytes(getLong(at));
    }

    /** Writes a 64-bit value in network byte order. */
    public void i64(int at, long value) {
        putLong(at, IS_NETWORK_ORDER ? value : Long.reverseBytes(value));
    }

    /** Reads an unsigned 16-bit value like {@link #u16(int)}, but in host byte order. */
    public int hostU16(int at) {
        return getShort(at) & 0xffff;
    }

    /** Writes the low 16 bits of the value in host byte order. */
    public void hostU16(int at, int value) {
        putShort(at, (short) value);
    }

    /** Reads a 32-bit value in host byte order. */
    public int hostI32(int at) {
        return getInt(at);
    }

    /** Writes a 32-bit value in host byte order. */
    public void hostI32(int at, int value) {
        putInt(at, value);
    }

    /** Reads a 64-bit value in host byte order. */
    public long hostI64(int at) {
        return getLong(at);
    }

    /** Writes a 64-bit value in host byte order. */
    public void hostI64(int at, long value) {
        putLong(at, value);
    }

    /**
     * Returns whether two ranges of {@code bytes} bytes are equal. Intended for headers of at most a few dozen bytes.
     */
    public boolean areEqual(int one, int other, int bytes) {
        // The loop deliberately has no early return. The JIT would assume that such a return is never taken, and the
        // first mismatch would cause a deoptimization.
        long differences = 0;
        int i = 0;
        for (; i < bytes - 7; i += 8) {
            differences |= hostI64(one + i) ^ hostI64(other + i);
        }
        if (i + 4 <= bytes) {
            differences |= hostI32(one + i) ^ hostI32(other + i);
            i += 4;
        }
        for (; i < bytes; i++) {
            differences |= u8(one + i) ^ u8(other + i);
        }
        return differences == 0;
    }

    /** Copies bytes within this memory. The ranges may overlap. */
    public void copy(int from, int to, int bytes) {
        buffer.put(to, buffer, from, bytes);
    }

    /** Copies bytes to another region. */
    public void copyTo(Memory target, int from, int to, int bytes) {
        MemorySegment.copy(segment, from, target.segment, to, bytes);
    }

    /** Copies {@code bytes} bytes from the buffer's position to offset {@code at}. The position is not changed. */
    public void put(int at, ByteBuffer source, int bytes) {
        buffer.put(at, source, source.position(), bytes);
    }

    /** Copies a whole array to offset {@code at}. */
    public void put(int at, byte[] source) {
        buffer.put(at, source);
    }

    /** Copies {@code bytes} bytes of an array, starting at index {@code from}, to offset {@code at}. */
    public void put(int at, byte[] source, int from, int bytes) {
        buffer.put(at, source, from, bytes);
    }

    /** Returns a copy of the whole region. */
    public byte[] toArray() {
        return toArray(0, size());
    }

    /** Returns a copy of the {@code bytes} bytes at offset {@code at}. */
    public byte[] toArray(int at, int bytes) {
        var array = new byte[bytes];
        get(at, array, 0, bytes);
        return array;
    }

    /** Copies the {@code bytes} bytes at offset {@code at} into an array, starting at index {@code to}. */
    public void get(int at, byte[] target, int to, int bytes) {
        buffer.get(at, target, to, bytes);
    }

    /** If this is false, the buffer serves the access, or rejects it. */
    private boolean isAddressable(int at, int bytes) {
        return USES_ADDRESSES && at >= 0 && at <= addressable - bytes;
    }

    // The fences keep the buffer, and so the memory, from being freed during an access. They compile to nothing.

    private byte getByte(int at) {
        if (!isAddressable(at, Byte.BYTES)) {
            return buffer.get(at);
        }
        byte value = AddressSpace.getByte(base + at);
        Reference.reachabilityFence(this);
        return value;
    }

    private void putByte(int at, byte value) {
        if (isAddressable(at, Byte.BYTES)) {
            AddressSpace.putByte(base + at, value);
            Reference.reachabilityFence(this);
        } else {
            buffer.put(at, value);
        }
    }

    private short getShort(int at) {
        if (!isAddressable(at, Short.BYTES)) {
            return buffer.getShort(at);
        }
        short value = AddressSpace.getShort(base + at);
        Reference.reachabilityFence(this);
        return value;
    }

    private void putShort(int at, short value) {
        if (isAddressable(at, Short.BYTES)) {
            AddressSpace.putShort(base + at, value);
            Reference.reachabilityFence(this);
        } else {
            buffer.putShort(at, value);
        }
    }

    private int getInt(int at) {
        if (!isAddressable(at, Integer.BYTES)) {
            return buffer.getInt(at);
        }
        int value = AddressSpace.getInt(base + at);
        Reference.reachabilityFence(this);
        return value;
    }

    private void putInt(int at, int value) {
        if (isAddressable(at, Integer.BYTES)) {
            AddressSpace.putInt(base + at, value);
            Reference.reachabilityFence(this);
        } else {
            buffer.putInt(at, value);
        }
    }

    private long getLong(int at) {
        if (!isAddressable(at, Long.BYTES)) {
            return buffer.getLong(at);
        }
        long value = AddressSpace.getLong(base + at);
        Reference.reachabilityFence(this);
        return value;
    }

    private void putLong(int at, long value) {
        if (isAddressable(at, Long.BYTES)) {
            AddressSpace.putLong(base + at, value);
            Reference.reachabilityFence(this);
        } else {
            buffer.putLong(at, value);
        }
    }
}
