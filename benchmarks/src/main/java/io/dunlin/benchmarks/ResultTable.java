package io.dunlin.benchmarks;

import java.io.PrintStream;
import java.util.List;
import java.util.Locale;

/** Prints a row for each measurement, as soon as it is known. */
final class ResultTable {
    private final PrintStream out;
    private final String row;

    ResultTable(PrintStream out, List<Case> cases) {
        int width =
                cases.stream().mapToInt(each -> each.toString().length()).max().orElseThrow();
        this.out = out;
        this.row = "%-" + width + "s %9s %19s %6s %9s %6s";
    }

    void printHeader() {
        print("benchmark", "ns/op", "range", "B/op", "baseline", "ratio");
    }

    void printRow(Case measured, Measurement measurement) {
        printRow(measured, measurement, Double.NaN, Double.NaN);
    }

    void printRow(Case measured, Comparison.Outcome outcome) {
        printRow(measured, outcome.current(), outcome.baseline().nanos(), outcome.ratio());
    }

    private void printRow(Case measured, Measurement measurement, double baselineNanos, double ratio) {
        print(
                measured,
                number(measurement.nanos(), 1),
                number(measurement.minNanos(), 1) + " to " + number(measurement.maxNanos(), 1),
                number(measurement.bytesPerOperation(), 1),
                number(baselineNanos, 1),
                number(ratio, 2));
    }

    private void print(Object... cells) {
        out.println(String.format(Locale.ROOT, row, cells));
    }

    private static String number(double value, int decimals) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, "%." + decimals + "f", value);
    }
}
