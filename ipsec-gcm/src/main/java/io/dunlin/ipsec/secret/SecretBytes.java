package io.dunlin.ipsec.secret;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.Function;

/**
 * Key material outside the heap, where the garbage collector leaves no copies of it. Thread-safe.
 *
 * <p>Closing wipes the bytes, and the collector frees them later. A shared arena could free them at once, but closing one
 * interrupts every thread of the JVM, and a node replaces several keys for each peer in every key rotation.
 */
public final class SecretBytes implements AutoCloseable {
    private final MemorySegment bytes;
    private boolean isClosed;

    /** Copies the first {@code length} bytes of an array, which must not all be zero. */
    public SecretBytes(byte[] source, int length) {
        checkNotWiped(source, length);
        bytes = Arena.ofAuto().allocate(length);
        MemorySegment.copy(source, 0, bytes, JAVA_BYTE, 0, length);
    }

    /** Returns whether the first {@code length} bytes of a key are all zero, in constant time. */
    public static boolean isWiped(byte[] key, int length) {
        int bits = 0;
        for (int i = 0; i < length; i++) {
            bits |= key[i];
        }
        return bits == 0;
    }

    /** Throws an {@link IllegalArgumentException} if a key {@linkplain #isWiped is wiped}. */
    public static void checkNotWiped(byte[] key, int length) {
        if (isWiped(key, length)) {
            throw new IllegalArgumentException(
                    "the key is all zeros, as if it had been wiped by an earlier use or never filled: expected random bytes");
        }
    }

    public int length() {
        return (int) bytes.byteSize();
    }

    /** Returns a copy of the bytes, which the caller must wipe. */
    public byte[] copy() {
        return use(segment -> segment.toArray(JAVA_BYTE));
    }

    /**
     * Passes the bytes to a function, which must neither modify nor keep them. They are not wiped while it runs.
     *
     * @throws IllegalStateException if the bytes have been wiped
     */
    public synchronized <T> T use(Function<MemorySegment, T> function) {
        if (isClosed) {
            throw new IllegalStateException("the key has been closed");
        }
        return function.apply(bytes);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        bytes.fill((byte) 0);
    }
}
