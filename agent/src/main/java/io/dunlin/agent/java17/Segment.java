package io.dunlin.agent.java17;

import java.lang.foreign.MemorySegment;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A memory segment that is backed by a byte buffer. It does not check alignment, and copies only to and
 * from arrays of bytes. Accesses and copies allocate nothing.
 */
@Replaces(MemorySegment.class)
public final class Segment {
    public static final Segment NULL = new Segment(ByteBuffer.allocateDirect(0));

    /** Only absolute methods are called on it, so threads can share it. */
    private final ByteBuffer bytes;

    /** Zero until it is first needed. Threads that race store the same value. */
    private long address;

    private Segment(ByteBuffer bytes) {
        this.bytes = bytes.order(ByteOrder.nativeOrder());
    }

    private Segment(long address) {
        this.bytes = NULL.bytes;
        this.address = address;
    }

    public static Segment ofAddress(long address) {
        return new Segment(address);
    }

    /** Needs {@link NativeAccess}. Unlike the original, it returns zero for any segment on the heap. */
    public long address() {
        if (address == 0 && bytes.isDirect() && bytes.capacity() > 0) {
            address = Incubator.addressOf(bytes);
        }
        return address;
    }

    public Segment reinterpret(long size) {
        return new Segment(Incubator.bufferAt(address(), size));
    }

    public static Segment ofBuffer(Buffer buffer) {
        return new Segment(((ByteBuffer) buffer).slice());
    }

    public static Segment ofArray(byte[] array) {
        return new Segment(ByteBuffer.wrap(array));
    }

    public static void copy(Segment source, long from, Segment target, long to, long size) {
        target.bytes.put(index(to), source.bytes, index(from), index(size));
    }

    public static void copy(Object source, int from, Segment target, Layout layout, long to, int size) {
        target.bytes.put(index(to), (byte[]) source, from, size);
    }

    public static void copy(Segment source, Layout layout, long from, Object target, int to, int size) {
        source.bytes.get(index(from), (byte[]) target, to, size);
    }

    public Segment copyFrom(Segment source) {
        copy(source, 0, this, 0, source.byteSize());
        return this;
    }

    public boolean isNative() {
        return bytes.isDirect();
    }

    public boolean isReadOnly() {
        return bytes.isReadOnly();
    }

    public long byteSize() {
        return bytes.capacity();
    }

    public ByteBuffer asByteBuffer() {
        return bytes.duplicate();
    }

    public Segment asSlice(long offset, long size) {
        return new Segment(bytes.slice(index(offset), index(size)));
    }

    public Segment fill(byte value) {
        for (int i = 0; i < bytes.capacity(); i++) {
            bytes.put(i, value);
        }
        return this;
    }

    public byte[] toArray(Layout.OfByte layout) {
        var array = new byte[bytes.capacity()];
        bytes.get(0, array);
        return array;
    }

    public byte get(Layout.OfByte layout, long offset) {
        return bytes.get(index(offset));
    }

    public int get(Layout.OfInt layout, long offset) {
        return bytes.getInt(index(offset));
    }

    public long get(Layout.OfLong layout, long offset) {
        return bytes.getLong(index(offset));
    }

    public void set(Layout.OfByte layout, long offset, byte value) {
        bytes.put(index(offset), value);
    }

    public void set(Layout.OfInt layout, long offset, int value) {
        bytes.putInt(index(offset), value);
    }

    public void set(Layout.OfLong layout, long offset, long value) {
        bytes.putLong(index(offset), value);
    }

    private static int index(long offset) {
        if ((int) offset != offset) {
            throw new IndexOutOfBoundsException(offset);
        }
        return (int) offset;
    }
}
