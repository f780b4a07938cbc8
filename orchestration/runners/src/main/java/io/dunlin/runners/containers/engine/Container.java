package io.dunlin.runners.containers.engine;

import java.util.regex.Pattern;

/**
 * The container of one run of a task. A restart creates a new container, and the earlier one is <em>retired</em>: it is
 * renamed and kept only for its log. The name records this state because labels cannot change.
 *
 * @param task the task ID
 * @param run the number of the run, counted from 0
 * @param created the creation time, in seconds since the epoch
 * @param state the engine's state, such as {@code running} or {@code exited}
 */
public record Container(String id, String name, String task, int run, long created, String state) {
    /** A task's own name cannot match, because it ends with a dot and a short ID without hyphens. */
    private static final Pattern RETIRED = Pattern.compile(".*-run\\d+");

    public boolean isRetired() {
        return RETIRED.matcher(name).matches();
    }

    /** Returns whether the engine may have a log of this container. */
    public boolean hasLog() {
        return isRetired() || !(state.equals("created") || state.equals("initialized"));
    }

    String retiredName() {
        return name + "-run" + run;
    }
}
