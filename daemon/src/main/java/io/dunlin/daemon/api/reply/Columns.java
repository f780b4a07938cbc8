package io.dunlin.daemon.api.reply;

import java.util.ArrayList;
import java.util.List;

/** Rows of text under headings, each column as wide as its widest value. */
public final class Columns {
    private static final String GAP = "   ";

    private final List<String[]> rows = new ArrayList<>();

    public Columns(String... headings) {
        rows.add(headings);
    }

    /**
     * Adds a row.
     *
     * @param values one for each heading; an empty one is shown as a hyphen, so that scripts can count columns
     */
    public void row(String... values) {
        var row = values.clone();
        for (int i = 0; i < row.length; i++) {
            row[i] = row[i].isEmpty() ? "-" : row[i];
        }
        rows.add(row);
    }

    public List<String> lines() {
        return lines("");
    }

    /**
     * The rows, headings first.
     *
     * @param indent before each line
     */
    public List<String> lines(String indent) {
        var widths = new int[rows.getFirst().length];
        for (String[] row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        return rows.stream().map(row -> indent + line(row, widths)).toList();
    }

    private static String line(String[] row, int[] widths) {
        var line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            line.append(row[i]).repeat(' ', widths[i] - row[i].length()).append(GAP);
        }
        return line.toString().stripTrailing();
    }
}
