package io.dunlin.daemon.config;

import io.dunlin.common.text.Excerpt;
import io.dunlin.node.settings.ValueType;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a daemon serves Docker's Engine API.
 *
 * @param isEnabled whether the daemon serves it at all
 * @param path the socket, or empty for the default path
 * @param isRequired whether the user has asked for the socket, so that the daemon must not start without it
 * @param group the name or ID of the group whose members may use the socket, besides its owner
 */
public record EngineApiSetting(boolean isEnabled, Optional<Path> path, boolean isRequired, Optional<String> group) {
    /** Serves the default path if it is available. */
    public static final EngineApiSetting IF_AVAILABLE =
            new EngineApiSetting(true, Optional.empty(), false, Optional.empty());

    public static final EngineApiSetting DISABLED =
            new EngineApiSetting(false, Optional.empty(), false, Optional.empty());

    private static final Pattern WITH_GROUP = Pattern.compile("(?:(/.*),)?group=([^,\\s]+)");

    /** Parses {@code true} for the default path, {@code false}, an absolute path, or {@code [PATH,]group=NAME}. */
    public static EngineApiSetting parse(String text) {
        Matcher shared = WITH_GROUP.matcher(text);
        if (shared.matches()) {
            return new EngineApiSetting(
                    true, Optional.ofNullable(shared.group(1)).map(Path::of), true, Optional.of(shared.group(2)));
        }
        if (text.startsWith("/")) {
            return new EngineApiSetting(true, Optional.of(Path.of(text)), true, Optional.empty());
        }
        boolean isEnabled = ValueType.asBoolean(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "\"" + Excerpt.of(text) + "\": expected true, false, or the absolute"
                                + " path of a socket, such as /run/dunlin/host2/docker.sock, or [PATH,]group=NAME"));
        return isEnabled ? new EngineApiSetting(true, Optional.empty(), true, Optional.empty()) : DISABLED;
    }
}
