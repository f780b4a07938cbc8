package io.dunlin.swarm;

import java.time.Instant;
import java.util.Map;

/**
 * The metadata of a config: an immutable file that the swarm delivers to tasks. Unlike a secret, it can be
 * {@linkplain Swarm#configContent read back}. Only the library implements this interface, and later versions may add
 * methods.
 */
public interface StoredConfig {
    /** The maximum size of a config, in bytes. */
    int MAX_BYTES = 1000 << 10;

    String id();

    String name();

    Map<String, String> labels();

    Instant created();

    Revision revision();
}
