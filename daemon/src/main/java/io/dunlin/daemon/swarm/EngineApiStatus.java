package io.dunlin.daemon.swarm;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Whether and where a host serves Docker's Engine API.
 *
 * @param reason why there is no socket, or an empty string if there is one
 */
public record EngineApiStatus(Optional<Path> socket, String reason) {
    public static EngineApiStatus served(Path socket) {
        return new EngineApiStatus(Optional.of(socket), "");
    }

    public static EngineApiStatus unavailable(String reason) {
        return new EngineApiStatus(Optional.empty(), reason);
    }
}
