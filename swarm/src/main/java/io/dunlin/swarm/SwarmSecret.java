package io.dunlin.swarm;

import java.time.Instant;

/** A secret of a swarm, without its content: only tasks get that. The library alone makes these; later versions may say more. */
public interface SwarmSecret {
    /** The size of the largest secret, in bytes. */
    int MOST_BYTES = 32 << 10;

    String id();

    String name();

    Instant created();
}
