package io.dunlin.ipsec.aead;

import io.dunlin.vxlan.wire.Memory;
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
            throw new IllegalStateException("closed");
        }
        return addressOf(memory);
    }

    /** Returns the address of the nonce. The additional authenticated data starts {@link Aead#AAD} bytes later. */
    static long parametersAddress(Memory parameters, int aadLength) {
        Objects.checkFromIndexSize(Aead.AAD, /* size= */ aadLength, /* length= */ parameters.size());
        return addressOf(parameters);
    }

    private static long addressOf(Memory memory) {
        if (!memory.segment().isNative()) {
            throw new IllegalArgumentException(
                    "expected off-heap memory: the garbage collector may move memory on the heap");
        }
        return memory.address();
    }
}
