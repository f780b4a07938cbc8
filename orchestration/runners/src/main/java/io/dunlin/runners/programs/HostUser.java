package io.dunlin.runners.programs;

import java.io.IOException;
import java.util.List;

/**
 * A user account on this host (getent(1), passwd(5)).
 *
 * @param id the numeric user ID
 * @param group the numeric ID of the primary group
 * @param isKnown whether to load the user's supplementary groups from the host's group database
 */
record HostUser(String id, String group, String home, boolean isKnown) {
    private static final int FIELDS = 7;

    /**
     * Looks up a user.
     *
     * @param text {@code USER[:GROUP]}, as names or numeric IDs
     * @throws IOException if there is no such user or group
     */
    static HostUser find(String text) throws IOException {
        String[] parts = text.split(":", 2);
        HostUser user = ofName(parts[0]);
        return parts.length == 1 ? user : new HostUser(user.id, group(parts[1]), user.home, false);
    }

    private static String group(String name) throws IOException {
        return name.matches("\\d+")
                ? name
                : HostCommand.run("getent", "group", name).split(":", -1)[2];
    }

    private static HostUser ofName(String name) throws IOException {
        try {
            String[] fields = HostCommand.run("getent", "passwd", name).split(":", -1);
            if (fields.length == FIELDS) {
                return new HostUser(fields[2], fields[3], fields[5], true);
            }
        } catch (IOException e) {
            if (!name.matches("\\d+")) {
                throw new IOException("user " + name + " does not exist on this host", e);
            }
        }
        return new HostUser(name, name, "/", false);
    }

    /** Returns the setpriv(1) command prefix for running a command as this user. */
    List<String> prefix() throws IOException {
        return List.of(
                HostCommand.require("setpriv"),
                "--reuid",
                id,
                "--regid",
                group,
                isKnown ? "--init-groups" : "--clear-groups",
                "--");
    }
}
