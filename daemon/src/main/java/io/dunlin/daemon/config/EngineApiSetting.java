package io.dunlin.daemon.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a daemon serves Docker's Engine API.
 *
 * @param isEnabled whether the daemon serves it at all
 * @param path the socket, or empty for the default path
 * @param isRequired whether the user has asked for the socket, so that the daemon must not start without it
 */
public record EngineApiSetting(boolean isEnabled, Optional<Path> path, boolean isRequired) {
    /** Serves the default path if it is available. */
    public static final EngineApiSetting IF_AVAILABLE = new EngineApiSetting(true, Optional.empty(), false);

    public static final EngineApiSetting DISABLED = new EngineApiSetting(false, Optional.empty(), false);

    /** Parses {@code true} for the default path, {@code false}, or an absolute path. */
    public static EngineApiSetting parse(String text) {
        if (text.startsWith("/")) {
            return new EngineApiSetting(true, Optional.of(Path.of(text)), true);
        }
        return switch (text) {
            case "true" -> new EngineApiSetting(true, Optional.empty(), true);
            case "false" -> DISABLED;
            default ->
                throw new IllegalArgumentException(
                        "\"" + text
                                + "\": expected true, false, or the absolute path of a socket, such as /run/dunlin/host2/docker.sock");
        };
    }
}
