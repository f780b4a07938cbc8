package io.dunlin.ipsec.aead;

import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.MemorySegment;
import java.util.Objects;

/**
 * Computes bounds-checked addresses for native code, which does no checks of its own. The caller must keep the memory
 * reachable during the native call.
 */
final class NativeAddresses {
    private NativeAddresses() {}

    /**
     * Returns the native address of a message, after checking that both the message and its authentication tag are
     * within bounds.
     *
     * @param isClosed whether the cipher has been closed and its key memory freed
     */
    static long address(Memory memory, long at, int length, boolean isClosed) {
        Objects.checkIndex(length, Integer.MAX_VALUE);
        Objects.checkFromIndexSize(at, (long) length + Aead.TAG_LENGTH, memory.size());
        return base(memory, isClosed) + at;
    }

    /**
     * Returns the native base address of the memory. The caller must already have validated its offsets with
     * {@link EncryptionBounds#check}.
     *
     * @param isClosed whether the cipher has been closed and its key memory freed
     */
    static long base(Memory memory, boolean isClosed) {
        if (isClosed) {
            throw new IllegalStateException("the cipher has been closed");
        }
        if (memory.segment().isReadOnly()) {
            throw new IllegalArgumentException("expected writable memory, but it is read-only");
        }
        return addressOf(memory);
    }

    /** Returns the address of the nonce. The additional authenticated data starts {@link Aead#AAD} bytes later. */
    static long parametersAddress(Memory parameters, int aadLength) {
        Objects.checkFromIndexSize(Aead.AAD, /* size= */ aadLength, /* length= */ parameters.size());
        return addressOf(parameters);
    }

    /** Returns the address of a key whose length has been checked. */
    static long keyAddress(MemorySegment key) {
        return addressOf(Memory.of(key));
    }

    private static long addressOf(Memory memory) {
        if (!memory.segment().isNative()) {
            throw new IllegalArgumentException(
                    "expected off-heap memory, as from Memory.allocate: the garbage collector may move memory on the heap");
        }
        var _ = memory.u8(0); // This throws if the memory's arena is closed, or is confined to another thread.
        return memory.address();
    }
}
