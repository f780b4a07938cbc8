package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * An array of iovec structures for scatter/gather I/O. Not thread-safe.
 * <pre>
 * struct iovec, 64-bit   0 iov_base   8 iov_len
 * </pre>
 */
final class IovecArray {
    private static final int SIZE = 16;
    private static final int BASE = 0;
    private static final int BYTES = 8;

    private final Memory memory;
    private final int capacity;
    private int count;

    IovecArray(int capacity) {
        this.memory = Memory.allocate(capacity * SIZE);
        this.capacity = capacity;
    }

    int count() {
        return count;
    }

    int remaining() {
        return capacity - count;
    }

    void clear() {
        count = 0;
    }

    /** Appends an iovec. */
    void add(long address, int bytes) {
        set(count++, address, bytes);
    }

    /**
     * Extends the last iovec by {@code bytes} if its buffer ends exactly at {@code address}. Returns whether the iovec
     * was extended.
     */
    boolean extendLast(long address, int bytes) {
        int last = count - 1;
        if (base(last) + length(last) != address) {
            return false;
        }
        set(last, base(last), length(last) + bytes);
        return true;
    }

    /** Returns the base address of the {@code index}-th iovec. */
    long base(int index) {
        return memory.hostI64(index * SIZE + BASE);
    }

    /** Returns the length of the {@code index}-th iovec, in bytes. */
    int length(int index) {
        return (int) memory.hostI64(index * SIZE + BYTES);
    }

    void set(int index, long address, int bytes) {
        int at = index * SIZE;
        memory.hostI64(at + BASE, address);
        memory.hostI64(at + BYTES, bytes);
    }

    /** Returns the address of the {@code index}-th structure, to be passed to a system call. */
    long address(int index) {
        return memory.address() + (long) index * SIZE;
    }
}
