package io.dunlin.daemon.text;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A plain-text table with a header row. Each column is as wide as its widest value. */
public final class Table {
    private static final String GAP = "   ";

    private final List<String[]> rows = new ArrayList<>();

    public Table(String... headings) {
        rows.add(headings);
    }

    /** Adds a row with one value for each heading. An empty value is shown as a hyphen, so that scripts can count columns. */
    public void row(String... values) {
        rows.add(Stream.of(values).map(value -> value.isEmpty() ? "-" : value).toArray(String[]::new));
    }

    /** Returns the headings followed by the rows, each prefixed with {@code indent}. */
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
            line.append(row[i]).append(" ".repeat(widths[i] - row[i].length())).append(GAP);
        }
        return line.toString().stripTrailing();
    }
}
