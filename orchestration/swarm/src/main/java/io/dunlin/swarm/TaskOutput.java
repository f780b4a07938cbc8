package io.dunlin.swarm;

/**
 * A chunk of a task's log output.
 *
 * @param text complete lines, possibly followed by a partial line
 * @param position an opaque cursor that points to the end of this chunk; pass it to a later request to continue reading
 */
public record TaskOutput(String text, String position) {
    /** The empty output. */
    public static final TaskOutput NOTHING = new TaskOutput("", "");
}
