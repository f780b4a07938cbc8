package io.dunlin.ipsec.aead;

import java.lang.foreign.MemorySegment;

/** An implementation of AES-GCM. Thread-safe. */
public interface AeadEngine {
    /** Returns the engine's human-readable name and version, such as {@code ipsec-mb 1.3.0}. */
    String name();

    /**
     * Creates a cipher for a key.
     *
     * @param key 16 or 32 off-heap bytes, which the caller may wipe afterwards
     * @throws IllegalArgumentException if the key has any other length, or is on the heap and the engine is native
     */
    Aead withKey(MemorySegment key);
}
