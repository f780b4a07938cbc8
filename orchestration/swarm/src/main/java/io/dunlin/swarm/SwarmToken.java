package io.dunlin.swarm;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of a scoped token, which admits nodes that only attach endpoints, and limits what they may
 * use. Only the library implements this interface, and later versions may add methods.
 */
public interface SwarmToken {
    String id();

    String name();

    /**
     * Returns the token to pass to {@link SwarmNode#join}. It is present only in the result of {@link Swarm#createToken},
     * because the managers store only its hash. Do not log it.
     */
    Optional<String> secret();

    /** Returns the names of the networks in which the holder may attach endpoints. */
    List<String> networks();

    /** Returns the names of the services that the holder's endpoints may be backends of. */
    List<String> services();

    /** Returns the labels that the holder's endpoints may have. */
    Map<String, String> labels();

    /**
     * Returns the endpoint names that the token reserves, in lower case. If there are none, the holder chooses its names.
     *
     * @since 0.9.0
     */
    List<String> endpointNames();

    Instant created();

    /** Returns when the managers remove the token and its nodes. */
    Instant expires();

    /** Returns whether the root CA has been rotated since the token was created. It then admits no more nodes. */
    boolean isSuperseded();

    /** Returns the names of the current nodes that have joined with the token, or have moved to it. */
    List<String> nodes();
}
