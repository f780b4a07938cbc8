package io.dunlin.gossip.sockets;

/** The budget from which a stream reserves memory for its message. Confined to the event loop. */
interface StreamMemory {
    /** Returns whether {@code bytes} would fit if no other stream held any memory. */
    boolean canEverHold(long bytes);

    /** Reserves {@code bytes}. Returns false, and reserves nothing, if they are not available. */
    boolean reserve(long bytes);

    void release(long bytes);
}
