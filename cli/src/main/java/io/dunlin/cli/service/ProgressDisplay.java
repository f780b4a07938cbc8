package io.dunlin.cli.service;

import io.dunlin.cli.output.Terminal;
import io.dunlin.overlay.input.OneLine;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Shows a status line and its details while they change. On an ANSI terminal, each frame overwrites the previous one.
 * Elsewhere, only the lines that have changed are appended. Not thread-safe.
 */
public final class ProgressDisplay {
    /** The number of detail lines in a frame. The cursor cannot move above the top of a 24-line screen. */
    private static final int MAX_DETAILS = 18;

    private static final String CSI = "\u001b[";
    private static final String ERASE_BELOW = CSI + "J";

    /** Without automatic wrapping, a long line takes one row whatever the terminal's width. */
    private static final String WRAP_OFF = CSI + "?7l";

    private static final String WRAP_ON = CSI + "?7h";

    private final PrintWriter out;
    private final Terminal terminal;
    private List<String> shown = List.of();

    public ProgressDisplay(PrintWriter out, Terminal terminal) {
        this.out = out;
        this.terminal = terminal;
    }

    /** Shows a frame. If not all details fit, the first ones are shown. */
    void show(String status, List<String> details) {
        int count = terminal == Terminal.ANSI ? Math.min(details.size(), MAX_DETAILS) : details.size();
        var frame = new ArrayList<>(List.of(OneLine.of(status)));
        details.subList(0, count).forEach(line -> frame.add("  " + OneLine.of(line)));
        if (count < details.size()) {
            frame.add("  and " + (details.size() - count) + " more");
        }
        if (terminal != Terminal.ANSI) {
            Set<String> known = Set.copyOf(shown);
            frame.stream().filter(line -> !known.contains(line)).forEach(out::println);
        } else if (!frame.equals(shown)) {
            // The frame is written at once, so that Ctrl-C cannot leave wrapping turned off.
            out.print((shown.isEmpty() ? "" : CSI + shown.size() + "A") + "\r" + ERASE_BELOW + WRAP_OFF
                    + String.join("\n", frame) + "\n" + WRAP_ON);
        }
        out.flush();
        shown = frame;
    }

    /** Leaves the last frame on the screen. The next frame starts below it. */
    void finish() {
        shown = List.of();
    }
}
