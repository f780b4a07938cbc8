package io.dunlin.engine.logs;

import io.dunlin.swarm.LogPage.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Joins the pieces in which a task's long lines arrive, so that each line gets one prefix. Not thread-safe. */
final class LineJoiner {
    /** The length at which an incomplete line is passed on anyway. Docker splits lines at the same length. */
    private static final int MAX_LENGTH = 16 << 10;

    /** The incomplete line of each stream, keyed by whether that is standard error. */
    private final Map<Boolean, Line> incomplete = new TreeMap<>();

    /** Returns the lines that the given pieces complete. */
    List<Line> add(List<Line> pieces) {
        var lines = new ArrayList<Line>();
        for (Line piece : pieces) {
            Line start = incomplete.remove(piece.isError());
            Line line = start == null ? piece : new Line(start.time(), start.isError(), start.text() + piece.text());
            if (line.text().endsWith("\n") || line.text().length() >= MAX_LENGTH) {
                lines.add(line);
            } else {
                incomplete.put(line.isError(), line);
            }
        }
        return lines;
    }

    /** Removes and returns the lines that are still incomplete. */
    List<Line> rest() {
        List<Line> lines = List.copyOf(incomplete.values());
        incomplete.clear();
        return lines;
    }
}
