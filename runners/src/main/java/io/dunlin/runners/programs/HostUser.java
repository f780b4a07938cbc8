package io.dunlin.runners.programs;

import java.io.IOException;
import java.util.List;

/**
 * A user of this host, as it knows users (getent(1), passwd(5)).
 *
 * @param id its number
 * @param group the number of its own group
 * @param isKnown whether the host has more groups for it
 */
record HostUser(String id, String group, String home, boolean isKnown) {
    private static final int FIELDS = 7;

    /**
     * Finds a user.
     *
     * @param text {@code USER[:GROUP]}, by names or numbers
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
                throw new IOException("this host has no user " + name, e);
            }
        }
        return new HostUser(name, name, "/", false);
    }

    /** Returns what stands before a command that this user is to run (setpriv(1)). */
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
