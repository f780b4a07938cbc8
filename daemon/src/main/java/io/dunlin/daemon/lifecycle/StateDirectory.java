package io.dunlin.daemon.lifecycle;

import java.nio.file.Path;
import java.util.Map;

/**
 * Locates a node's persistent state, following the Filesystem Hierarchy Standard and the XDG Base Directory
 * Specification.
 */
public final class StateDirectory {
    private StateDirectory() {}

    /**
     * Returns the state directory for the named node: {@code /var/lib/dunlin/NAME} for root, and
     * {@code ${XDG_STATE_HOME:-~/.local/state}/dunlin/NAME} for other users.
     *
     * @param user the user that the node runs as
     */
    public static Path of(String name, String user, Map<String, String> environment, Path home) {
        String given = environment.getOrDefault("XDG_STATE_HOME", "");
        Path state = !given.isBlank()
                ? Path.of(given)
                : user.equals("root")
                        ? Path.of("/var/lib")
                        : home.resolve(".local").resolve("state");
        return state.resolve("dunlin").resolve(name);
    }

    public static Path ofThisUser(String name) {
        return of(name, System.getProperty("user.name"), System.getenv(), Path.of(System.getProperty("user.home")));
    }
}
