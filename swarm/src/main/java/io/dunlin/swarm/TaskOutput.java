package io.dunlin.swarm;

/**
 * A portion of a task's output.
 *
 * @param text complete lines, possibly followed by a partial line
 * @param position the position after the text, from which a later request can continue
 */
public record TaskOutput(String text, String position) {
    public static final TaskOutput NOTHING = new TaskOutput("", "");
}
