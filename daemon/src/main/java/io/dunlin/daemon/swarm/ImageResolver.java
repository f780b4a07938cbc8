package io.dunlin.daemon.swarm;

import io.dunlin.swarm.RegistryCredentials;
import java.util.Optional;

/** Asks an image's registry what a tag refers to at the moment. Implementations are thread-safe, and may block. */
@FunctionalInterface
public interface ImageResolver {
    /** The resolver of a node without a container engine. */
    ImageResolver NONE = (_, _) -> Optional.empty();

    /** Returns the image's digest, such as {@code sha256:1f2e…}, or empty if no registry provides it. */
    Optional<String> digest(String image, Optional<RegistryCredentials> credentials);
}
