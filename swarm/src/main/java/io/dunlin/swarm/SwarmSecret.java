package io.dunlin.swarm;

import java.time.Instant;

/**
 * The metadata of a secret. Only tasks can read its content. Only the library implements this interface, and later
 * versions may add methods.
 */
public interface SwarmSecret {
    /** The maximum size of a secret, in bytes. */
    int MOST_BYTES = 32 << 10;

    String id();

    String name();

    Instant created();
}
